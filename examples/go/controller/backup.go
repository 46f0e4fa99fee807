package main

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"os"
	"path/filepath"
	"time"

	"google.golang.org/grpc"

	pb "example.com/quorate/gen/quorate/v1"
)

// backUp saves one backup in each period. The file is named after the period, so the folder tells whether one is due.
func backUp(ctx context.Context, node grpc.ClientConnInterface, folder string, period time.Duration) (string, error) {
	path := filepath.Join(folder, time.Now().UTC().Truncate(period).Format("2006-01-02T150405Z.backup"))
	if _, err := os.Stat(path); err == nil {
		return "saved " + path, nil
	}
	// A backup holds all data, unencrypted.
	part, err := os.OpenFile(filepath.Join(folder, "backup.part"), os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return "", err
	}
	defer part.Close()
	if err := download(ctx, node, part); err != nil {
		return "", err
	}
	// The file gets its name only when it is complete and on disk.
	if err := part.Sync(); err != nil {
		return "", err
	}
	if err := os.Rename(part.Name(), path); err != nil {
		return "", err
	}
	directory, err := os.Open(folder)
	if err != nil {
		return "", err
	}
	defer directory.Close()
	return "saved " + path, directory.Sync()
}

func download(ctx context.Context, node grpc.ClientConnInterface, file io.Writer) error {
	stream, err := pb.NewMaintenanceClient(node).SaveBackup(ctx, &pb.SaveBackupRequest{})
	if err != nil {
		return err
	}
	hash, expected := sha256.New(), ""
	for {
		response, err := stream.Recv()
		if err == io.EOF {
			break
		}
		if err != nil {
			return err
		}
		if _, err := io.MultiWriter(file, hash).Write(response.Data); err != nil {
			return err
		}
		expected = response.GetEnd().GetSha256()
	}
	if hex.EncodeToString(hash.Sum(nil)) != expected {
		return errors.New("the backup does not match its checksum")
	}
	return nil
}
