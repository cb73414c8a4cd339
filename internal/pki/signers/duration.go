// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signers

import (
	"encoding/json"
	"errors"
	"strings"
	"time"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

// Duration is a time.Duration that is written as a string, such as "90d" or "1h30m". Decoding does not fail on an invalid value,
// because the decoder does not know the field's path. Validate reports the value instead.
type Duration struct {
	time.Duration

	invalid string
}

// UnmarshalJSON accepts any value. Validate reports an invalid one.
func (d *Duration) UnmarshalJSON(value []byte) error {
	*d = Duration{}
	var text string
	err := json.Unmarshal(value, &text)
	if err == nil {
		d.Duration, err = userfile.ParseDuration(text)
	}
	if err != nil {
		d.invalid = strings.Trim(string(value), `"`)
	}
	return nil
}

// MarshalJSON encodes the duration as a string. It fails if the decoded value was invalid.
func (d Duration) MarshalJSON() ([]byte, error) {
	if d.invalid != "" {
		return nil, errors.New(d.invalid + " is not a duration")
	}
	return json.Marshal(d.String())
}
