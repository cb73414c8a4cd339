// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signers

import (
	"encoding/json"
	"errors"
	"strings"
	"time"

	"github.com/pinnace-io/pinnace/internal/userfile"
)

// Duration is a time.Duration that the file has as text, "90d" or "1h30m". Text that is none is kept for Validate, which knows the field's path;
// a decoder doesn't.
type Duration struct {
	time.Duration

	wrong string
}

// UnmarshalJSON takes any value.
func (d *Duration) UnmarshalJSON(value []byte) error {
	*d = Duration{}
	var text string
	err := json.Unmarshal(value, &text)
	if err == nil {
		d.Duration, err = userfile.ParseDuration(text)
	}
	if err != nil {
		d.wrong = strings.Trim(string(value), `"`)
	}
	return nil
}

// MarshalJSON writes what UnmarshalJSON reads. Text that was no duration is an error.
func (d Duration) MarshalJSON() ([]byte, error) {
	if d.wrong != "" {
		return nil, errors.New(d.wrong + " is not a duration")
	}
	return json.Marshal(d.String())
}
