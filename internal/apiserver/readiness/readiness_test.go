// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package readiness

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"

	"k8s.io/apiserver/pkg/server/healthz"

	"github.com/pinnace-io/pinnace/pkg/registry/dependency"
)

func TestInvalidChecks(t *testing.T) {
	for name, want := range map[string]string{
		"": "DNS label", "a/b": "DNS label", "ping": "in use", "shutdown": "in use", "first": "in use", "second": "no function",
	} {
		var deps dependency.Set
		deps.AddReadyCheck("first", context.Cause)
		deps.AddReadyCheck(name, nil)
		if err := Install(nil, []healthz.HealthChecker{healthz.PingHealthz}, &deps); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%q: got %v, want %q", name, err, want)
		}
	}
}

func TestFailuresHaveNoDetails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for name, check := range map[string]func(context.Context) error{
			"error": func(context.Context) error { return errors.New("secret") },
			"panic": func(context.Context) error { panic("secret") },
			"hang": func(context.Context) error {
				<-t.Context().Done()
				return nil
			},
		} {
			c := checker{added: dependency.ReadyCheck{Name: name, Check: check}}
			if err := c.Check(&http.Request{}); err == nil || strings.Contains(err.Error(), "secret") {
				t.Errorf("%s: got %v, want a general error", name, err)
			}
		}
	})
}
