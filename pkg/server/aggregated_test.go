// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"fmt"
	"net/url"
	"slices"
	"testing"

	authorizationv1 "k8s.io/api/authorization/v1"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/registry"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// A GOAWAY can fail a write, so by default a server sends none unless another replica can exist.
func TestGoAwayChance(t *testing.T) {
	require.Long(t)
	etcdURL := url.URL{Scheme: "http", Host: fmt.Sprint("127.0.0.1:", freePort(t))}
	startEmptyEtcd(t, etcdURL)
	reviews := slices.DeleteFunc(slices.Clone(registry.Groups()), func(group registry.Group) bool { return group.Name != authorizationv1.GroupName })
	reviews[0].StandaloneOnly = false
	for name, test := range map[string]struct {
		extension options.Extension
		args      []string
		want      float64
	}{
		"embedded etcd":                   {want: 0},
		"embedded etcd, with the flag":    {args: []string{"--goaway-chance=0.02"}, want: 0.02},
		"embedded etcd, with the default": {args: []string{"--goaway-chance=0.001"}, want: 0.001},
		"external etcd":                   {args: []string{"--etcd-servers=" + etcdURL.String()}, want: 0.001},
		"external etcd, with the flag":    {args: []string{"--etcd-servers=" + etcdURL.String(), "--goaway-chance=0"}, want: 0},
		"no storage":                      {extension: options.Extension{OmitBuiltinAPIs: true, Groups: reviews}, want: 0.001},
	} {
		t.Run(name, func(t *testing.T) {
			c := newConfig(t, newAggregatedOptions(t, func(o *options.Options) {
				require.NoError(t, o.Extend(test.extension))
				require.NoError(t, o.Parse(test.args))
			}))
			defer func() { require.NoError(t, c.Close(t.Context())) }()
			if got := c.serving.GoAway.Chance; got != test.want {
				t.Errorf("got the chance %v, want %v", got, test.want)
			}
		})
	}
}
