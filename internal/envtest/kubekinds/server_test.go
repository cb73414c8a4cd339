// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
	"github.com/pinnace-io/pinnace/pkg/envtest/allkinds"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

const (
	core      = "/api/v1/namespaces/default/"
	apps      = "/apis/apps/v1/namespaces/default/"
	container = `containers: [{name: c, image: "img:1"}]`
)

// client sends YAML to a server.
type client struct {
	*testing.T
	config *rest.Config
}

func start(t *testing.T, e *envtest.Environment) client {
	t.Helper()
	require.Long(t)
	e.StartTimeout, e.StopTimeout = require.Timeout, require.Timeout
	// A DataDir turns fsync on. While linkers keep the disk busy, that can exceed etcd's request timeout.
	e.Options = func(o *options.Options) { o.Test.Etcd.NoFsync = true }
	if e.Kinds == nil {
		e.Kinds = allkinds.Kinds{}
	}
	config, err := e.Start(t.Context())
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, e.Stop(context.WithoutCancel(t.Context()))) })
	return client{t, config}
}

// each runs subtests against one server.
func (c client) each(tests map[string]func(client)) {
	for name, test := range tests {
		c.Run(name, func(t *testing.T) { test(client{t, c.config}) })
	}
}

func (c client) send(method, path, body string) ts.Response {
	c.Helper()
	request := ts.Request{Method: method, Path: path}
	if method == http.MethodPatch {
		request = ts.Patch("application/merge-patch+json", path, nil)
	}
	request.Config = c.config
	if body != "" {
		request.Body = ts.FromYAML(c.T, body)
	}
	return ts.Send(c.T, request)
}

func (c client) must(method, path, body string) ts.Response {
	c.Helper()
	response := c.send(method, path, body)
	if response.Code >= http.StatusMultipleChoices {
		c.Fatalf("%s %s: %s", method, path, response.Raw)
	}
	return response
}

// await repeats a request until its response contains the text.
func (c client) await(method, path, body, text string) {
	c.Helper()
	require.Eventually(c, func() error {
		if got := string(c.send(method, path, body).Raw); !strings.Contains(got, text) {
			return fmt.Errorf("%s %s: want %s, got %s", method, path, text, got)
		}
		return nil
	})
}

func (c client) awaitGone(path string) {
	c.Helper()
	c.await("GET", path, "", `"reason":"NotFound"`)
}

func (c client) want(method, path, body, text string) {
	c.Helper()
	if got := string(c.send(method, path, body).Raw); !strings.Contains(got, text) {
		c.Errorf("%s %s: want %s, got %s", method, path, text, got)
	}
}
