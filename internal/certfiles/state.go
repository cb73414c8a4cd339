// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certfiles

import (
	"crypto/x509"
	"encoding/json"
	"os"
	"time"

	"github.com/pinnace-io/pinnace/internal/certid"
	"github.com/pinnace-io/pinnace/internal/datadir"
)

// State holds facts about a certificate that the server no longer tells a requester once its root is retired.
type State struct {
	// SignerName is empty if it is unknown.
	SignerName string `json:"signerName,omitempty"`
	// RevocationTime is zero unless the certificate was seen to be revoked.
	RevocationTime time.Time `json:"revocationTime,omitzero"`
}

type stateFile struct {
	State
	// Certificate is a hash, which keeps the state from applying to a certificate that was copied over its own.
	Certificate string `json:"certificate"`
}

func (s Set) statePath() string { return s.hidden(".state") }

// HasState reports whether a command has maintained these files before.
func (s Set) HasState() bool { return datadir.Exists(s.statePath()) }

// State returns what was saved for a certificate. It is empty if that is missing or unreadable.
func (s Set) State(certificate *x509.Certificate) State {
	var file stateFile
	content, err := os.ReadFile(s.statePath())
	if err != nil || json.Unmarshal(content, &file) != nil || file.Certificate != certid.Hash(certificate.Raw) {
		return State{}
	}
	return file.State
}

// SaveState replaces the saved state.
func (s Set) SaveState(certificate *x509.Certificate, state State) error {
	content, err := json.Marshal(stateFile{State: state, Certificate: certid.Hash(certificate.Raw)})
	if err != nil {
		return err
	}
	return replace(s.statePath(), append(content, '\n'))
}
