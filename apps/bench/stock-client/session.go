//go:build example

package main

import (
	"context"
	"os"

	"example.com/quorate/cluster"
	pb "example.com/quorate/gen/quorate/v1"
)

// With this tag, the program includes the client of examples/go, which needs a newer Go and generated code.
func init() {
	openSession = func(address string) (func(key string, value []byte) error, error) {
		ctx := context.Background()
		os.Setenv("QUORATE_ENDPOINTS", "http://"+address)
		c, err := cluster.Connect(ctx)
		if err != nil {
			return nil, err
		}
		session := c.NewSession(ctx)
		return func(key string, value []byte) error {
			put := &pb.SessionRequest_Put{Put: &pb.PutRequest{Key: key, Value: value}}
			_, err := session.Do(ctx, &pb.SessionRequest{Operation: put})
			return err
		}, nil
	}
}
