// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servingcert

import (
	"cmp"
)

// describeChanges returns a log message for each change. The messages are separate from the rotation.Change strings, which are
// part of the public API and cannot be reworded.
func describeChanges(changes []Change) []string {
	texts := map[Change]string{
		CAMade:          "generated a CA",
		NextCAMade:      "generated the next CA",
		NextCATrusted:   "every caBundle contains the next CA",
		NextCAUntrusted: "a caBundle no longer contains the next CA",
		NextCASigns:     "switched signing to the next CA",
		ServingMade:     "issued a serving certificate",
		Restored:        "restored the Secret from memory",
	}
	var described []string
	for _, change := range changes {
		described = append(described, cmp.Or(texts[change], string(change)))
	}
	return described
}
