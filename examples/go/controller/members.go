package main

import (
	"context"
	"crypto/sha256"
	"fmt"
	"log"
	"os"
	"strings"

	"google.golang.org/grpc"

	"example.com/quorate/cluster"
	pb "example.com/quorate/gen/quorate/v1"
)

// readMembers reads a file with NAME=URL for each member.
func readMembers(file string) ([]*pb.Member, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	var members []*pb.Member
	for entry := range strings.FieldsSeq(string(text)) {
		name, url, ok := strings.Cut(entry, "=")
		if !ok {
			return nil, fmt.Errorf("a member must be NAME=URL, got %q", entry)
		}
		members = append(members, &pb.Member{Name: name, PeerUrl: url})
	}
	return members, nil
}

// reconcile requests the desired members. The cluster works out what to add, remove, move or fill again, if anything.
func reconcile(ctx context.Context, node grpc.ClientConnInterface, file string) (string, error) {
	admin := pb.NewClusterClient(node)
	list, err := admin.MemberList(ctx, &pb.MemberListRequest{})
	if err != nil {
		return "", err
	}
	members, err := readMembers(file)
	if err != nil {
		return "", err
	}
	var entries []string
	for _, member := range members {
		entries = append(entries, member.Name+"="+member.PeerUrl)
	}
	desired := strings.Join(entries, " ")
	hash := sha256.Sum256([]byte(desired))
	stream, err := admin.Reconfigure(ctx, &pb.ReconfigureRequest{Members: members, Options: &pb.ChangeOptions{
		// A repeated request has the same id, even after a restart. An abort raises the epoch, so the id is new.
		ChangeId: fmt.Sprintf("%x-%d", hash[:8], list.Header.Epoch),
		// A request that was delayed must not undo a later change.
		ExpectedEpoch: &list.Header.Epoch,
	}})
	if err != nil {
		return "", err
	}
	for {
		progress, err := stream.Recv()
		switch {
		case err != nil: // If a change has begun, the cluster finishes or aborts it without us.
			return "", err
		case progress.Phase != pb.ChangeProgress_DONE:
		case progress.Result != nil:
			return "changed by " + progress.ChangeId, nil
		case len(progress.Silent) > 0:
			return "waiting for " + strings.Join(progress.Silent, " "), nil
		default:
			return "converged on " + desired, nil
		}
	}
}

// reportChanges logs the result of each change, whoever requested it. It starts with those that the cluster remembers.
func reportChanges(ctx context.Context, c *cluster.Cluster) error {
	var reported uint64
	return c.Retry(ctx, func(ctx context.Context, node grpc.ClientConnInterface) error {
		stream, err := pb.NewClusterClient(node).MemberWatch(ctx, &pb.MemberWatchRequest{WithChanges: true})
		if err != nil {
			return err
		}
		for {
			update, err := stream.Recv()
			if err != nil {
				return err
			}
			for _, change := range update.Changes {
				// Only at DONE may the removed nodes be turned off. After ABORTED, the added ones must be emptied.
				if change.Epoch > reported && (change.State == pb.Change_DONE || change.State == pb.Change_ABORTED) {
					reported = change.Epoch
					log.Printf("change %s: %s added=%s removed=%s moved=%s %s", change.Id, change.State,
						strings.Join(change.Added, ","), strings.Join(change.Removed, ","), strings.Join(change.Moved, ","), change.Detail)
				}
			}
		}
	})
}
