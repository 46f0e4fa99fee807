package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	pb "example.com/quorate/gen/quorate/v1"
)

const (
	// A batch is sent once it has this size, because a message above 16 KiB may have to wait for the node's memory.
	batchBytes = 15 << 10
	// A larger message would end the stream, and leave the outcomes of other operations unknown.
	requestBytesMax = 4 << 20
	// The node gives up before we do, so that it can tell us the outcome.
	nodeTimeout = attemptTimeout * 5 / 6
)

var (
	errDraining = status.Error(codes.Unavailable, "the node is shutting down")
	errSilent   = status.Error(codes.DeadlineExceeded, "the node did not respond in time")
)

// The result of one attempt. If unknown is set, it failed but may have been applied.
type result struct {
	response *pb.SessionResponse
	err      error
	unknown  bool
}

// A stream is one call of Session.Operate.
type stream struct {
	requests  chan []byte     // Unbuffered, so a request that was not taken has certainly not been sent.
	accepting context.Context // Ends when the stream takes no more requests.
	lastID    atomic.Uint64
	pending   sync.Map // of a chan *pb.SessionResponse, by id
	ended     chan struct{}
	ending    result // of the requests that have no response, once ended is closed
}

func openStream(ctx context.Context, c *Cluster, conn *grpc.ClientConn) *stream {
	accepting, stopAccepting := context.WithCancelCause(ctx)
	s := &stream{requests: make(chan []byte), accepting: accepting, ended: make(chan struct{})}
	go func() {
		s.ending = s.run(metadata.NewOutgoingContext(ctx, c.headers), conn, func() {
			c.failOver(conn)
			stopAccepting(errDraining)
		})
		stopAccepting(s.ending.err)
		close(s.ended)
	}()
	return s
}

// run passes each response to its caller until the stream ends.
func (s *stream) run(ctx context.Context, conn *grpc.ClientConn, onDraining func()) result {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	call, err := pb.NewSessionClient(conn).Operate(ctx, grpc.MaxCallRecvMsgSize(16<<20))
	if err != nil {
		return result{err: err}
	}
	go s.sendBatches(call)
	for {
		batch, err := call.Recv()
		if err != nil {
			// A node that ends the stream with OK has answered every request that it started.
			refused := errors.Is(err, io.EOF) || slices.Contains(call.Trailer().Get("quorate-outcome"), "not-applied")
			return result{err: err, unknown: !refused}
		}
		if batch.Draining {
			onDraining() // The requests that we have sent still get their responses.
		}
		for _, response := range batch.Responses {
			if answer, ok := s.pending.LoadAndDelete(response.Id); ok {
				answer.(chan *pb.SessionResponse) <- response
			}
		}
	}
}

// sendBatches sends the requests that are waiting in one message. It never waits for more.
func (s *stream) sendBatches(call pb.Session_OperateClient) {
	defer call.CloseSend()
	for {
		var encoded []byte
		select {
		case encoded = <-s.requests:
		case <-s.accepting.Done():
			return
		}
		runtime.Gosched() // A batch of responses wakes many callers, whose next requests should share a message too.
		for more := true; more && len(encoded) < batchBytes; {
			select {
			case next := <-s.requests:
				encoded = append(encoded, next...)
			default:
				more = false
			}
		}
		// Concatenated messages are one message with all their requests.
		batch := &pb.SessionRequests{}
		batch.ProtoReflect().SetUnknown(encoded)
		if call.Send(batch) != nil {
			return // Recv returns the cause.
		}
	}
}

// do makes one attempt at an operation.
func (s *stream) do(ctx context.Context, request *pb.SessionRequest) result {
	deadline, _ := ctx.Deadline()
	request.Id = s.lastID.Add(1)
	request.TimeoutMs = uint32(max(1, min(nodeTimeout, time.Until(deadline)).Milliseconds()))
	// Encoded here, so that an invalid request fails alone.
	encoded, err := proto.Marshal(&pb.SessionRequests{Requests: []*pb.SessionRequest{request}})
	if err != nil {
		return result{err: err}
	}
	if len(encoded) > requestBytesMax {
		return result{err: fmt.Errorf("a request must have at most %d bytes, got %d", requestBytesMax, len(encoded))}
	}
	answer := make(chan *pb.SessionResponse, 1)
	s.pending.Store(request.Id, answer)
	defer s.pending.Delete(request.Id)
	timeout := time.NewTimer(attemptTimeout)
	defer timeout.Stop()
	select {
	case s.requests <- encoded:
		timeout.Reset(attemptTimeout)
	case <-s.accepting.Done():
		return result{err: context.Cause(s.accepting)}
	case <-timeout.C:
		return result{err: errSilent}
	case <-ctx.Done():
		return result{err: ctx.Err()}
	}
	select {
	case response := <-answer:
		return resultOf(response)
	case <-s.ended:
		if len(answer) > 0 { // select chooses at random if both are ready.
			return resultOf(<-answer)
		}
		return s.ending
	case <-timeout.C:
		return result{err: errSilent, unknown: true}
	case <-ctx.Done():
		return result{err: ctx.Err(), unknown: true}
	}
}

// resultOf gives a failed operation the error of a unary call, for Info and isTransient.
func resultOf(response *pb.SessionResponse) result {
	failure := response.GetError()
	if failure == nil {
		return result{response: response}
	}
	failed := status.New(codes.Code(failure.Code), failure.Message)
	failed, err := failed.WithDetails(&errdetails.ErrorInfo{Reason: failure.Reason, Metadata: failure.Metadata})
	if err == nil {
		err = failed.Err()
	}
	return result{err: err, unknown: failure.Outcome != "not-applied"}
}
