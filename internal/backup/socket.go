// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"syscall"
	"time"

	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/files/datadir"
)

const (
	socketName  = "backup.sock"
	archivePath = "/archive"
	// errorTrailer is the HTTP trailer that reports a failure after the response has begun.
	errorTrailer = "Backup-Error"
	// stallTimeout is how long a client may stop reading. It is limited because etcd cannot reuse pages while a snapshot is open.
	stallTimeout = time.Minute
)

var errNoServer = errors.New("no server is listening")

// Serve serves backup archives on a Unix socket in the data directory until ctx is done. It only logs a failure, because some
// file systems do not support sockets and the API server works without the socket.
func (s Source) Serve(ctx context.Context) {
	if err := s.serve(ctx, stallTimeout); !errors.Is(err, http.ErrServerClosed) {
		klog.FromContext(ctx).Error(err, "Cannot listen on the backup socket; manual backups require stopping the server", "dataDir", s.DataDir)
	}
}

func (s Source) serve(ctx context.Context, writeTimeout time.Duration) error {
	// Restrict the directory's permissions, because they are the only access control for the socket.
	if err := datadir.Prepare(klog.FromContext(ctx), runDir(s.DataDir)); err != nil {
		return err
	}
	dir, err := os.Open(runDir(s.DataDir))
	if err != nil {
		return err
	}
	defer func() { _ = dir.Close() }() // close dir last: the listener may need its file descriptor to remove the socket
	address := socketAddress(dir)
	_ = os.Remove(address) // remove a socket left by a crash; if this fails, Listen reports it
	listener, err := net.Listen("unix", address)
	if err != nil {
		return err
	}
	if err := os.Chmod(address, datadir.FileMode); err != nil {
		return errors.Join(err, listener.Close())
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+archivePath, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Trailer", errorTrailer)
		w.WriteHeader(http.StatusOK)
		if err := s.writeArchive(r.Context(), deadlineWriter{w, writeTimeout}, newManifest(time.Now())); err != nil {
			klog.FromContext(ctx).Error(err, "Failed to send a backup")
			w.Header().Set(errorTrailer, err.Error())
		}
	})
	server := &http.Server{Handler: mux, ReadHeaderTimeout: stallTimeout}
	defer context.AfterFunc(ctx, func() { _ = server.Close() })()
	return server.Serve(listener)
}

func runDir(dataDir string) string { return filepath.Join(dataDir, datadir.RunDir) }

// socketAddress returns the socket's path. Socket paths are limited to about 100 bytes, so on Linux a longer path is
// replaced with a /proc/self/fd path, which is valid only while dir is open.
func socketAddress(dir *os.File) string {
	address := filepath.Join(dir.Name(), socketName)
	if len(address) >= len(syscall.RawSockaddrUnix{}.Path) && runtime.GOOS == "linux" {
		return fmt.Sprintf("/proc/self/fd/%d/%s", dir.Fd(), socketName)
	}
	return address
}

type deadlineWriter struct {
	w       http.ResponseWriter
	timeout time.Duration
}

// Write implements io.Writer.
func (d deadlineWriter) Write(p []byte) (int, error) {
	if err := http.NewResponseController(d.w).SetWriteDeadline(time.Now().Add(d.timeout)); err != nil {
		return 0, err
	}
	return d.w.Write(p)
}

func dial(ctx context.Context, dataDir string) (conn net.Conn, err error) {
	// Make the path absolute, because a relative path that begins with @ would name an abstract socket.
	if dataDir, err = filepath.Abs(dataDir); err != nil {
		return nil, err
	}
	dir, err := os.Open(runDir(dataDir))
	if err == nil {
		defer func() { _ = dir.Close() }() // read-only
		conn, err = new(net.Dialer).DialContext(ctx, "unix", socketAddress(dir))
	}
	switch {
	case errors.Is(err, os.ErrPermission):
		return nil, fmt.Errorf("%w: run this command as the server's user", err)
	case err != nil:
		return nil, fmt.Errorf("%w: %w", errNoServer, err)
	}
	return conn, nil
}

func download(ctx context.Context, conn net.Conn, w io.Writer) error {
	transport := &http.Transport{
		DialContext:       func(context.Context, string, string) (net.Conn, error) { return conn, nil },
		DisableKeepAlives: true,
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://localhost"+archivePath, nil)
	if err != nil {
		return err
	}
	response, err := transport.RoundTrip(request)
	if err != nil {
		return fmt.Errorf("requesting a backup from the server: %w", err)
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("the server responded with %s", response.Status)
	}
	if _, err := io.Copy(w, response.Body); err != nil {
		return fmt.Errorf("the transfer from the server was interrupted: %w", err)
	}
	if message := response.Trailer.Get(errorTrailer); message != "" {
		return fmt.Errorf("the server could not write the backup: %s", message)
	}
	return nil
}
