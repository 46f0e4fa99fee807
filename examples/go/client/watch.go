package main

import (
	"context"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"example.com/quorate/cluster"
	pb "example.com/quorate/gen/quorate/v1"
)

// watch calls changed with all keys under a prefix, at first and after changes. It never shows part of a transaction.
func watch(ctx context.Context, c *cluster.Cluster, prefix string, changed func(map[string]string) error) error {
	values, position := map[string]string{}, ""
	return c.Retry(ctx, func(ctx context.Context, node grpc.ClientConnInterface) error {
		stream, err := pb.NewWatchClient(node).Watch(ctx)
		if err != nil {
			return err
		}
		create := &pb.WatchCreate{Target: &pb.WatchCreate_Prefix{Prefix: prefix}, After: position}
		// If this fails, Recv returns the cause.
		stream.Send(&pb.WatchRequest{Request: &pb.WatchRequest_Create{Create: create}})
		var pending []*pb.WatchEvent
		for loading := position == ""; ; {
			response, err := stream.Recv()
			if err != nil {
				return err
			}
			for _, told := range response.Watches {
				for _, event := range told.Events {
					pending = append(pending, event)
					loading = (loading || event.Kind == pb.WatchEvent_RESET) && event.Kind != pb.WatchEvent_SYNCED
					if loading || event.More {
						continue
					}
					apply(values, pending)
					pending, position = nil, event.Position
					if err := changed(values); err != nil {
						return err
					}
				}
				if e := told.Error; e != nil {
					failure, _ := status.New(codes.Code(e.Code), e.Message).WithDetails(&errdetails.ErrorInfo{Reason: e.Reason, Metadata: e.Metadata})
					return failure.Err()
				}
			}
		}
	})
}

func apply(values map[string]string, events []*pb.WatchEvent) {
	for _, event := range events {
		switch event.Kind {
		case pb.WatchEvent_RESET: // The node cannot resume from our position, and sends all keys again.
			clear(values)
		case pb.WatchEvent_PUT:
			values[event.Key] = string(event.Value)
		case pb.WatchEvent_DELETE:
			delete(values, event.Key)
		}
	}
}
