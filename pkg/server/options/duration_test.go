// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package options

import (
	"testing"
	"time"

	"github.com/spf13/pflag"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestDurationFlagsAcceptDays(t *testing.T) {
	for _, newOptions := range []func() (*Options, error){NewStandalone, NewAggregated} {
		o, err := newOptions()
		require.NoError(t, err)
		_, flags := o.flags()
		flags.VisitAll(func(flag *pflag.Flag) {
			if flag.Value.Type() != "duration" {
				return
			}
			if err := flag.Value.Set("2d"); err != nil || flag.Value.String() != (48*time.Hour).String() {
				t.Errorf("--%s=2d: got %s, %v", flag.Name, flag.Value, err)
			}
		})
	}
}
