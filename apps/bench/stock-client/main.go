// Command stock-client sends a load of unary calls to quorate or etcd through grpc-go with default options.
// It can also send puts through the batching client of examples/go.
// It reads the load from standard input and writes a report to standard output, both as JSON.
package main

import (
	"encoding/json"
	"log"
	"math/rand"
	"os"
	"sync"
	"time"

	"google.golang.org/grpc"
)

// failureDelay prevents a store that fails fast from being flooded.
const failureDelay = 10 * time.Millisecond

// load is written by src/generators/stock.ts.
type load struct {
	Addresses                      []string
	Method, Operation, Prefix      string
	Callers, Keys                  int
	Value                          []byte
	Seed                           int64
	WarmUpMs, MeasureMs, TimeoutMs float64
	Surge                          *surge // replaces the closed loops
	Batched                        bool   // puts go to the first address, through a session

	putInSession func(key string, value []byte) error
}

// openSession is set by session.go.
var openSession func(address string) (put func(key string, value []byte) error, err error)

func main() {
	log.SetFlags(0)
	var l load
	if err := json.NewDecoder(os.Stdin).Decode(&l); err != nil {
		log.Fatalf("invalid load: %v", err)
	}
	if l.Operation != "get" && l.Operation != "put" && l.Operation != "create" {
		log.Fatalf("the operation must be get, put or create, got %q", l.Operation)
	}
	if len(l.Addresses) == 0 || l.Surge == nil && (l.Callers < 1 || l.Keys < 1 || l.MeasureMs <= 0) {
		log.Fatal("a load needs an address, a caller, a key and a duration")
	}
	var connections []*grpc.ClientConn
	for _, address := range l.Addresses {
		// Debian 12 has grpc-go 1.33, which lacks the successors of Dial and WithInsecure.
		connection, err := grpc.Dial(address, grpc.WithInsecure())
		if err != nil {
			log.Fatalf("cannot connect to %s: %v", address, err)
		}
		defer connection.Close()
		connections = append(connections, connection)
	}
	if l.Batched {
		var err error
		if l.putInSession, err = openSession(l.Addresses[0]); err != nil {
			log.Fatal(err)
		}
	}
	var result interface{}
	if l.Surge != nil {
		result = l.runSurge(connections)
	} else {
		result = l.run(connections)
	}
	if err := json.NewEncoder(os.Stdout).Encode(result); err != nil {
		log.Fatalf("cannot write the report: %v", err)
	}
}

// run assigns the callers to the connections round-robin, and returns when their last calls have ended.
func (l *load) run(connections []*grpc.ClientConn) report {
	results := newRecorder(l.Callers, time.Now().Add(duration(l.WarmUpMs)), duration(l.MeasureMs))
	var callers sync.WaitGroup
	for caller := 0; caller < l.Callers; caller++ {
		callers.Add(1)
		go func(caller int) {
			defer callers.Done()
			random := rand.New(rand.NewSource(l.Seed<<16 + int64(caller)))
			for sent := time.Now(); sent.Before(results.end); sent = time.Now() {
				err := l.call(connections[caller%len(connections)], random)
				results.record(caller, sent, err)
				if err != nil {
					time.Sleep(failureDelay)
				}
			}
		}(caller)
	}
	callers.Wait()
	return results.finish()
}

func duration(ms float64) time.Duration {
	return time.Duration(ms * float64(time.Millisecond))
}
