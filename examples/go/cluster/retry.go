package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	pb "example.com/quorate/gen/quorate/v1"
)

const (
	attemptTimeout = 3 * time.Second
	// Must stay below the ten minutes for which the cluster remembers an idempotency key.
	callTimeout = time.Minute
)

// ErrOutcomeUnknown marks a failed call that may have been applied, or may be applied later.
var ErrOutcomeUnknown = errors.New("the outcome is unknown")

// Repeatable is the option for a call that is safe to apply twice, such as a read or a write with an idempotency key.
// Any other call is retried only if it was certainly not applied.
var Repeatable grpc.CallOption = repeatable{}

type repeatable struct{ grpc.EmptyCallOption }

// Invoke makes a unary call, and retries it on other nodes for as long as that is safe.
func (c *Cluster) Invoke(ctx context.Context, method string, request, response any, options ...grpc.CallOption) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	unknown := false // Stays set: a later "not-applied" says nothing about an earlier attempt.
	err := c.retry(ctx, func(ctx context.Context, conn *grpc.ClientConn) (bool, error) {
		ctx, cancel := context.WithTimeout(ctx, attemptTimeout)
		defer cancel()
		// gRPC does not tell whether a failed call was sent, so a read tests a new connection first.
		if conn.GetState() != connectivity.Ready {
			if _, err := pb.NewClusterClient(conn).MemberList(ctx, &pb.MemberListRequest{}); err != nil {
				return true, err
			}
		}
		var trailer metadata.MD
		err := conn.Invoke(ctx, method, request, response, append(options, grpc.Trailer(&trailer))...)
		unknown = unknown || !slices.Contains(trailer.Get("quorate-outcome"), "not-applied")
		return !unknown || slices.Contains(options, Repeatable), err
	})
	if err != nil && unknown {
		return fmt.Errorf("%w: %w", ErrOutcomeUnknown, err)
	}
	return err
}

// NewStream completes grpc.ClientConnInterface. Only the caller knows how to resume a stream, so use Retry.
func (c *Cluster) NewStream(context.Context, *grpc.StreamDesc, string, ...grpc.CallOption) (grpc.ClientStream, error) {
	return nil, errors.New("open streams within Cluster.Retry")
}

// Retry runs attempt on one node after another, until it succeeds, it fails for good, or ctx ends.
// The streams of an attempt are closed when it returns.
func (c *Cluster) Retry(ctx context.Context, attempt func(context.Context, grpc.ClientConnInterface) error) error {
	return c.retry(ctx, func(ctx context.Context, conn *grpc.ClientConn) (bool, error) {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		return true, attempt(ctx, conn)
	})
}

func (c *Cluster) retry(ctx context.Context, attempt func(context.Context, *grpc.ClientConn) (safe bool, err error)) error {
	for {
		conn, err := c.node()
		if err != nil {
			return err
		}
		safe, err := attempt(metadata.NewOutgoingContext(ctx, c.headers), conn)
		if err == nil || ctx.Err() != nil || !isTransient(err) {
			return err
		}
		c.failOver(conn)
		if !safe {
			return err
		}
		// An overloaded node says how long to wait. The random part keeps clients from returning all at once.
		ms, _ := strconv.Atoi(Info(err).GetMetadata()["retryAfterMs"])
		wait := time.Duration(max(ms, 50)) * time.Millisecond
		if Sleep(ctx, wait+rand.N(wait)) != nil {
			return err
		}
	}
}

// isTransient reports whether the call may succeed later or on another node, not whether a retry is safe.
func isTransient(err error) bool {
	switch Info(err).GetReason() {
	case "NO_QUORUM", "OUTCOME_UNKNOWN", "NOT_READY", "DRAINING", "OVERLOADED", "NOT_A_MEMBER":
		return true
	case "": // The connection failed, or the node ended a stream.
		broken := []codes.Code{codes.Unavailable, codes.DeadlineExceeded, codes.Canceled, codes.Internal}
		return errors.Is(err, io.EOF) || slices.Contains(broken, status.Code(err))
	}
	return false
}

// Info returns the reason and the metadata of an error that a node sent, and nil for any other error.
func Info(err error) *errdetails.ErrorInfo {
	for _, detail := range status.Convert(err).Details() {
		if info, ok := detail.(*errdetails.ErrorInfo); ok {
			return info
		}
	}
	return nil
}

// Sleep waits for the duration, and fails if ctx ends first.
func Sleep(ctx context.Context, duration time.Duration) error {
	select {
	case <-time.After(duration):
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
