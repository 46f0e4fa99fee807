package main

import (
	"context"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
)

// surge is the Surge of src/generators/load.ts, with one encoded renewal for each connection.
type surge struct {
	Phases               []struct{ PerSecond, Ms float64 }
	LeaseTtlMs, LagMsMax float64
	RenewalMethod        string
	Renewals             [][]byte
}

// surgeReport is the SurgeReport of the same file.
type surgeReport struct {
	Calls      [][3]interface{} `json:"calls"`
	LostLeases int32            `json:"lostLeases"`
}

// runSurge puts new keys at the rate of each phase, without retries, and renews a lease on each connection.
func (l *load) runSurge(connections []*grpc.ClientConn) (result surgeReport) {
	var puts, holders sync.WaitGroup
	var mutex sync.Mutex
	holding, release := context.WithCancel(context.Background())
	for index, connection := range connections {
		holders.Add(1)
		go func(connection *grpc.ClientConn, renewal []byte) {
			defer holders.Done()
			if !l.Surge.holdLease(holding, connection, renewal) {
				atomic.AddInt32(&result.LostLeases, 1)
			}
		}(connection, l.Surge.Renewals[index])
	}
	start := time.Now()
	elapsedMs := func() float64 { return 1000 * time.Since(start).Seconds() }
	count, endMs := 0, 0.0
	for _, phase := range l.Surge.Phases {
		dueMs := endMs
		for endMs += phase.Ms; dueMs < endMs; dueMs += 1000 / phase.PerSecond {
			lagMs := elapsedMs() - dueMs
			if lagMs > l.Surge.LagMsMax {
				continue
			}
			time.Sleep(duration(-lagMs))
			count++
			puts.Add(1)
			go func(index int) {
				defer puts.Done()
				sentMs := elapsedMs()
				failure := l.putNewKey(connections[index%len(connections)], index)
				call := [3]interface{}{sentMs, elapsedMs(), failure}
				mutex.Lock()
				defer mutex.Unlock()
				result.Calls = append(result.Calls, call)
			}(count)
		}
	}
	puts.Wait()
	release()
	holders.Wait()
	return result
}

// putNewKey returns the label of the failure, which is empty after a success.
func (l *load) putNewKey(connection *grpc.ClientConn, index int) string {
	key := l.Prefix + strconv.FormatInt(runID+int64(index), 10)
	request := appendField(appendField(nil, keyTag, []byte(key)), valueTag, l.Value)
	ctx, cancel := context.WithTimeout(context.Background(), duration(l.TimeoutMs))
	defer cancel()
	var trailer metadata.MD
	var server peer.Peer
	err := connection.Invoke(ctx, l.Method, request, new(bool), grpc.ForceCodec(codec{}), grpc.Trailer(&trailer), grpc.Peer(&server))
	if err == nil {
		return ""
	}
	if reason, outcome := trailer.Get("quorate-reason"), trailer.Get("quorate-outcome"); len(reason) > 0 && len(outcome) > 0 {
		return fmt.Sprintf("%s (%s)", reason[0], outcome[0])
	}
	if server.Addr == nil {
		return fmt.Sprintf("gRPC %d, before it had a stream", status.Code(err))
	}
	if message := status.Convert(err).Message(); message == "etcdserver: too many requests" {
		return message
	}
	return fmt.Sprintf("gRPC %d", status.Code(err))
}

// holdLease renews a lease until ctx ends. It returns false once no renewal of the last TTL has been acknowledged.
func (s *surge) holdLease(ctx context.Context, connection *grpc.ClientConn, renewal []byte) bool {
	ttl := duration(s.LeaseTtlMs)
	for expiry := time.Now().Add(ttl); time.Now().Before(expiry); {
		sent, pause := time.Now(), failureDelay
		attempt, cancel := context.WithDeadline(ctx, expiry)
		if connection.Invoke(attempt, s.RenewalMethod, renewal, new(bool), grpc.ForceCodec(codec{})) == nil {
			expiry, pause = sent.Add(ttl), time.Until(sent.Add(ttl/3))
		}
		cancel()
		select {
		case <-ctx.Done():
			return true
		case <-time.After(pause):
		}
	}
	return false
}
