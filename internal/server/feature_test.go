// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server_test

import (
	"context"
	"errors"
	"net/http"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	genericapiserver "k8s.io/apiserver/pkg/server"

	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/server"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func featureWith(parts server.Parts) server.Feature {
	return server.Feature{New: func(context.Context, *server.Core) (server.Parts, error) { return parts, nil }}
}

func TestFeatureFilters(t *testing.T) {
	t.Parallel()
	mark := func(name string) []server.Filter {
		return []server.Filter{func(next http.Handler, _ *genericapiserver.Config) http.Handler {
			return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				w.Header().Add("Passed", name)
				next.ServeHTTP(w, r)
			})
		}}
	}
	admin := startStandalone(t,
		featureWith(server.Parts{BeforeHandler: mark("handler"), AfterAuthorization: mark("first"), BeforeAuthentication: mark("outside")}),
		featureWith(server.Parts{AfterAuthorization: mark("second")}),
	)
	const path = "/apis/apps/v1/daemonsets"
	if diff := cmp.Diff([]string{"outside", "second", "first", "handler"}, send(t, admin, http.MethodGet, path, "").header["Passed"]); diff != "" {
		t.Errorf("filters of an authorized request (-want +got):\n%s", diff)
	}
	admin.Impersonate.UserName = "nobody"
	if diff := cmp.Diff([]string{"outside"}, send(t, admin, http.MethodGet, path, "").header["Passed"]); diff != "" {
		t.Errorf("filters of a forbidden request (-want +got):\n%s", diff)
	}
}

func TestFeaturePhases(t *testing.T) {
	t.Parallel()
	var calls []string
	record := func(name string) server.Feature {
		called := func(phase string) error {
			calls = append(calls, name+" "+phase)
			return nil
		}
		return server.Feature{
			Configure:      func(*server.Settings) error { return called("Configure") },
			PrepareDataDir: func(context.Context, server.Settings) error { return called("PrepareDataDir") },
			CheckDataDir:   func(context.Context, server.Settings) error { return called("CheckDataDir") },
			AfterEtcd:      func(context.Context, server.Database) error { return called("AfterEtcd") },
			AroundOwnCA: func(_ context.Context, _ server.Database, open func() (keyring.Ring, error)) error {
				_, err := open()
				return errors.Join(err, called("AroundOwnCA"))
			},
			New: func(context.Context, *server.Core) (server.Parts, error) {
				return server.Parts{BeforeServing: func(context.Context) error { return called("BeforeServing") }}, called("New")
			},
		}
	}
	start(t, standaloneSettings(t), record("a"), record("b"))
	var want []string
	for _, phase := range []string{"Configure", "PrepareDataDir", "CheckDataDir", "AfterEtcd", "AroundOwnCA", "New", "BeforeServing"} {
		want = append(want, "a "+phase, "b "+phase)
	}
	if diff := cmp.Diff(want, calls); diff != "" {
		t.Errorf("calls (-want +got):\n%s", diff)
	}
}

// A second one would otherwise be dropped without notice.
func TestSinglePartsAreSingle(t *testing.T) {
	t.Parallel()
	signers := featureWith(server.Parts{Signers: &server.Signers{}})
	_, err := server.NewConfig(t.Context(), standaloneSettings(t), signers, signers)
	if want := "two features have the part *server.Signers"; err == nil || err.Error() != want {
		t.Errorf("got the error %v, want %s", err, want)
	}
}

// Tasks such as certificate renewal write to the data directory, so they must finish before it is unlocked.
func TestRunWaitsForTasks(t *testing.T) {
	t.Parallel()
	settings := standaloneSettings(t)
	var lockErr error
	slow := func(ctx context.Context) {
		<-ctx.Done()
		time.Sleep(3 * time.Second) // longer than the rest of the shutdown
		_, lockErr = etcd.LockDir(t.Context(), settings.DataDir)
	}
	_, _, stop := start(t, settings, featureWith(server.Parts{Tasks: []server.Task{slow}}))
	require.NoError(t, stop())
	if _, held := errors.AsType[*etcd.InUseError](lockErr); !held {
		t.Errorf("locking the data directory in a task returned %v, want that the server still holds it", lockErr)
	}
}
