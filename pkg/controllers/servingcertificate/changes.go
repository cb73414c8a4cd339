// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servingcertificate

import (
	"cmp"

	"github.com/pinnace-io/pinnace/pkg/pki/rotation"
)

// describeChanges returns a log message for each change. The messages are separate from the rotation.Change strings, which are
// part of the public API and cannot be reworded.
func describeChanges(changes []rotation.Change) []string {
	texts := map[rotation.Change]string{
		rotation.CAMade:          "generated a CA",
		rotation.NextCAMade:      "generated the next CA",
		rotation.NextCATrusted:   "every caBundle contains the next CA",
		rotation.NextCAUntrusted: "a caBundle no longer contains the next CA",
		rotation.NextCASigns:     "switched signing to the next CA",
		rotation.ServingMade:     "issued a serving certificate",
		rotation.Restored:        "restored the Secret from memory",
	}
	var described []string
	for _, change := range changes {
		described = append(described, cmp.Or(texts[change], string(change)))
	}
	return described
}
