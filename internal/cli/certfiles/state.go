// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certfiles

import (
	"bytes"
	"context"
	"crypto/x509"
	"encoding/json"
	"slices"
	"time"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

// State holds information about a certificate that later runs of the command cannot get from the server. A field has its zero
// value if the information is not known.
type State struct {
	SignerName string `json:"signerName,omitempty"`
	// Request is a hash of the request that the certificate was issued for.
	Request        string    `json:"request,omitempty"`
	RevocationTime time.Time `json:"revocationTime,omitzero"`
	// Duration is the lifetime that was requested, which the signer may have changed. Zero is the signer's default.
	Duration *time.Duration `json:"duration,omitempty"`
	// NextKeyIsFresh is true once any NAME.key.new from before the certificate's revocation has been removed. If that file exists
	// now, it was created after the revocation.
	NextKeyIsFresh bool `json:"nextKeyIsFresh,omitempty"`
}

// Pending identifies a CSR whose certificate is not installed yet.
type Pending struct {
	// Order identifies the request across runs of the command. Its value is a CSR name derived from a hash of the CSR's content.
	Order string `json:"order"`
	Name  string `json:"name"`
	UID   string `json:"uid"`
}

// Server is the server at which a certificate renews itself.
type Server struct {
	URL string `json:"url"`
	// Name is the name to verify in the serving certificate, if it differs from the URL's host.
	Name string `json:"name,omitempty"`
	// Roots holds the server's root certificates in PEM form. If it is empty, the system's roots are used.
	Roots string `json:"roots,omitempty"`
}

// stateFile is the content of .NAME.state.
type stateFile struct {
	State
	// Certificate is the hash of the certificate that State describes. State is ignored if the certificate file has been replaced.
	Certificate string `json:"certificate,omitempty"`
	// Roots holds the hash of each root certificate that came from a trust bundle, as opposed to being added by the user.
	Roots   []string `json:"roots,omitempty"`
	Pending Pending  `json:"pending,omitzero"`
	Extras  Extras   `json:"extras,omitzero"`
	// Server is not part of State, because it must survive an interruption between writing the certificate and its state.
	Server Server `json:"server,omitzero"`
	Sync   Sync   `json:"sync,omitzero"`
}

func (f stateFile) stateOf(certificate *x509.Certificate) State {
	if f.Certificate != certs.Hash(certificate.Raw) {
		return State{}
	}
	return f.State
}

func (s Set) readState() (file stateFile, content []byte) {
	content, err := userfile.ReadCredential(s.hidden(".state"))
	if err != nil || json.Unmarshal(content, &file) != nil {
		return stateFile{}, nil
	}
	return file, content
}

func (s Set) updateState(ctx context.Context, change func(*stateFile)) error {
	return s.withLock(ctx, func() error {
		file, before := s.readState()
		change(&file)
		after, err := json.Marshal(file)
		if err != nil || bytes.Equal(before, after) {
			return err
		}
		return writeLike(s.hidden(".state"), after, s.Certificate(), certificateMode)
	})
}

// State returns the saved state of a certificate, or the zero value if there is none.
func (s Set) State(certificate *x509.Certificate) State {
	file, _ := s.readState()
	return file.stateOf(certificate)
}

// UpdateState calls the given function to modify the saved state of a certificate. State that was saved for a different
// certificate is discarded.
func (s Set) UpdateState(ctx context.Context, certificate *x509.Certificate, change func(*State)) error {
	return s.updateState(ctx, func(file *stateFile) {
		file.State, file.Certificate = file.stateOf(certificate), certs.Hash(certificate.Raw)
		change(&file.State)
	})
}

// Pending returns the CSR that was most recently saved with SetPending.
func (s Set) Pending() Pending {
	file, _ := s.readState()
	return file.Pending
}

// SetPending saves a CSR for a later run. The zero value clears it.
func (s Set) SetPending(ctx context.Context, pending Pending) error {
	return s.updateState(ctx, func(file *stateFile) { file.Pending = pending })
}

// MarkManaged records that the given roots came from a trust bundle. Such a root is removed from the file once it leaves the
// bundle.
func (s Set) MarkManaged(ctx context.Context, roots []*x509.Certificate) error {
	return s.updateState(ctx, func(file *stateFile) {
		for _, root := range roots {
			if hash := certs.Hash(root.Raw); !slices.Contains(file.Roots, hash) {
				file.Roots = append(file.Roots, hash)
			}
		}
	})
}

// IsManaged reports whether a root was passed to MarkManaged.
func (s Set) IsManaged(root *x509.Certificate) bool {
	file, _ := s.readState()
	return slices.Contains(file.Roots, certs.Hash(root.Raw))
}
