// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package keyring

import (
	"crypto"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

// StateName is the name of the file or Secret key that stores a Ring. It is stored next to the Active certificate and private
// key.
const StateName = "rotation.json"

const formatVersion = 1

type storedRing struct {
	FormatVersion int `json:"formatVersion"`
	Ring
	StoredKeys    []storedKey    `json:"keys"`
	StoredRequest *storedRequest `json:"request,omitempty"`
}

type storedRequest struct {
	PrivateKeyPEM string `json:"privateKey"`
	CSR           []byte `json:"csr"`
}

type storedKey struct {
	Key
	CertificatePEM string `json:"certificate"`
	PrivateKeyPEM  string `json:"privateKey,omitempty"`
}

// Marshal encodes the whole ring.
func (r Ring) Marshal() ([]byte, error) { return r.marshal(true) }

// MarshalState encodes the ring without the Active private key. Use Resolve to decode the result.
func (r Ring) MarshalState() ([]byte, error) { return r.marshal(false) }

func (r Ring) marshal(withActiveKey bool) ([]byte, error) {
	stored := storedRing{FormatVersion: formatVersion, Ring: r}
	for _, key := range r.Keys {
		entry := storedKey{Key: key, CertificatePEM: string(userfile.EncodeCertificates(key.Chain...))}
		if withActiveKey || key.Phase != Active {
			private, err := key.PrivateKeyPEM()
			if err != nil {
				return nil, err
			}
			entry.PrivateKeyPEM = string(private)
		}
		stored.StoredKeys = append(stored.StoredKeys, entry)
	}
	if r.Request != nil {
		private, err := certs.EncodeKey(r.Request.Signer, certs.PKCS8)
		if err != nil {
			return nil, err
		}
		stored.StoredRequest = &storedRequest{PrivateKeyPEM: string(private), CSR: r.Request.CSR}
	}
	return json.MarshalIndent(stored, "", "  ")
}

// Unmarshal decodes the output of Marshal or MarshalState. In the latter case, the Active key has no Signer.
func Unmarshal(content []byte) (Ring, error) {
	var stored storedRing
	if err := json.Unmarshal(content, &stored); err != nil {
		return Ring{}, err
	}
	if stored.FormatVersion != formatVersion {
		return Ring{}, fmt.Errorf("unsupported formatVersion %d", stored.FormatVersion)
	}
	ring, phases := stored.Ring, map[Phase]int{}
	for i, entry := range stored.StoredKeys {
		key, err := entry.parse()
		if err != nil {
			return Ring{}, fmt.Errorf("keys[%d]: %w", i, err)
		}
		ring.Keys = append(ring.Keys, key)
		phases[key.Phase]++
	}
	if request := stored.StoredRequest; request != nil {
		signer, _, err := userfile.PrivateKey([]byte(request.PrivateKeyPEM))
		if err != nil {
			return Ring{}, fmt.Errorf("request.privateKey: %w", err)
		}
		ring.Request = &Request{Signer: signer, CSR: request.CSR}
	}
	pending := phases[Pending]
	if phases[Active] != 1 || pending > 1 || 1+pending+phases[Retiring] != len(ring.Keys) {
		return Ring{}, errors.New("there must be one Active key, at most one Pending key, and otherwise only Retiring keys")
	}
	return ring, nil
}

func (s storedKey) parse() (_ Key, err error) {
	key := s.Key
	if key.Chain, _, err = userfile.Certificates([]byte(s.CertificatePEM)); err != nil {
		return Key{}, fmt.Errorf("certificate: %w", err)
	}
	if s.PrivateKeyPEM == "" && key.Phase == Active {
		return key, nil
	}
	if key.Signer, _, err = userfile.PrivateKey([]byte(s.PrivateKeyPEM)); err != nil {
		return Key{}, fmt.Errorf("privateKey: %w", err)
	}
	_, _, err = userfile.OrderChain(key.Chain[:1], key.Signer)
	return key, err
}

// Resolve builds a Ring from a CA's certificate chain, its private key, and the output of MarshalState, which may be nil. If the
// state was saved for a different key, a user has replaced the CA. In that case, the previous keys are no longer trusted.
func Resolve(state []byte, chain []*x509.Certificate, signer crypto.Signer) (Ring, error) {
	fresh, err := New(chain, signer)
	if err != nil || state == nil {
		return fresh, err
	}
	ring, err := Unmarshal(state)
	if err != nil {
		return Ring{}, fmt.Errorf("%s is invalid: %w", StateName, err)
	}
	for i, key := range ring.Keys {
		if key.Phase == Active && key.ID() == certs.KeyID(chain[0]) {
			ring.Keys[i].Chain, ring.Keys[i].Signer = chain, signer
			return ring, nil
		}
	}
	fresh.Revision, fresh.Former, fresh.Replacement = ring.Revision+1, ring.Former, ring.Replacement
	fresh.Overwritten = ring.Active().ID()
	for _, key := range ring.Keys {
		fresh.Former = append(fresh.Former, key.ID())
	}
	return fresh, nil
}
