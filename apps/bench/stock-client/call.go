package main

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand"
	"strconv"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/status"
)

// The requests of both systems have the key in field 1 and the value in field 2, so no generated code is needed.
const keyTag, valueTag = 1<<3 | 2, 2<<3 | 2

// runID keeps new keys distinct from those of an earlier run with the same seed.
var runID = time.Now().UnixNano()

// call performs one operation. The text of its error is the label under which the failure is counted.
func (l *load) call(connection *grpc.ClientConn, random *rand.Rand) error {
	key := l.Prefix + strconv.Itoa(random.Intn(l.Keys))
	if l.Operation == "create" {
		key = l.Prefix + strconv.FormatInt(random.Int63()^runID, 10)
	}
	if l.Batched {
		return l.putInSession(key, l.Value)
	}
	request := appendField(nil, keyTag, []byte(key))
	if l.Operation != "get" {
		request = appendField(request, valueTag, l.Value)
	}
	ctx, cancel := context.WithTimeout(context.Background(), duration(l.TimeoutMs))
	defer cancel()
	var hasValue bool
	if err := connection.Invoke(ctx, l.Method, request, &hasValue, grpc.ForceCodec(codec{l.Value})); err != nil {
		return fmt.Errorf("gRPC %d", status.Code(err))
	}
	if l.Operation == "get" && !hasValue {
		return errors.New("missing")
	}
	return nil
}

func appendField(message []byte, tag byte, data []byte) []byte {
	return append(binary.AppendUvarint(append(message, tag), uint64(len(data))), data...)
}

// codec sends encoded requests unchanged, and reports whether a response contains the expected value.
type codec struct{ expected []byte }

func (codec) Name() string { return "proto" }

func (codec) Marshal(request interface{}) ([]byte, error) { return request.([]byte), nil }

func (c codec) Unmarshal(response []byte, hasValue interface{}) error {
	*hasValue.(*bool) = bytes.Contains(response, c.expected)
	return nil
}
