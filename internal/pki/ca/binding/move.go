// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package binding

import (
	"encoding/json"
	"time"
)

// RefusedRecord is the value of etcdkeys.Binding in an empty database that a server has refused.
const RefusedRecord = "{}"

// Names reports whether a value of etcdkeys.Binding is from the claimed database, or from a copy of it.
func (c Claim) Names(stored []byte) bool {
	var r record
	return json.Unmarshal(stored, &r) == nil && r.ID != "" && r.ID == c.Database
}

// Move takes the value of etcdkeys.Binding, and returns the claim and the value for a copy that is to replace that database. Once
// the keys have the new claim, they refuse the original. ok is false unless a server has last used c with that database.
func (c Claim) Move(stored []byte, now time.Time) (next Claim, value []byte, ok bool) {
	var r record
	if json.Unmarshal(stored, &r) != nil || r.ID == "" || !r.claim().Equal(c) {
		return Claim{}, nil, false
	}
	r.LastRestore = max(now.UnixMicro(), r.LastRestore+1) // the time also tells two copies apart
	value, err := json.Marshal(r)
	return r.claim(), value, err == nil
}
