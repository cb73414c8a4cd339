// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package readiness adds the checks of a custom server to /readyz, and withholds discovery from a host while /readyz fails.
package readiness

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"golang.org/x/sync/singleflight"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apiserver/pkg/server/healthz"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/lasterror"
	"github.com/pinnace-io/pinnace/pkg/registry/dependency"
)

const timeout = 5 * time.Second

// Server is implemented by GenericAPIServer.
type Server interface {
	AddReadyzChecks(...healthz.HealthChecker) error
}

// Install adds the checks in deps to a server that has the builtin ones.
func Install(server Server, builtin []healthz.HealthChecker, deps *dependency.Set) error {
	taken := sets.New("shutdown", "informer-sync") // k8s.io/apiserver adds these later
	for _, check := range builtin {
		taken.Insert(check.Name())
	}
	var checks []healthz.HealthChecker
	for _, added := range deps.ReadyChecks() {
		switch {
		case len(validation.IsDNS1123Label(added.Name)) > 0:
			return fmt.Errorf("readiness check name %q must be a lowercase DNS label, such as database", added.Name)
		case taken.Has(added.Name):
			return fmt.Errorf("readiness check name %q is already in use", added.Name)
		case added.Check == nil:
			return fmt.Errorf("readiness check %q has no function", added.Name)
		}
		taken.Insert(added.Name)
		checks = append(checks, &checker{added: added})
	}
	return server.AddReadyzChecks(checks...)
}

type checker struct {
	added dependency.ReadyCheck
	// Concurrent probes share one call, because /readyz needs no credentials and a check may hang.
	calls singleflight.Group

	mu     sync.Mutex
	logged lasterror.Tracker
}

// Name implements healthz.HealthChecker.
func (c *checker) Name() string { return c.added.Name }

// Check implements healthz.HealthChecker. It hides the cause, which /readyz/NAME would print.
func (c *checker) Check(r *http.Request) error {
	ctx := context.WithoutCancel(r.Context())
	var err error
	select {
	case result := <-c.calls.DoChan("", func() (any, error) { return nil, c.call(ctx) }):
		err = result.Err
	case <-time.After(timeout):
		err = fmt.Errorf("no result within %s", timeout)
	}
	c.mu.Lock()
	changed := c.logged.Changed(err)
	c.mu.Unlock()
	if err == nil {
		return nil
	}
	if changed {
		klog.FromContext(ctx).Error(err, "Readiness check failed", "check", c.Name())
	}
	return errors.New("the check failed; see the server's log")
}

func (c *checker) call(ctx context.Context) (err error) {
	defer func() {
		if reason := recover(); reason != nil {
			err = fmt.Errorf("the check panicked: %v", reason)
		}
	}()
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return c.added.Check(ctx)
}
