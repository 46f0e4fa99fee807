// Client shows how an application uses quorate: a plain write, batched writes, work under a lock, and a watch.
package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strconv"
	"syscall"
	"time"

	"example.com/quorate/cluster"
	pb "example.com/quorate/gen/quorate/v1"
)

var ttl = flag.Int("ttl", 15, "the TTL of the lease, in seconds")

func main() {
	log.SetFlags(0)
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, flag.Args()); err != nil && ctx.Err() == nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, args []string) error {
	if len(args) == 0 || len(args) != map[string]int{"put": 3, "load": 2, "count": 2, "watch": 2}[args[0]] {
		return errors.New("usage: client [--ttl SECONDS] put KEY VALUE | load FILE | count KEY | watch PREFIX")
	}
	c, err := cluster.Connect(ctx)
	if err != nil {
		return err
	}
	switch key := args[1]; args[0] {
	case "put":
		// Not repeatable: a first attempt that is applied late could overwrite a later write.
		_, err := pb.NewKVClient(c).Put(ctx, &pb.PutRequest{Key: key, Value: []byte(args[2])})
		return err
	case "load":
		return load(ctx, c.NewSession(ctx), args[1])
	case "count":
		return withLock(ctx, c, key, time.Duration(*ttl)*time.Second, func(ctx context.Context, fence uint64) error {
			// Send the fencing token to any other system that the lock protects.
			fmt.Println("locked with fence", fence)
			return count(ctx, pb.NewKVClient(c), key)
		})
	default:
		return watch(ctx, c, key, func(values map[string]string) error { return json.NewEncoder(os.Stdout).Encode(values) })
	}
}

// count increments a key ten times a second, exactly once for each line that it prints.
func count(ctx context.Context, kv pb.KVClient, key string) error {
	entry, err := kv.Get(ctx, &pb.GetRequest{Key: key}, cluster.Repeatable)
	if err != nil {
		return err
	}
	for version := entry.Version; ; version++ {
		put := &pb.PutRequest{Key: key, Value: strconv.AppendUint(nil, version+1, 10)}
		txn := &pb.TxnRequest{
			// A holder that was paused may have lost the lock without noticing.
			Compare: []*pb.TxnCompare{{Key: key, Target: &pb.TxnCompare_Version{Version: version}}},
			Success: []*pb.TxnOperation{{Operation: &pb.TxnOperation_Put{Put: put}}},
		}
		// With an idempotency key, a retry returns the result of the first attempt.
		result, err := kv.TxnOnce(ctx, &pb.TxnOnceRequest{IdempotencyKey: rand.Text(), Txn: txn}, cluster.Repeatable)
		if err != nil {
			return err
		}
		if !result.Succeeded {
			return fmt.Errorf("another client has written %s", key)
		}
		fmt.Println("counted", version+1)
		if err := cluster.Sleep(ctx, 100*time.Millisecond); err != nil {
			return err
		}
	}
}
