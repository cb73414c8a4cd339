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
	"net/url"
	"path/filepath"
	"runtime/debug"
	"strings"
	"time"

	"github.com/spf13/pflag"
)

// attachPath is requested by the stand-in for kube-apiserver, which keeps the response open for as long as it runs. The response
// is an attachment, followed by another byte when the server must stop.
const attachPath = "/pinnace/attach"

type attachment struct {
	DataDir string `json:"dataDir"`
	// Error describes unsupported flags. Only the stand-in for kube-apiserver can show them to the test.
	Error string `json:"error,omitempty"`
}

// detachTimeout limits how long the stand-in for etcd waits for the server to exit, before it removes the server's data.
const detachTimeout = 10 * time.Second

// Run acts as envtest's etcd until ctx is done.
func Run(ctx context.Context, args []string) error {
	dataDir, address, flagErr := parseEtcdFlags(args)
	if dataDir == "" || address == "" {
		return errors.Join(flagErr, errors.New("the stand-in for etcd needs --data-dir, and an http URL in --listen-client-urls"))
	}
	dataDir, err := filepath.Abs(dataDir)
	if err != nil {
		return err
	}
	offer := attachment{DataDir: filepath.Join(dataDir, "pinnace")}
	if flagErr != nil {
		offer.Error = flagErr.Error()
	}
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return errors.Join(err, RemoveIfTemporary(dataDir))
	}
	server := &http.Server{Handler: etcdHandler(ctx, offer), Protocols: &http.Protocols{}}
	server.Protocols.SetHTTP1(true)
	server.Protocols.SetUnencryptedHTTP2(true)
	failed := make(chan error, 1)
	go func() { failed <- server.Serve(listener) }()
	debug.FreeOSMemory() // this process is idle from here on, and would keep the garbage of its initialization
	select {
	case err = <-failed:
	case <-ctx.Done():
	}
	wait, cancel := context.WithTimeout(context.WithoutCancel(ctx), detachTimeout)
	defer cancel()
	return errors.Join(err, server.Shutdown(wait), RemoveIfTemporary(dataDir))
}

func etcdHandler(running context.Context, offer attachment) http.Handler {
	const unsupported = "this is Pinnace's stand-in for etcd, which serves no etcd API; set TEST_ASSET_ETCD to a real etcd"
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == "/health":
			_, _ = io.WriteString(w, `{"health":"true"}`)
		case r.URL.Path == attachPath:
			response := http.NewResponseController(w)
			_ = json.NewEncoder(w).Encode(offer) // fails only if the server is gone
			_ = response.Flush()
			select {
			case <-running.Done():
				_, _ = io.WriteString(w, "0\n")
				_ = response.Flush()
				<-r.Context().Done()
			case <-r.Context().Done():
			}
		case strings.HasPrefix(r.Header.Get("Content-Type"), "application/grpc"):
			w.Header().Set("Content-Type", "application/grpc")
			w.Header().Set("Grpc-Status", "12") // Unimplemented
			w.Header().Set("Grpc-Message", unsupported)
		default:
			http.Error(w, unsupported, http.StatusNotFound)
		}
	})
}

// parseEtcdFlags returns the values that it could parse, even on error.
func parseEtcdFlags(args []string) (dataDir, address string, err error) {
	flags := pflag.NewFlagSet(Role, pflag.ContinueOnError)
	flags.ParseErrorsAllowlist.UnknownFlags = true
	flags.StringVar(&dataDir, "data-dir", "", "")
	urls := flags.StringSlice("listen-client-urls", nil, "")
	// These flags concern peers, logs and tuning, which a test cannot observe through the Kubernetes API.
	IgnoreFlags(flags, `advertise-client-urls auto-compaction-mode auto-compaction-retention
		backend-batch-interval backend-batch-limit
		election-timeout heartbeat-interval initial-advertise-peer-urls initial-cluster initial-cluster-state initial-cluster-token
		listen-peer-urls log-format log-level log-outputs logger max-snapshots max-txn-ops max-wals name quota-backend-bytes
		snapshot-count watch-progress-notify-interval experimental-watch-progress-notify-interval`, "debug enable-v2 unsafe-no-fsync")
	errs := []error{flags.Parse(args)}
	for _, arg := range args {
		if name, _, _ := strings.Cut(arg, "="); strings.HasPrefix(name, "-") && (!strings.HasPrefix(name, "--") || flags.Lookup(name[2:]) == nil) {
			errs = append(errs, fmt.Errorf("etcd flag %s is not supported; set TEST_ASSET_ETCD to a real etcd", name))
		}
	}
	if len(*urls) > 0 {
		if parsed, err := url.Parse((*urls)[0]); err == nil && parsed.Scheme == "http" {
			address = parsed.Host
		}
	}
	return dataDir, address, errors.Join(errs...)
}

// Attach asks the stand-in for etcd for the data directory, and calls stop when that stand-in stops. It returns ""
// if the endpoints belong to a real etcd.
func Attach(ctx context.Context, endpoints []string, stop func()) (dataDir string, err error) {
	if len(endpoints) != 1 || !strings.HasPrefix(endpoints[0], "http://") {
		return "", nil
	}
	// The connection must stay open until this process exits, because closing it allows the data to be removed.
	request, err := http.NewRequestWithContext(context.WithoutCancel(ctx), http.MethodGet, strings.TrimSuffix(endpoints[0], "/")+attachPath, nil)
	if err != nil {
		return "", fmt.Errorf("--etcd-servers: %w", err)
	}
	transport := &http.Transport{DisableKeepAlives: true, DialContext: (&net.Dialer{Timeout: detachTimeout}).DialContext, ResponseHeaderTimeout: detachTimeout}
	response, err := transport.RoundTrip(request)
	if err != nil {
		return "", fmt.Errorf("--etcd-servers: %w", err)
	}
	if response.StatusCode != http.StatusOK {
		return "", response.Body.Close()
	}
	decoder := json.NewDecoder(response.Body)
	var offer attachment
	if err := decoder.Decode(&offer); err != nil {
		return "", fmt.Errorf("--etcd-servers: %w", err)
	}
	go func() {
		decoder.More() // blocks until there is more input, or the connection is closed
		stop()
	}()
	if offer.Error != "" {
		return offer.DataDir, errors.New(offer.Error)
	}
	return offer.DataDir, nil
}
