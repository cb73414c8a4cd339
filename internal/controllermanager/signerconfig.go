// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllermanager

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/casecrets"
	"github.com/pinnace-io/pinnace/internal/userfile"
	apissigners "github.com/pinnace-io/pinnace/pkg/apis/signers"
	"github.com/pinnace-io/pinnace/pkg/controllers/certificaterequests"
	"github.com/pinnace-io/pinnace/pkg/follow"
	"github.com/pinnace-io/pinnace/pkg/pki/signing"
)

// expiryCheckPeriod is the interval between checks for expiring CAs.
const expiryCheckPeriod = 12 * time.Hour

// secretPollPeriod is the interval between reads of the Secrets of generated CAs.
const secretPollPeriod = 10 * time.Second

// signerLoader loads the --signers-config file and the CA files that it names, and reloads them when they change.
type signerLoader struct {
	// file is empty for the built-in configuration.
	file    string
	options signing.Options
	// validateMode rejects what the server's mode does not support.
	validateMode func(*apissigners.Configuration) field.ErrorList
	// secrets is options.Store. It is nil in standalone mode, and guarded by mu.
	secrets     *casecrets.Store
	subscribers []chan struct{}

	current atomic.Pointer[signing.Signers]
	// mu serializes load and guards files, the contents from which current was built.
	mu    sync.Mutex
	files map[string][]byte
}

// subscribe returns a channel that is signaled after each reload. Call it before Run.
func (s *signerLoader) subscribe() <-chan struct{} {
	subscriber := make(chan struct{}, 1)
	s.subscribers = append(s.subscribers, subscriber)
	return subscriber
}

// invalidConfigError is an error in the configuration file itself. Retrying is pointless until that file changes.
type invalidConfigError struct{ error }

// load reads all files and replaces the current signers. On error the previous signers stay in effect.
func (s *signerLoader) load(ctx context.Context) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	config, files := apissigners.Default(), map[string][]byte{}
	if s.file != "" {
		content, err := userfile.Read(s.file)
		if err != nil {
			return err
		}
		var warnings userfile.Warnings
		if config, warnings, err = apissigners.ReadWithWarnings(content); err != nil {
			return invalidConfigError{err}
		}
		if errs := s.validateMode(config); len(errs) > 0 {
			return invalidConfigError{errs.ToAggregate()}
		}
		warnings.Log(ctx, s.file)
		files[s.file] = content
	}
	var generated []string
	// Read the CA files before signing.New does, so that a change in between triggers a reload.
	for _, authority := range config.Authorities {
		if authority.CertificateFile == "" {
			generated = append(generated, authority.Name)
		}
		for _, path := range []string{authority.CertificateFile, authority.KeyFile} {
			// signing.New reports unreadable files, with the field path.
			if content, err := userfile.Read(path); err == nil {
				files[path] = content
			}
		}
	}
	signers, err := signing.New(ctx, config, s.options)
	if err != nil {
		if len(signing.Validate(config)) > 0 {
			return invalidConfigError{err}
		}
		return err
	}
	if s.secrets != nil {
		s.secrets.Commit(ctx, generated)
	}
	s.current.Store(signers)
	certificaterequests.Shown().Expect(signers)
	s.files = files
	for _, subscriber := range s.subscribers {
		select {
		case subscriber <- struct{}{}:
		default: // already signaled
		}
	}
	return nil
}

// Run reloads changed files and reports expiring CAs until ctx is done.
func (s *signerLoader) Run(ctx context.Context) {
	var wg sync.WaitGroup
	wg.Go(func() {
		for ctx.Err() == nil {
			s.watchFiles(ctx)
		}
	})
	if s.secrets != nil {
		wg.Go(func() { s.pollSecrets(ctx) })
	}
	defer wg.Wait()
	ticker := time.NewTicker(expiryCheckPeriod)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
			s.current.Load().TellExpiry(ctx)
		}
	}
}

// pollSecrets keeps all replicas on the CAs in the Secrets, for example after a restore, until ctx is done.
func (s *signerLoader) pollSecrets(ctx context.Context) {
	var stale bool
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		s.mu.Lock()
		changed, err := s.secrets.Sync(ctx)
		s.mu.Unlock()
		if changed || stale {
			err = s.load(ctx)
			stale = err != nil
			certificaterequests.Shown().Reloaded(err)
		}
		if err != nil && ctx.Err() == nil {
			klog.FromContext(ctx).Error(err, "Failed to reload CA Secrets; keeping the previous CAs")
		}
	}, secretPollPeriod)
}

// watchFiles watches the loaded files. It returns when the set of files changes or ctx is done.
func (s *signerLoader) watchFiles(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	watched := s.loaded()
	var wg sync.WaitGroup
	for path, content := range watched {
		file := &follow.File{Path: path, Seen: content, Use: func(ctx context.Context, _ []byte) error {
			err := s.load(ctx)
			certificaterequests.Shown().Reloaded(err)
			var invalid invalidConfigError
			if path == s.file && errors.As(err, &invalid) {
				return err
			}
			if err != nil {
				// A related file, such as the key for a new certificate, may not have been written yet.
				return fmt.Errorf("%w: %w", follow.ErrLater, err)
			}
			if !maps.EqualFunc(watched, s.loaded(), func(_, _ []byte) bool { return true }) {
				cancel()
			}
			return nil
		}}
		wg.Go(func() { file.Run(ctx) })
	}
	<-ctx.Done()
	wg.Wait()
}

func (s *signerLoader) loaded() map[string][]byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.files
}
