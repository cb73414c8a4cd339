// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package core

import (
	"maps"

	corev1 "k8s.io/api/core/v1"
)

// NormalizeSecret merges the write-only stringData into data, where it takes precedence. It never fails.
func NormalizeSecret(secret *corev1.Secret) error {
	if len(secret.StringData) > 0 {
		// Copy the data map, because a patched object may share it with the watch cache.
		data := make(map[string][]byte, len(secret.Data)+len(secret.StringData))
		maps.Copy(data, secret.Data)
		for key, value := range secret.StringData {
			data[key] = []byte(value)
		}
		secret.Data = data
	}
	secret.StringData = nil
	return nil
}
