// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"fmt"
	"net/url"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// A GOAWAY can fail a write, so a server sends none unless the flag asks for it.
func TestGoAwayChance(t *testing.T) {
	require.Long(t)
	etcdURL := url.URL{Scheme: "http", Host: fmt.Sprint("127.0.0.1:", freePort(t))}
	startEmptyEtcd(t, etcdURL)
	for name, test := range map[string]struct {
		args []string
		want float64
	}{
		"by default":    {args: []string{"--etcd-servers=" + etcdURL.String()}, want: 0},
		"with the flag": {args: []string{"--goaway-chance=0.02"}, want: 0.02},
	} {
		t.Run(name, func(t *testing.T) {
			c := newConfig(t, newAggregatedOptions(t, func(o *options.Options) { require.NoError(t, o.Parse(test.args)) }))
			defer func() { require.NoError(t, c.Close(t.Context())) }()
			if got := c.core.Serving.GoAway.Chance; got != test.want {
				t.Errorf("got the chance %v, want %v", got, test.want)
			}
		})
	}
}
