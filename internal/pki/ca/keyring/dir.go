// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package keyring

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/atomicfile"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

const (
	certificateName = "ca.crt"
	keyName         = "ca.key"
	lockTimeout     = 10 * time.Second
)

// ErrUnusableFiles follows the name of a Dir for which Load has found no ring.
var ErrUnusableFiles = errors.New("has no usable " + certificateName + " and " + keyName)

// Dir is the directory of a CA. It contains three files: ca.key (the Active private key), ca.crt (the root certificates of all
// keys) and rotation.json (the rest of the Ring).
//
// Save also uses rotation.json as a journal: it first writes the whole Ring there, including the Active private key. If that key
// is still in rotation.json, Save has not finished, and the other two files may be outdated.
type Dir string

func (d Dir) path(name string) string { return filepath.Join(string(d), name) }

// HasKey reports whether ca.key exists.
func (d Dir) HasKey() bool { return datadir.Exists(d.path(keyName)) }

// Load returns the ring, after completing any interrupted Save. The boolean result is false if ca.crt or ca.key is missing or
// unusable. In that case, internal/pki/servercerts generates the files or reports the problem.
func (d Dir) Load(ctx context.Context) (ring Ring, found bool, err error) {
	if datadir.Exists(d.path(StateName)) {
		if err := d.withLock(ctx, d.recover); err != nil {
			return Ring{}, false, err
		}
	}
	certificates, certificateErr := readPEM(d.path(certificateName), userfile.Certificates)
	signer, keyErr := readPEM(d.path(keyName), userfile.PrivateKey)
	if certificateErr != nil || keyErr != nil {
		return Ring{}, false, nil
	}
	chain, _, err := userfile.OrderChain(certificates, signer)
	if err != nil {
		return Ring{}, false, nil
	}
	state, _, err := d.readState()
	if err == nil {
		ring, err = Resolve(state, chain, signer)
	}
	return ring, err == nil, err
}

func readPEM[T any](path string, parse func([]byte) (T, userfile.Warnings, error)) (parsed T, err error) {
	content, err := userfile.Read(path)
	if err == nil {
		parsed, _, err = parse(content)
	}
	return parsed, err
}

// readState returns the content of rotation.json and the decoded Ring. The content is nil if the file does not exist.
func (d Dir) readState() ([]byte, Ring, error) {
	state, err := os.ReadFile(d.path(StateName))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, Ring{}, nil
	}
	if err != nil {
		return nil, Ring{}, err
	}
	ring, err := Unmarshal(state)
	if err != nil {
		return nil, Ring{}, fmt.Errorf("%s is invalid: %w: restore it, or remove it to trust only the key in %s", d.path(StateName), err, keyName)
	}
	return state, ring, nil
}

func (d Dir) recover() error {
	state, ring, err := d.readState()
	switch {
	case err != nil || state == nil:
		return err
	case ring.Active().Signer != nil:
		return d.install(ring)
	case datadir.Exists(d.path(certificateName)) || (len(ring.Keys) == 1 && len(ring.Former) == 0):
		return nil
	}
	// Restore the missing ca.crt from the ring. Otherwise internal/pki/servercerts would issue a new certificate with the subject that the CA had
	// before its first rotation.
	signer, err := readPEM(d.path(keyName), userfile.PrivateKey)
	if err == nil {
		_, _, err = userfile.OrderChain(ring.Active().Chain, signer)
	}
	if err != nil {
		return nil // ca.key is unusable or has changed, so assume that the user is replacing the CA
	}
	return d.writeCertificates(ring)
}

// SetAsideIfKeyless renames the files of a CA that has lost ca.key, so that a new CA can take its place. It returns their new paths.
func (d Dir) SetAsideIfKeyless(ctx context.Context, now time.Time) (kept []string, _ error) {
	if d.HasKey() {
		return nil, nil
	}
	// An interrupted Save still has the key. A damaged rotation.json has none, and is set aside too.
	if _, ring, err := d.readState(); err == nil && len(ring.Keys) > 0 && ring.Active().Signer != nil {
		return nil, d.withLock(ctx, d.recover)
	}
	for _, name := range []string{StateName, certificateName} {
		path := d.path(name) + ".lost-" + now.UTC().Format("20060102T150405.000Z")
		if err := os.Rename(d.path(name), path); err == nil {
			kept = append(kept, path)
		} else if !errors.Is(err, fs.ErrNotExist) {
			return kept, err
		}
	}
	return kept, nil
}

// OtherKeys returns the Pending and Retiring keys. It returns nil unless the given certificate belongs to the stored Active key.
func (d Dir) OtherKeys(active *x509.Certificate) ([]Key, error) {
	state, ring, err := d.readState()
	if err != nil || state == nil || ring.Active().ID() != certs.KeyID(active) {
		return nil, err
	}
	return slices.DeleteFunc(ring.Keys, func(key Key) bool { return key.Phase == Active }), nil
}

// Save stores a ring. The change is committed by writing rotation.json; after a crash, Load completes the other writes.
func (d Dir) Save(ctx context.Context, ring Ring) error {
	if err := os.MkdirAll(string(d), datadir.DirMode); err != nil {
		return err
	}
	journal, err := ring.Marshal()
	if err != nil {
		return err
	}
	return d.withLock(ctx, func() error {
		if err := atomicfile.Write(d.path(StateName), journal, datadir.FileMode); err != nil {
			return err
		}
		return d.install(ring)
	})
}

// SaveState writes only rotation.json. The ring's Active key must already be in ca.crt and ca.key.
func (d Dir) SaveState(ring Ring) error {
	state, err := ring.MarshalState()
	if err != nil {
		return err
	}
	return atomicfile.Write(d.path(StateName), state, datadir.FileMode)
}

func (d Dir) install(ring Ring) error {
	private, err := ring.Active().PrivateKeyPEM()
	if err != nil {
		return err
	}
	if err := d.writeCertificates(ring); err != nil {
		return err
	}
	if err := atomicfile.Write(d.path(keyName), private, datadir.FileMode); err != nil {
		return err
	}
	return d.SaveState(ring)
}

// writeCertificates puts the Active certificate first in ca.crt, because some programs read only the first certificate.
func (d Dir) writeCertificates(ring Ring) error {
	certificates := slices.Clone(ring.Active().Chain)
	for _, key := range ring.Keys {
		if !slices.ContainsFunc(certificates, key.Root().Equal) {
			certificates = append(certificates, key.Root())
		}
	}
	return atomicfile.Write(d.path(certificateName), userfile.EncodeCertificates(certificates...), 0o644)
}

// withLock calls the given function while holding the directory's lock. internal/pki/servercerts and backups take the same lock.
func (d Dir) withLock(ctx context.Context, run func() error) error {
	lock, err := os.OpenFile(d.path(datadir.LockName), os.O_RDWR|os.O_CREATE, datadir.FileMode)
	if err != nil {
		return err
	}
	defer lock.Close()
	if err := datadir.Flock(ctx, lock, lockTimeout, nil); err != nil {
		return fmt.Errorf("locking %s: %w", lock.Name(), err)
	}
	return run()
}
