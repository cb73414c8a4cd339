// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/pinnace-io/pinnace/internal/builtingroups"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/envtest"
	"github.com/pinnace-io/pinnace/pkg/registry"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// A custom server that wraps one of these endpoints would otherwise serve it without its guards.
func TestWrappedEndpointsFailStartup(t *testing.T) {
	t.Parallel()
	for _, name := range []string{csrs + "/status", "certificaterevocations", issuances, "enrollmenttokens"} {
		t.Run(name, func(t *testing.T) {
			groups := builtingroups.Aggregated()
			for i, group := range groups {
				groups[i].Storage = func(deps registry.Deps) (map[string]rest.Storage, error) {
					storage, err := group.Storage(deps)
					if storage[name] != nil {
						storage[name] = struct{ rest.Storage }{storage[name]}
					}
					return storage, err
				}
			}
			env := &envtest.Environment{Extension: options.Extension{OmitBuiltinAPIs: true, Groups: groups}}
			_, err := env.Start(t.Context())
			if err == nil {
				require.NoError(t, env.Stop(t.Context()))
			}
			if want := "the storage of " + name + " is a struct"; !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("got %v, want %q", err, want)
			}
		})
	}
}
