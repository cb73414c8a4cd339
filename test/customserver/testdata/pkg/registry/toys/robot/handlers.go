// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package robot

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/pinnace-io/pinnace/pkg/registry/handlers"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/test/toys/pkg/apis/toys"
	v1 "github.com/pinnace-io/pinnace/test/toys/pkg/apis/toys/v1"
	"github.com/pinnace-io/pinnace/test/toys/pkg/generated/clientset/versioned"
)

type Handlers struct{ client versioned.Interface }

func NewHandlers(config *rest.Config) (Handlers, error) {
	client, err := versioned.NewForConfig(config)
	return Handlers{client}, err
}

func (Handlers) View(_ context.Context, _ user.Info, robot *v1.Robot) *v1.Robot {
	if robot.Labels["hidden"] != "" {
		return nil
	}
	robot.Secret = ""
	return robot
}

func (*Handlers) Restart(_ context.Context, robot *toys.Robot, r *v1.RestartRequest) (*v1.RestartResult, error) {
	switch r.Reason {
	case "panic":
		panic("private detail")
	case "error":
		return nil, errors.New("the battery is empty")
	case "conflict":
		return nil, fmt.Errorf("restarting: %w", apierrors.NewConflict(v1.Resource("robots"), robot.Name, errors.New("busy")))
	}
	return &v1.RestartResult{Message: fmt.Sprintf("%s%s in %d", robot.Name, robot.Secret, *r.Delay)}, nil
}

func (h Handlers) Repaint(ctx context.Context, robot *v1.Robot, r *v1.RepaintRequest) (*v1.Robot, error) {
	var options metav1.PatchOptions
	if handlers.IsDryRun(ctx) {
		options.DryRun = []string{metav1.DryRunAll}
	}
	return h.client.ToysV1().Robots(robot.Namespace).Patch(ctx, robot.Name, types.MergePatchType, fmt.Appendf(nil, `{"color":%q}`, r.Color), options)
}

// Console ignores the context, so only a failing write ends it.
func (Handlers) Console(_ context.Context, robot *v1.Robot, o *v1.ConsoleOptions) (http.Handler, error) {
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, err := fmt.Fprintln(w, robot.Name, o.Level, o.Tags)
		for ; o.Follow && err == nil; _, err = fmt.Fprintln(w, "tick") {
			time.Sleep(o.Interval.Duration)
		}
	}), nil
}

// Log echoes what the client sends after an upgrade.
func (h Handlers) Log(ctx context.Context, robot *v1.Robot, o *v1.ConsoleOptions) (http.Handler, error) {
	console, err := h.Console(ctx, robot, o)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Upgrade") == "" {
			console.ServeHTTP(w, r)
		} else if conn, in, err := w.(http.Hijacker).Hijack(); err == nil {
			fmt.Fprint(conn, "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\n")
			_, _ = in.WriteTo(conn)
		}
	}), err
}

// Proxy repeats the request.
func (Handlers) Proxy(_ context.Context, _ *v1.Robot, o *v1.ProxyOptions) (http.Handler, error) {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, "%s %s?%s ", r.Method, o.Path, r.URL.RawQuery)
		_, _ = io.Copy(w, r.Body)
	}), nil
}

func (h Handlers) Files(ctx context.Context, robot *v1.Robot, o *v1.ProxyOptions) (http.Handler, error) {
	return h.Proxy(ctx, robot, o)
}
