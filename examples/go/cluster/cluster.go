// Package cluster connects to a quorate cluster. It follows the members, fails over between them, and retries a call
// whenever that is safe.
package cluster

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	pb "example.com/quorate/gen/quorate/v1"
)

// A Cluster is a connection to one node at a time. Pass it to a generated constructor, such as pb.NewKVClient.
type Cluster struct {
	headers   metadata.MD
	endpoints []string

	mu      sync.Mutex
	urls    []string // the members, and then the other endpoints
	epoch   uint64   // of the configuration that named these members
	current string
	conns   map[string]*grpc.ClientConn
}

// Connect waits for a node in QUORATE_ENDPOINTS or moreEndpoints, and then follows the members until ctx ends.
func Connect(ctx context.Context, moreEndpoints ...string) (*Cluster, error) {
	endpoints := strings.Split(cmp.Or(os.Getenv("QUORATE_ENDPOINTS"), "http://127.0.0.1:4270"), ",")
	c := &Cluster{headers: metadata.MD{}, conns: map[string]*grpc.ClientConn{}, current: endpoints[0]}
	c.endpoints = append(endpoints, moreEndpoints...)
	c.setMembers(0, nil)
	if file := os.Getenv("QUORATE_TOKEN_FILE"); file != "" {
		token, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		c.headers.Set("authorization", "Bearer "+strings.TrimSpace(string(token)))
	}
	if id := os.Getenv("QUORATE_CLUSTER_ID"); id != "" {
		c.headers.Set("quorate-cluster-id", id)
	}
	list, err := pb.NewClusterClient(c).MemberList(ctx, &pb.MemberListRequest{}, Repeatable)
	if err != nil {
		return nil, fmt.Errorf("cannot connect: %w", err)
	}
	// A restore creates a new cluster, in which our leases and locks mean nothing. Its nodes reject calls with this id.
	c.headers.Set("quorate-cluster-id", list.Header.ClusterId)
	c.setMembers(list.Header.Epoch, slices.Concat(list.Members, list.Joining))
	// If this fails for good, so does every other call.
	go c.Retry(ctx, c.followMembers)
	return c, nil
}

func (c *Cluster) followMembers(ctx context.Context, node grpc.ClientConnInterface) error {
	stream, err := pb.NewClusterClient(node).MemberWatch(ctx, &pb.MemberWatchRequest{})
	if err != nil {
		return err
	}
	for {
		update, err := stream.Recv()
		if err != nil {
			return err
		}
		c.setMembers(update.Header.Epoch, slices.Concat(update.Members, update.Joining))
	}
}

func (c *Cluster) setMembers(epoch uint64, members []*pb.Member) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if epoch < c.epoch {
		return // The node lags behind one that we have heard from.
	}
	c.epoch, c.urls = epoch, nil
	var urls []string
	for _, member := range members {
		if member.Role != "witness" {
			urls = append(urls, member.PeerUrl)
		}
	}
	for _, url := range append(urls, c.endpoints...) {
		if !slices.Contains(c.urls, url) {
			c.urls = append(c.urls, url)
		}
	}
}

// node returns the connection to the node in use.
func (c *Cluster) node() (*grpc.ClientConn, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.conns[c.current] == nil {
		conn, err := dial(c.current)
		if err != nil {
			return nil, err
		}
		c.conns[c.current] = conn
	}
	return c.conns[c.current], nil
}

// failOver moves on to the next node, unless a concurrent call has already done so.
func (c *Cluster) failOver(failed *grpc.ClientConn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.conns[c.current] == failed {
		c.current = c.urls[(slices.Index(c.urls, c.current)+1)%len(c.urls)]
	}
}
