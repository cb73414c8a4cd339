// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/connrotation"
)

// WaitReady polls /readyz until the running server is ready. If ctx is done first, the error wraps the last failure,
// usually an *UnreadyError.
func (s *Server) WaitReady(ctx context.Context) error {
	loopback := rest.CopyConfig(s.Generic.LoopbackClientConfig)
	loopback.WrapTransport = nil // do not trace the polling
	// Close all connections on return. An open one delays shutdown by a second, or by a minute if its last request was canceled.
	dialer := connrotation.NewDialer((&net.Dialer{}).DialContext)
	defer dialer.CloseAll()
	loopback.Dial = dialer.DialContext
	client, err := rest.HTTPClientFor(loopback)
	if err != nil {
		return fmt.Errorf("creating the loopback client: %w", err)
	}
	last := errors.New("no response yet")
	err = wait.PollUntilContextCancel(ctx, 10*time.Millisecond, true, func(ctx context.Context) (bool, error) {
		result := readyz(ctx, client, loopback.Host)
		if result == nil || ctx.Err() == nil {
			// Record the result unless ctx interrupted this request. In that case, the previous result is more informative.
			last = result
		}
		return result == nil, nil
	})
	if err != nil {
		return fmt.Errorf("not ready: %w: %w", err, last)
	}
	return nil
}

func readyz(ctx context.Context, client *http.Client, host string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, host+"/readyz", nil)
	if err != nil {
		return err
	}
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK {
		return &UnreadyError{Status: response.Status, Body: string(body)}
	}
	return nil
}

// UnreadyError is a response from /readyz other than 200 OK.
type UnreadyError struct {
	// Status and Body are the HTTP status line and the response body.
	Status, Body string
}

// Error implements error.
func (e *UnreadyError) Error() string { return e.Status + ": " + e.Body }

// Failing returns the names of the checks that fail.
func (e *UnreadyError) Failing() []string {
	var names []string
	for line := range strings.Lines(e.Body) {
		if check, failing := strings.CutPrefix(line, "[-]"); failing {
			name, _, _ := strings.Cut(check, " ")
			names = append(names, name)
		}
	}
	return names
}
