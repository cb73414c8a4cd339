// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servercerts

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"k8s.io/client-go/util/keyutil"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

const (
	dirMode  = 0o700
	keyMode  = 0o600
	certMode = 0o644

	// tempPrefix is the name prefix of the temporary files that atomicfile.Write creates.
	tempPrefix = ".tmp-"

	// lockTimeout is how long to wait for the directory lock. Another process normally holds it for only milliseconds.
	lockTimeout = 10 * time.Second
)

type store struct {
	dir  string
	env  env
	lock *os.File
	// exposedKeys lists the private key files that other users could access.
	exposedKeys []string
}

// openStore creates and locks the directory, waiting if another process holds the lock. Call store.close to unlock it.
func openStore(ctx context.Context, dir string, env env) (*store, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, fmt.Errorf("directory %s: %w", dir, err)
	}
	if err := os.MkdirAll(dir, dirMode); err != nil {
		return nil, fmt.Errorf("directory %s cannot be created: %w", dir, cause(err))
	}
	if err := restrictDir(dir); err != nil {
		return nil, err
	}
	lock, err := os.OpenFile(filepath.Join(dir, datadir.LockName), os.O_RDWR|os.O_CREATE, keyMode)
	if err != nil {
		return nil, fmt.Errorf("directory %s cannot be written: %s: %w", dir, datadir.LockName, cause(err))
	}
	if err := flock(ctx, lock, env.lockTimeout); err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	s := &store{dir: dir, env: env, lock: lock}
	return s, s.removeTempFiles()
}

func flock(ctx context.Context, file *os.File, timeout time.Duration) error {
	err := datadir.Flock(ctx, file, timeout, func() {
		klog.FromContext(ctx).Error(nil, "Waiting for another process to unlock the certificate directory", "file", file.Name())
	})
	if errors.Is(err, datadir.ErrLocked) {
		return fmt.Errorf("%s is still locked by another process after %s: stop that process, or use another directory", file.Name(), timeout)
	}
	return err
}

// restrictDir checks that the current user owns dir, and restricts it to mode 0700.
func restrictDir(dir string) error {
	link, err := os.Lstat(dir)
	if err != nil {
		return fmt.Errorf("directory %s cannot be read: %w", dir, cause(err))
	}
	// Reject a symlink that another user owns, because that user can point it at any directory. Links owned by root are allowed,
	// since root has full access anyway.
	if stat, ok := link.Sys().(*syscall.Stat_t); ok && link.Mode()&fs.ModeSymlink != 0 && stat.Uid != 0 {
		if err := checkOwner("the link "+dir, link); err != nil {
			return err
		}
	}
	info, err := os.Stat(dir)
	if err != nil {
		return fmt.Errorf("directory %s cannot be read: %w", dir, cause(err))
	}
	if err := checkOwner("directory "+dir, info); err != nil {
		return err
	}
	if mode := info.Mode().Perm(); mode&^dirMode != 0 {
		if err := os.Chmod(dir, dirMode); err != nil {
			return fmt.Errorf("directory %s is accessible to other users (mode %04o) and its permissions cannot be restricted: %w", dir, mode, cause(err))
		}
	}
	return nil
}

// checkOwner returns an error if a file belongs to another user. That user could have installed their own CA, and could then
// issue any certificate.
func checkOwner(what string, info fs.FileInfo) error {
	if stat, ok := info.Sys().(*syscall.Stat_t); ok && int(stat.Uid) != os.Geteuid() {
		return fmt.Errorf("%s belongs to user %d, but this process runs as user %d: run it as that user, or change the owner",
			what, stat.Uid, os.Geteuid())
	}
	return nil
}

// checkFileOwner returns an error if path belongs to another user, or is not a regular file: another user might control a
// symlink's target. A missing file is not an error.
func checkFileOwner(path string) error {
	info, err := os.Lstat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return fmt.Errorf("%s cannot be read: %w", path, cause(err))
	case !info.Mode().IsRegular():
		return fmt.Errorf("%s is not a regular file: replace it with the file itself", path)
	}
	return checkOwner(path, info)
}

func (s *store) removeTempFiles() error {
	if err := removeTempFiles(s.dir, tempPrefix); err != nil {
		return errors.Join(fmt.Errorf("directory %s cannot be read: %w", s.dir, cause(err)), s.close())
	}
	return nil
}

