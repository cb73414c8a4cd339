// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package table

import (
	"k8s.io/apimachinery/pkg/util/json"
)

// JSON returns the cell for a list or a map as a CustomResourceDefinition shows it: JSON with sorted keys. It returns nil if the
// value is nil or cannot be encoded.
func JSON(value any) any {
	var decoded any
	if text, err := json.Marshal(value); err != nil || json.Unmarshal(text, &decoded) != nil || decoded == nil {
		return nil
	}
	if text, ok := decoded.(string); ok { // a []byte, or a type with its own encoding
		return text
	}
	sorted, err := json.Marshal(decoded)
	if err != nil {
		return nil
	}
	return string(sorted)
}
