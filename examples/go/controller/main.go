// Controller keeps the members of a cluster equal to a file, reports the result of each change, and takes backups.
// It keeps no state, so it can be killed at any time.
package main

import (
	"context"
	"flag"
	"log"
	"os"
	"time"

	"google.golang.org/grpc"

	"example.com/quorate/cluster"
)

var (
	interval       = flag.Float64("interval", 5, "the seconds between two reconciliations")
	backups        = flag.String("backups", "", "a folder for backups")
	backupInterval = flag.Float64("backup-interval", 3600, "the seconds between two backups")
)

func main() {
	log.SetFlags(0)
	log.SetOutput(os.Stdout)
	flag.Parse()
	if flag.NArg() != 1 || *interval <= 0 || *backupInterval <= 0 {
		log.Fatal("usage: controller [--interval SECONDS] [--backups FOLDER] [--backup-interval SECONDS] MEMBERS_FILE")
	}
	file := flag.Arg(0)
	members, err := readMembers(file)
	if err != nil {
		log.Fatal(err)
	}
	// After a change, the desired members may be the only nodes that are left.
	var urls []string
	for _, member := range members {
		urls = append(urls, member.PeerUrl)
	}
	ctx := context.Background()
	c, err := cluster.Connect(ctx, urls...)
	if err != nil {
		log.Fatal(err)
	}
	go repeat(ctx, c, "members", func(ctx context.Context, node grpc.ClientConnInterface) (string, error) {
		return reconcile(ctx, node, file)
	})
	if *backups != "" {
		go repeat(ctx, c, "backup", func(ctx context.Context, node grpc.ClientConnInterface) (string, error) {
			return backUp(ctx, node, *backups, seconds(*backupInterval))
		})
	}
	log.Fatal(reportChanges(ctx, c))
}

// repeat runs a task at every interval, and logs its status or error whenever that changes.
func repeat(ctx context.Context, c *cluster.Cluster, name string, task func(context.Context, grpc.ClientConnInterface) (string, error)) {
	last := ""
	attempt := func(ctx context.Context, node grpc.ClientConnInterface) error {
		status, err := task(ctx, node)
		if err != nil {
			status = "failed: " + err.Error()
		}
		if status != last {
			log.Printf("%s: %s", name, status)
		}
		last = status
		return err
	}
	for {
		// No error is final: somebody may repair its cause.
		c.Retry(ctx, attempt)
		if cluster.Sleep(ctx, seconds(*interval)) != nil {
			return
		}
	}
}

func seconds(count float64) time.Duration { return time.Duration(count * float64(time.Second)) }