func removeTempFiles(dir, prefix string) error {
	entries, err := os.ReadDir(dir)
	for _, entry := range entries {
		if strings.HasPrefix(entry.Name(), prefix) {
			_ = os.Remove(filepath.Join(dir, entry.Name())) // best effort
		}
	}
	return err
}

func (s *store) close() error { return s.lock.Close() }

func (s *store) logExposedKeys(ctx context.Context) {
	if len(s.exposedKeys) > 0 {
		klog.FromContext(ctx).Error(nil, "Restricted private keys that other users could access; if they may have leaked, remove them and their certificates to regenerate them",
			"files", s.exposedKeys)
	}
}

// load reads a certificate and its key. The result always has both file paths; the fields for a missing file are nil. It is an
// error if the certificate has no key or does not match the key.
func (s *store) load(name string) (pair, error) {
	found := pair{certFile: filepath.Join(s.dir, name+".crt"), keyFile: filepath.Join(s.dir, name+".key")}
	var err error
	if found.KeyPEM, err = readFile(found.keyFile); err != nil {
		return pair{}, err
	}
	if found.CertPEM, err = readFile(found.certFile); err != nil {
		return pair{}, err
	}
	remedy := fmt.Sprintf("restore the file, or remove %s.crt and %s.key to regenerate them", name, name)
	if found.KeyPEM != nil {
		if found.Key, err = DecodeKey(found.KeyPEM); err != nil {
			return pair{}, fmt.Errorf("%s is invalid: %w: %s", found.keyFile, err, remedy)
		}
		if _, unreadable := keyutil.ParsePrivateKeyPEM(found.KeyPEM); unreadable != nil {
			if found.KeyPEM, err = certs.EncodeKey(found.Key, keyFormat); err != nil {
				return pair{}, fmt.Errorf("%s: %w", found.keyFile, err)
			}
		}
		if err := s.restrictKey(found.keyFile); err != nil {
			return pair{}, err
		}
	}
	if found.CertPEM == nil {
		return found, nil
	}
	certificates, err := decodeCertificates(found.CertPEM)
	if err != nil {
		return pair{}, fmt.Errorf("%s is invalid: %w: %s", found.certFile, err, remedy)
	}
	if found.Key == nil {
		return pair{}, fmt.Errorf("%s is missing, but %s exists: %s", found.keyFile, found.certFile, remedy)
	}
	chain, others, err := userfile.OrderChain(certificates, found.Key)
	if err == nil && name == "ca" && len(others) > 0 {
		if others, err = s.withoutRotationRoots(chain[0], others); err != nil {
			return pair{}, err
		}
	}
	switch {
	case err != nil:
		return pair{}, fmt.Errorf("%s and %s do not match: %s", found.certFile, found.keyFile, remedy)
	case len(certificates) > 1 && name != "ca": // renewal would discard the additional certificates
		return pair{}, fmt.Errorf("%s is invalid: it has more than one certificate: %s", found.certFile, remedy)
	case len(others) > 0:
		return pair{}, fmt.Errorf("%s: certificate %q is not part of the chain of %q: remove it from the file", found.certFile, others[0].Subject, chain[0].Subject)
	case len(chain) > 1:
		found.Issuers = chain[1:]
	}
	found.Certificate, found.CertPEM = chain[0], userfile.EncodeCertificates(chain[0])
	return found, nil
}

// restrictKey restricts a private key file to mode 0600. If the mode was more permissive, it adds the file to s.exposedKeys.
func (s *store) restrictKey(path string) error {
	info, err := os.Stat(path)
	if err == nil && info.Mode().Perm()&^keyMode != 0 {
		s.exposedKeys = append(s.exposedKeys, path)
		err = os.Chmod(path, keyMode)
	}
	if err != nil {
		return fmt.Errorf("restricting the permissions of %s: %w", path, cause(err))
	}
	return nil
}

// readFile returns nil for a missing file, and an empty non-nil slice for an empty file.
func readFile(path string) ([]byte, error) {
	content, err := userfile.Read(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("%s cannot be read: %w", path, cause(err))
	}
	return content, nil
}

// cause strips the operation and paths from err, because the caller's message already has them.
func cause(err error) error {
	var pathErr *fs.PathError
	var linkErr *os.LinkError
	switch {
	case errors.As(err, &pathErr):
		return pathErr.Err
	case errors.As(err, &linkErr):
		return linkErr.Err
	}
	return err
}
