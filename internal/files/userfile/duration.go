// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package userfile

import (
	"errors"
	"regexp"
	"strconv"
	"time"

	"github.com/spf13/pflag"
)

// ErrDuration is the error for an invalid duration. Its message describes the syntax that ParseDuration accepts.
var ErrDuration = errors.New("must be a duration such as 30d, 1y or 1h30m")

var longUnit = regexp.MustCompile(`([0-9.]+)([dwy])`)

// ParseDuration extends time.ParseDuration with the units d (24h), w (7d) and y (365d).
func ParseDuration(text string) (time.Duration, error) {
	hoursPer := map[byte]float64{'d': 24, 'w': 7 * 24, 'y': 365 * 24}
	d, err := time.ParseDuration(longUnit.ReplaceAllStringFunc(text, func(part string) string {
		count, err := strconv.ParseFloat(part[:len(part)-1], 64)
		if err != nil {
			return part
		}
		return strconv.FormatFloat(count*hoursPer[part[len(part)-1]], 'f', -1, 64) + "h"
	}))
	if err != nil {
		return 0, ErrDuration
	}
	return d, nil
}

// Sign says whether a duration flag accepts negative values.
type Sign bool

// The values of Sign.
const (
	AllowNegative  Sign = true
	RejectNegative Sign = false
)

// ExtendDurationFlags makes the duration flags in a set accept the syntax of ParseDuration.
func ExtendDurationFlags(flags *pflag.FlagSet, sign Sign) {
	flags.VisitAll(func(flag *pflag.Flag) {
		if flag.Value.Type() == "duration" {
			flag.Value = durationValue{flag.Value, sign}
		}
	})
}

type durationValue struct {
	pflag.Value
	sign Sign
}

func (v durationValue) Set(text string) error {
	d, err := ParseDuration(text)
	if err != nil || (d < 0 && v.sign == RejectNegative) {
		return ErrDuration
	}
	return v.Value.Set(d.String())
}
