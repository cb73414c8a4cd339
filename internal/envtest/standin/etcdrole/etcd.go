// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package etcdrole is the stand-in for envtest's etcd, and the part of the stand-in for kube-apiserver that talks to
// it. It must import no Kubernetes package; see package early.
package etcdrole

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"runtime/debug"
	"strings"
	"time"
)

// attachPath is requested by the stand-in for kube-apiserver, which keeps the response open for as long as it uses the database. The response
// is an attachment, followed by another byte when the server must stop.
const attachPath = "/pinnace/attach"

type attachment struct {
	// Database is empty if another process has it open. The server is then an ordinary client of etcd.
	Database
	// Error describes unsupported flags. Only the stand-in for kube-apiserver can show them to the test.
	Error string `json:"error,omitempty"`
}

// detachTimeout limits how long the stand-in for etcd waits for the server to stop, before it removes the server's data.
const detachTimeout = 10 * time.Second

// Run acts as envtest's etcd until ctx is done.
func Run(ctx context.Context, args []string) error {
	c, flagErr := parseFlags(args)
	if c.dataDir == "" || c.address == "" {
		return errors.Join(flagErr, errors.New("the stand-in for etcd needs --data-dir, and an http URL in --listen-client-urls"))
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	offer := attachment{Database: c.database}
	if flagErr != nil {
		offer.Error = flagErr.Error()
	}
	listener, err := net.Listen("tcp", c.address)
	if err != nil {
		return errors.Join(err, RemoveIfTemporary(c.dataDir))
	}
	current := &owner{args: args}
	server := &http.Server{Handler: etcdHandler(ctx, offer, current)}
	failed := make(chan error, 1)
	go func() { failed <- server.Serve(listener) }()
	debug.FreeOSMemory() // this process is idle from here on, and would keep the garbage of its initialization
	select {
	case err = <-failed:
	case <-ctx.Done():
	}
	wait, cancel := context.WithTimeout(context.WithoutCancel(ctx), detachTimeout)
	defer cancel()
	stop()
	err = errors.Join(err, server.Shutdown(wait))
	current.children.Wait()
	return errors.Join(err, RemoveIfTemporary(c.dataDir))
}

func etcdHandler(running context.Context, offer attachment, current *owner) http.Handler {
	const unsupported = "this is Pinnace's stand-in for etcd, which serves only health checks and gRPC; set TEST_ASSET_ETCD to a real etcd"
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == "/health":
			_, _ = io.WriteString(w, `{"health":"true"}`)
		case r.URL.Path == "/livez", r.URL.Path == "/readyz":
			_, _ = io.WriteString(w, "ok\n")
		case r.URL.Path == attachPath:
			answer := offer
			address := net.JoinHostPort("127.0.0.1", r.URL.Query().Get("port"))
			claimed := current.claim(address)
			defer current.release(address)
			if !claimed {
				answer.Database = Database{}
			}
			response := http.NewResponseController(w)
			_ = json.NewEncoder(w).Encode(answer) // fails only if the server is gone
			_ = response.Flush()
			select {
			case <-running.Done():
				_, _ = io.WriteString(w, "0\n")
				_ = response.Flush()
				<-r.Context().Done()
			case <-r.Context().Done():
			}
		case r.Method == http2Method:
			current.forward(running, w)
		default:
			http.Error(w, unsupported, http.StatusNotFound)
		}
	})
}

// Attach asks the stand-in for etcd for the database, and calls stop when that stand-in stops. It returns the zero value
// if the endpoints belong to a real etcd, or if another process has the database open. The stand-in may remove the data
// once ctx is done or this process has exited.
func Attach(ctx context.Context, endpoints []string, stop func()) (Database, error) {
	if len(endpoints) != 1 || !strings.HasPrefix(endpoints[0], "http://") {
		return Database{}, nil
	}
	listener, err := listenOnLoopback()
	if err != nil {
		return Database{}, err
	}
	port := listener.Addr().(*net.TCPAddr).Port
	database, err := attach(ctx, fmt.Sprintf("%s%s?port=%d", strings.TrimSuffix(endpoints[0], "/"), attachPath, port), stop)
	if err != nil || database.DataDir == "" {
		return database, errors.Join(err, listener.Close())
	}
	database.Settings.Listener = listener
	return database, nil
}

func attach(ctx context.Context, url string, stop func()) (Database, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return Database{}, fmt.Errorf("--etcd-servers: %w", err)
	}
	transport := &http.Transport{DisableKeepAlives: true, DialContext: (&net.Dialer{Timeout: detachTimeout}).DialContext, ResponseHeaderTimeout: detachTimeout}
	response, err := transport.RoundTrip(request)
	if err != nil {
		return Database{}, fmt.Errorf("--etcd-servers: %w", err)
	}
	if response.StatusCode != http.StatusOK {
		return Database{}, response.Body.Close()
	}
	decoder := json.NewDecoder(response.Body)
	var offer attachment
	if err := decoder.Decode(&offer); err != nil {
		return Database{}, fmt.Errorf("--etcd-servers: %w", err)
	}
	go func() {
		decoder.More() // blocks until there is more input, or the connection is closed
		stop()
	}()
	if offer.Error != "" {
		return offer.Database, errors.New(offer.Error)
	}
	return offer.Database, nil
}
