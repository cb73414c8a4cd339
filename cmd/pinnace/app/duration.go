// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/pinnace-io/pinnace/internal/userfile"
)

const day = 24 * time.Hour

// dayDuration is a flag value for a non-negative duration. It accepts the syntax of userfile.ParseDuration.
type dayDuration time.Duration

func durationFlag(flags *pflag.FlagSet, target *time.Duration, name string, value time.Duration, usage string) {
	*target = value
	flags.Var((*dayDuration)(target), name, usage)
}

func (d *dayDuration) Set(text string) error {
	total, err := userfile.ParseDuration(text)
	if err != nil || total < 0 {
		return userfile.ErrDuration
	}
	*d = dayDuration(total)
	return nil
}

func (d *dayDuration) String() string {
	if *d == 0 {
		return "0"
	}
	return formatDuration(time.Duration(*d))
}

func (*dayDuration) Type() string { return "duration" }

// formatDuration formats d without trailing zero units, for example "1h" instead of "1h0m0s".
func formatDuration(d time.Duration) string {
	text := strings.Replace(d.String(), "m0s", "m", 1)
	if !strings.HasSuffix(text, "h0m") {
		return text
	}
	return strings.TrimSuffix(text, "0m")
}
