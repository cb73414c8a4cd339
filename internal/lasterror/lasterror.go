// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package lasterror lets a retry loop log an error once, instead of at every attempt.
package lasterror

// Tracker remembers the last result of an operation. Its zero value has seen no error. It is not safe for concurrent use.
type Tracker struct {
	failed bool
	// Errors are compared by their text, because each attempt creates a new one.
	text string
}

// Changed records a result, which can be nil, and reports whether it differs from the previous one.
func (t *Tracker) Changed(err error) bool {
	previous := *t
	*t = Tracker{}
	if err != nil {
		*t = Tracker{failed: true, text: err.Error()}
	}
	return *t != previous
}
