package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"sync"
	"sync/atomic"

	"example.com/quorate/cluster"
	pb "example.com/quorate/gen/quorate/v1"
)

// writers is the number of concurrent puts. Only those can share a batch.
const writers = 512

// load puts the "KEY VALUE" lines of a file in any order, and logs each key that fails.
func load(ctx context.Context, session *cluster.Session, file string) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	lines := make(chan string)
	var stored, failed atomic.Int64
	var running sync.WaitGroup
	for range writers {
		running.Go(func() {
			for line := range lines {
				key, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
				put := &pb.SessionRequest_Put{Put: &pb.PutRequest{Key: key, Value: []byte(value)}}
				if _, err := session.Do(ctx, &pb.SessionRequest{Operation: put}); err != nil {
					log.Printf("%s: %v", key, err)
					failed.Add(1)
				} else {
					stored.Add(1)
				}
			}
		})
	}
	for line := range strings.Lines(string(text)) {
		if ctx.Err() == nil {
			lines <- line
		}
	}
	close(lines)
	running.Wait()
	fmt.Println("stored", stored.Load())
	if failed.Load() > 0 {
		return fmt.Errorf("failed %d", failed.Load())
	}
	return nil
}
