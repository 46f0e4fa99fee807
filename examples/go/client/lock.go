package main

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"example.com/quorate/cluster"
	pb "example.com/quorate/gen/quorate/v1"
)

// withLock waits for a lock, runs work, and releases the lock. It cancels work before another client can get the lock.
func withLock(ctx context.Context, c *cluster.Cluster, name string, ttl time.Duration, work func(context.Context, uint64) error) error {
	return withLease(ctx, pb.NewLeaseClient(c), ttl, func(ctx context.Context, lease string) error {
		// Calls with the same lease share one place in the queue.
		request := &pb.LockAcquireRequest{Name: name, Lease: lease, WaitMs: 2000}
		for {
			lock, err := pb.NewLockClient(c).Acquire(ctx, request, cluster.Repeatable)
			if err != nil {
				return err
			}
			if lock.Acquired {
				return work(ctx, lock.Fence)
			}
		}
	})
}

// withLease renews a new lease while work runs, and then revokes it. It cancels work before the lease can expire.
func withLease(ctx context.Context, leases pb.LeaseClient, ttl time.Duration, work func(context.Context, string) error) error {
	// Each attempt gets its own id, so a late one cannot bring this lease back. It leaves an empty lease, which expires.
	sent := time.Now()
	lease, err := leases.Grant(ctx, &pb.LeaseGrantRequest{TtlMs: uint64(ttl.Milliseconds())}, cluster.Repeatable)
	if err != nil {
		return err
	}
	id := lease.Id
	defer func() {
		// If this fails, the lease expires.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
		defer cancel()
		leases.Revoke(ctx, &pb.LeaseRevokeRequest{Id: id}, cluster.Repeatable)
	}()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	go func() { cancel(fmt.Errorf("the lease is lost: %w", renew(ctx, leases, id, ttl, sent))) }()
	err = work(ctx, id)
	return cmp.Or(context.Cause(ctx), err)
}

// renew returns once the lease can no longer be relied on: 7/8 of the TTL after the last successful renewal was sent.
func renew(ctx context.Context, leases pb.LeaseClient, id string, ttl time.Duration, sent time.Time) error {
	for {
		if err := cluster.Sleep(ctx, time.Until(sent.Add(ttl/4))); err != nil {
			return err
		}
		valid, cancel := context.WithDeadline(ctx, sent.Add(ttl*7/8))
		sent = time.Now()
		_, err := leases.KeepAlive(valid, &pb.LeaseKeepAliveRequest{Id: id}, cluster.Repeatable)
		cancel()
		if err != nil {
			return err
		}
	}
}
