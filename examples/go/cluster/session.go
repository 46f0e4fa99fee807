package cluster

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"google.golang.org/grpc"

	pb "example.com/quorate/gen/quorate/v1"
)

// operationsMax paces a session. An operation that a node has refused keeps its place while it waits for its retry, so
// each refusal leaves room for one less, and retries cannot add to the load.
const operationsMax = 256

// A Session sends the operations of concurrent goroutines in batches, which cost a node far less than unary calls.
type Session struct {
	ctx     context.Context
	cluster *Cluster
	places  chan struct{}

	mu      sync.Mutex
	streams map[*grpc.ClientConn]*stream
}

// NewSession returns a session that lasts until ctx ends. One is enough for a process.
func (c *Cluster) NewSession(ctx context.Context) *Session {
	return &Session{ctx: ctx, cluster: c, places: make(chan struct{}, operationsMax), streams: map[*grpc.ClientConn]*stream{}}
}

// Do runs one operation, and retries it by the rules of Invoke. It sets the id and the timeout of the request.
// The only option is Repeatable.
func (s *Session) Do(ctx context.Context, request *pb.SessionRequest, options ...grpc.CallOption) (*pb.SessionResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	select {
	case s.places <- struct{}{}:
		defer func() { <-s.places }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	var last result
	unknown := false // Stays set: a later "not-applied" says nothing about an earlier attempt.
	err := s.cluster.retry(ctx, func(ctx context.Context, conn *grpc.ClientConn) (bool, error) {
		last = s.streamOn(conn).do(ctx, request)
		unknown = unknown || last.unknown
		return !unknown || slices.Contains(options, Repeatable), last.err
	})
	if err != nil && unknown {
		return nil, fmt.Errorf("%w: %w", ErrOutcomeUnknown, err)
	}
	return last.response, err
}

func (s *Session) streamOn(conn *grpc.ClientConn) *stream {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.streams[conn] == nil || s.streams[conn].accepting.Err() != nil {
		s.streams[conn] = openStream(s.ctx, s.cluster, conn)
	}
	return s.streams[conn]
}
