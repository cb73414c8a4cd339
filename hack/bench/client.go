// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/transport"
)

// request is an HTTP request that is encoded in advance, so that the client uses little CPU time during a measurement.
type request struct {
	method, path string
	contentType  string
	accept       string // defaults to JSON
	body         []byte
	// If the until field is set, the client stops reading a streaming response at the first line that contains this text.
	until string
}

var (
	errThrottled = errors.New("429 Too Many Requests")
	errConflict  = errors.New("409 Conflict")
)

// client is an HTTP client that does not share its connection with other clients.
type client struct {
	http *http.Client
	url  string
}

func newClient(config *rest.Config) (*client, error) {
	tls, err := rest.TLSConfigFor(config)
	if err != nil {
		return nil, err
	}
	// Compression is off because decompressing would add load in the client.
	var connection http.RoundTripper = &http.Transport{TLSClientConfig: tls, ForceAttemptHTTP2: true, DisableCompression: true}
	if config.BearerToken != "" {
		connection = transport.NewBearerAuthRoundTripper(config.BearerToken, connection)
	}
	return &client{&http.Client{Transport: connection}, config.Host}, nil
}

func (c *client) close() { utilnet.CloseIdleConnectionsFor(c.http.Transport) }

// open sends a request and returns the response body, which the caller must close. A status other than 2xx is an error.
func (c *client) open(ctx context.Context, r request) (io.ReadCloser, error) {
	sent, err := http.NewRequestWithContext(ctx, r.method, c.url+r.path, bytes.NewReader(r.body))
	if err != nil {
		return nil, err
	}
	// The server derives the field manager name from the User-Agent.
	sent.Header.Set("User-Agent", "bench")
	if r.contentType != "" {
		sent.Header.Set("Content-Type", r.contentType)
	}
	if r.accept != "" {
		sent.Header.Set("Accept", r.accept)
	}
	response, err := c.http.Do(sent)
	if err != nil {
		return nil, err
	}
	if response.StatusCode/100 != 2 {
		defer func() { _ = response.Body.Close() }()
		text, _ := io.ReadAll(io.LimitReader(response.Body, 500))
		status := errors.New(response.Status)
		switch response.StatusCode {
		case http.StatusTooManyRequests:
			status = errThrottled
		case http.StatusConflict:
			status = errConflict
		}
		return nil, fmt.Errorf("%s %s: %w: %s", r.method, r.path, status, bytes.TrimSpace(text))
	}
	return response.Body, nil
}

func (c *client) read(ctx context.Context, r request) ([]byte, error) {
	body, err := c.open(ctx, r)
	if err != nil {
		return nil, err
	}
	defer func() { _ = body.Close() }()
	return io.ReadAll(body)
}

func (c *client) do(ctx context.Context, r request) error {
	body, err := c.open(ctx, r)
	if err != nil {
		return err
	}
	defer func() { _ = body.Close() }()
	if r.until != "" {
		return readUntil(body, r.until)
	}
	_, err = io.Copy(io.Discard, body)
	return err
}

// readUntil reads lines until it finds one that contains the given text. Lines must be shorter than 64 KiB.
func readUntil(body io.Reader, text string) error {
	lines := bufio.NewReaderSize(body, 64<<10)
	for {
		line, err := lines.ReadSlice('\n')
		if err != nil {
			return fmt.Errorf("no line contains %s: %w", text, err)
		}
		if bytes.Contains(line, []byte(text)) {
			return nil
		}
	}
}

// closedLoop sends all requests, and stops at the first error. Each worker waits for a response before it sends its next request.
func (c *client) closedLoop(ctx context.Context, workers int, requests []request) error {
	return inParallel(ctx, workers, len(requests), func(ctx context.Context, i int) error { return c.do(ctx, requests[i]) })
}

// inParallel calls work for each number below n, from several workers, and stops at the first error.
func inParallel(ctx context.Context, workers, n int, work func(ctx context.Context, i int) error) error {
	group, ctx := errgroup.WithContext(ctx)
	var next atomic.Int64
	for range workers {
		group.Go(func() error {
			for {
				i := int(next.Add(1)) - 1
				if i >= n {
					return nil
				}
				if err := work(ctx, i); err != nil {
					return err
				}
			}
		})
	}
	return group.Wait()
}

// openLoop sends requests at a fixed rate (per second) without waiting for responses, and returns their latencies. Each latency
// is measured from the scheduled send time, so it includes queueing in the server and delays in the client.
func (c *client) openLoop(ctx context.Context, rate float64, requests []request) ([]time.Duration, error) {
	group, running := errgroup.WithContext(ctx)
	took := make([]time.Duration, len(requests))
	start := time.Now()
	for i, r := range requests {
		due := start.Add(time.Duration(float64(i) / rate * float64(time.Second)))
		time.Sleep(time.Until(due))
		if running.Err() != nil {
			break
		}
		group.Go(func() error {
			err := c.do(running, r)
			took[i] = time.Since(due)
			return err
		})
	}
	return took, errors.Join(group.Wait(), ctx.Err())
}
