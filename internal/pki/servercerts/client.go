// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servercerts

import (
	"fmt"
	"path/filepath"

	"k8s.io/utils/clock"
)

// LoadCA reads the CA that Ensure created in dir, with the same checks: the directory and files must belong to the
// current user, and the CA must be valid now. It removes other users' access to the directory and the key.
func LoadCA(dir string) (KeyPair, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return KeyPair{}, fmt.Errorf("directory %s: %w", dir, err)
	}
	if err := restrictDir(dir); err != nil {
		return KeyPair{}, err
	}
	// No lock is needed. A CA rotation adds the new certificate to ca.crt before it replaces ca.key, so ca.crt always contains a
	// certificate for the key.
	found, err := (&store{dir: dir, env: realEnv(clock.RealClock{})}).loadCA()
	if err != nil {
		return KeyPair{}, err
	}
	if found.Certificate == nil {
		return KeyPair{}, fmt.Errorf("%s is missing", found.certFile)
	}
	return found.KeyPair, nil
}
