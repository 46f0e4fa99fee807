package cluster

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"os"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"
)

func dial(url string) (*grpc.ClientConn, error) {
	scheme, address, ok := strings.Cut(url, "://")
	if !ok {
		return nil, fmt.Errorf("an endpoint must start with http:// or https://, got %q", url)
	}
	security := insecure.NewCredentials()
	// With a CA, no URL makes us send the token in plaintext.
	if scheme == "https" || os.Getenv("QUORATE_CACERT") != "" {
		config, err := loadTLS()
		if err != nil {
			return nil, err
		}
		security = credentials.NewTLS(config)
	}
	// By default, gRPC takes up to two minutes to notice that a node is back.
	reconnect := backoff.DefaultConfig
	reconnect.MaxDelay = time.Second
	return grpc.NewClient(address,
		grpc.WithTransportCredentials(security),
		grpc.WithConnectParams(grpc.ConnectParams{Backoff: reconnect, MinConnectTimeout: attemptTimeout}),
		// Ends the streams of a node that hangs or is cut off.
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: attemptTimeout}),
	)
}

func loadTLS() (*tls.Config, error) {
	config := &tls.Config{}
	if file := os.Getenv("QUORATE_CACERT"); file != "" {
		pem, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(pem) {
			return nil, fmt.Errorf("%s contains no certificate", file)
		}
	}
	if file := os.Getenv("QUORATE_CERT"); file != "" {
		certificate, err := tls.LoadX509KeyPair(file, os.Getenv("QUORATE_KEY"))
		if err != nil {
			return nil, err
		}
		config.Certificates = []tls.Certificate{certificate}
	}
	return config, nil
}
