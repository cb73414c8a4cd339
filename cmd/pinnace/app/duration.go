// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"errors"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"
)

const day = 24 * time.Hour

// dayDuration is a flag for a non-negative duration that may start with a number of days.
type dayDuration time.Duration

var leadingDays = regexp.MustCompile(`^(\d{1,5})d(.*)$`)

func durationFlag(flags *pflag.FlagSet, target *time.Duration, name string, value time.Duration, usage string) {
	*target = value
	flags.Var((*dayDuration)(target), name, usage)
}

func (d *dayDuration) Set(text string) error {
	var days int
	if match := leadingDays.FindStringSubmatch(text); match != nil {
		days, _ = strconv.Atoi(match[1])
		text = "0s" + match[2]
	}
	rest, err := time.ParseDuration(text)
	total := time.Duration(days)*day + rest
	if err != nil || total < 0 {
		return errors.New("must be a duration such as 30d, 12h or 90s")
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

// formatDuration omits trailing units that are zero.
func formatDuration(d time.Duration) string {
	text := strings.Replace(d.String(), "m0s", "m", 1)
	if !strings.HasSuffix(text, "h0m") {
		return text
	}
	return strings.TrimSuffix(text, "0m")
}
