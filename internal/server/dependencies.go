// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"errors"
	"net/http"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/waitgroup"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/pkg/registry/dependency"
)

func (c *Config) openDependencies(ctx context.Context) (err error) {
	if c.Settings.OpenDependencies == nil {
		c.Dependencies = &dependency.Set{}
		return nil
	}
	if c.Settings.AwaitHandlers {
		c.handlers = &runningHandlers{}
	}
	var host dependency.Host
	if aggregated, ok := c.mode.(aggregatedMode); ok {
		host = dependency.NewHost(aggregated.cluster)
	}
	c.Dependencies, err = c.Settings.OpenDependencies(c.WithPrivileges(ctx), host)
	return err
}

// provideClientConfig gives constructors access to this server's API.
func (c *Config) provideClientConfig() error {
	if _, err := dependency.Get[*rest.Config](c.Dependencies); err == nil {
		return errors.New("dependency *rest.Config is built in, and connects to this server; give the one from Setup its own type, or use dependency.Host")
	}
	dependency.Provide(c.Dependencies, c.NetworkClientConfig())
	return nil
}

// runningHandlers counts the handlers that may use the dependencies. Draining connections does not wait for all of them: a handler
// keeps running after its client has left, or after it has taken over the connection. A nil pointer counts nothing.
type runningHandlers struct{ group waitgroup.SafeWaitGroup }

func (h *runningHandlers) track(next http.Handler, s runtime.NegotiatedSerializer) http.Handler {
	if h == nil {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if h.group.Add(1) != nil {
			responsewriters.ErrorNegotiated(errShuttingDown(), s, schema.GroupVersion{Version: "v1"}, w, r)
			return
		}
		defer h.group.Done()
		next.ServeHTTP(w, r)
	})
}

func errShuttingDown() error { return apierrors.NewServiceUnavailable("the server is shutting down") }

// trackAdmission also counts admission, because a write runs it in a goroutine that can outlive the handler.
func (h *runningHandlers) trackAdmission(chain admission.Interface) admission.Interface {
	if h == nil {
		return chain
	}
	return trackedAdmission{chain, &h.group}
}

type trackedAdmission struct {
	admission.Interface
	running *waitgroup.SafeWaitGroup
}

// Admit implements admission.MutationInterface.
func (t trackedAdmission) Admit(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	if chain, ok := t.Interface.(admission.MutationInterface); ok {
		return t.run(func() error { return chain.Admit(ctx, a, o) })
	}
	return nil
}

// Validate implements admission.ValidationInterface.
func (t trackedAdmission) Validate(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	if chain, ok := t.Interface.(admission.ValidationInterface); ok {
		return t.run(func() error { return chain.Validate(ctx, a, o) })
	}
	return nil
}

func (t trackedAdmission) run(admit func() error) error {
	if t.running.Add(1) != nil {
		return errShuttingDown()
	}
	defer t.running.Done()
	return admit()
}

// wait refuses new requests, and waits a bounded time for the running handlers.
func (h *runningHandlers) wait(ctx context.Context) {
	if h == nil {
		return
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		h.group.Wait()
	}()
	select {
	case <-done:
	case <-time.After(closeTimeout):
		klog.FromContext(ctx).Error(nil, "Closing dependencies although a request handler has not returned", "waited", closeTimeout)
	}
}
