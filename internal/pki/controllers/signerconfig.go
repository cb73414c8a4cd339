// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/ca/binding"
	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/csr"
	"github.com/pinnace-io/pinnace/internal/pki/keyprogram"
	apissigners "github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
)

const (
	expiryCheckPeriod = 12 * time.Hour
	fileRetryPeriod   = 15 * time.Second
	// signersSettleTime lets a slow writer finish, because most beginnings of a signers file are valid.
	signersSettleTime = 5 * time.Second
	// maxOpenAttempts allows for a change that is stored and read back, and for other replicas that do the same.
	maxOpenAttempts = 6
)

// signerLoader loads the --signers-config file and the CA files that it names, and reloads them when they change.
type signerLoader struct {
	// file is the path of the --signers-config file, or empty if the built-in configuration is used.
	file    string
	options signing.Options
	// builtIn applies if there is no file.
	builtIn *apissigners.Configuration
	// validateMode rejects settings that the server's mode does not support.
	validateMode func(*apissigners.Configuration) field.ErrorList
	// store keeps the generated CAs, and is checked for changes every pollPeriod. It is guarded by mu.
	store      CAStore
	pollPeriod time.Duration
	// binding ties the CAs to the database, and is guarded by mu. keysUsed reports whether a server has run with the named CAs.
	binding  *binding.Binding
	keysUsed func(ctx context.Context, authorities []string) (bool, error)
	// suspends is true if a loss suspends the affected CAs, instead of being an error.
	suspends bool
	// catalog is updated with the CAs after each load.
	catalog     *cacontroller.Catalog
	subscribers []chan struct{}
	programs    *keyprogram.Programs
	// tryListeners is AuthoritiesConfig.TryListeners.
	tryListeners func(*signing.Signers, string) error

	current atomic.Pointer[signing.Signers]
	// mu serializes reloads and guards the fields below.
	mu sync.Mutex
	// config and files are the inputs from which the active signers were built. stale is true if the CAs must be reloaded.
	config *apissigners.Configuration
	files  map[string][]byte
	stale  bool
	// withdrawn is what a later file that could not be loaded may no longer grant. pauseReason tells requesters why.
	withdrawn   apissigners.Withdrawal
	pauseReason string
	// granted is current before that withdrawal.
	granted *signing.Signers
	// fileCAs holds what the files of each CA contained, and rejectedFiles why some of them are not in use.
	fileCAs       map[string]certs.CA
	rejectedFiles map[string]error
	// rejectedPaths are the certificate files of the CAs in rejectedFiles.
	rejectedPaths sets.Set[string]
	// suspended and withoutCRL are those of the last losses.
	suspended, withoutCRL map[string]error
	// starting is true until checkFilesAtStartup. No first copy of a CA is stored, because its files may yet be rejected.
	starting bool
}

// subscribe returns a channel that is signaled after each reload. Call it before Run.
func (s *signerLoader) subscribe() <-chan struct{} {
	subscriber := make(chan struct{}, 1)
	s.subscribers = append(s.subscribers, subscriber)
	return subscriber
}

// invalidConfigError is an error in the configuration file itself. Retrying is pointless until that file changes.
type invalidConfigError struct{ error }

func (e invalidConfigError) Unwrap() error { return e.error }

// load reads all files and activates their signers.
func (s *signerLoader) load(ctx context.Context) error {
	if s.file == "" {
		s.mu.Lock()
		defer s.mu.Unlock()
		return s.apply(ctx, s.builtIn, nil, true)
	}
	content, err := userfile.Read(s.file)
	if err != nil {
		return err
	}
	return s.loadContent(ctx, content)
}

// loadContent replaces the current signers with those of a signers file. On error the previous signers stay in effect.
func (s *signerLoader) loadContent(ctx context.Context, content []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	config, err := apissigners.Read(content)
	if err == nil {
		err = apissigners.CheckComplete(s.files[s.file], content)
	}
	if err != nil {
		return invalidConfigError{err}
	}
	if errs := s.validateMode(config); len(errs) > 0 {
		return invalidConfigError{errs.ToAggregate()}
	}
	if config.Kind != "" && config.Signers == nil && config.PodSigners == nil {
		userfile.Warnings{`the file has no signers, so nothing is signed; if that is intended, add "signers: []"`}.Log(ctx, s.file)
	}
	if err := s.applyWithCAFiles(ctx, config, content); err != nil {
		return err
	}
	if s.pauseReason != "" {
		s.withdrawn, s.pauseReason = apissigners.Withdrawal{}, ""
		s.activate()
		s.notify()
	}
	return nil
}

// withdraw pauses the signers, and drops the approval rules, that differ in a file which could not be loaded.
func (s *signerLoader) withdraw(ctx context.Context, content []byte, cause error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.withdrawn = apissigners.Withdrawn(s.files[s.file], content)
	// Other errors can quote the file, which requesters may not read.
	s.pauseReason = "the signers file cannot be loaded; see the server's log"
	if errors.Is(cause, userfile.ErrTruncated) {
		s.pauseReason = "in the signers file, " + cause.Error()
	}
	s.activate()
	s.notify()
	if len(s.withdrawn.Signers)+len(s.withdrawn.Approvals) > 0 {
		klog.FromContext(ctx).Error(nil, "Pausing changed signers and approval rules until the signers file is fixed",
			"signers", sets.List(s.withdrawn.Signers), "approvalRules", s.withdrawn.Approvals)
	}
}

// activate publishes the signers. The caller holds mu.
func (s *signerLoader) activate() { s.current.Store(s.granted.Without(s.withdrawn, s.pauseReason)) }

// reloadCAFiles keeps the configuration in use, because the signers file may be invalid or half written.
func (s *signerLoader) reloadCAFiles(ctx context.Context, _ []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.applyWithCAFiles(ctx, s.config, s.files[s.file])
}

// applyWithCAFiles applies a configuration, which was read from content. The caller holds mu.
func (s *signerLoader) applyWithCAFiles(ctx context.Context, config *apissigners.Configuration, content []byte) error {
	files := map[string][]byte{s.file: content}
	// Read the CA files before signing.New does, so that a change in between triggers a reload.
	for _, authority := range config.Authorities {
		for _, path := range []string{authority.CertificateFile, authority.KeyFile} {
			// Ignore read errors here, because signing.New reports them with the field path.
			if content, err := userfile.Read(path); err == nil {
				files[path] = content
			}
		}
	}
	return s.apply(ctx, config, files, true)
}

// apply loads the CAs of a configuration and activates its signers. The caller holds mu.
func (s *signerLoader) apply(ctx context.Context, config *apissigners.Configuration, files map[string][]byte, readFiles bool) error {
	if s.programs == nil {
		s.programs = keyprogram.New("")
	}
	o, err := s.open(ctx, config, readFiles)
	for attempt := 1; attempt < maxOpenAttempts && errors.Is(err, keyring.ErrConflict); attempt++ {
		o, err = s.open(ctx, config, readFiles)
	}
	if err != nil {
		return err
	}
	s.store.Commit(ctx, o.stored)
	// Update the catalog before the signers. Revocation uses the catalog, so it must list a CA before that CA issues
	// certificates.
	s.catalog.SetSuspended(config, o.rings, o.suspended, o.withoutCRL)
	s.granted = o.signers
	s.activate()
	csr.GlobalMetrics().InitSigners(o.signers)
	s.config, s.files, s.fileCAs = config, files, o.fileCAs
	s.suspended, s.withoutCRL = o.suspended, o.withoutCRL
	s.setRejectedFiles(ctx, o.rejectedFiles)
	s.notify()
	return nil
}

func (s *signerLoader) notify() {
	for _, subscriber := range s.subscribers {
		select {
		case subscriber <- struct{}{}:
		default: // already signaled
		}
	}
}

// Run reloads changed files and reports expiring CAs until ctx is done.
func (s *signerLoader) Run(ctx context.Context) {
	var wg sync.WaitGroup
	wg.Go(func() {
		for ctx.Err() == nil {
			s.watchFiles(ctx)
		}
	})
	wg.Go(func() { s.pollCAs(ctx) })
	wg.Go(func() { wait.UntilWithContext(ctx, s.retryRejectedFiles, fileRetryPeriod) })
	// A signal updates the CA's status, and retries the CSRs that have waited for a device.
	wg.Go(func() { s.programs.Monitor(ctx, s.externalKeys, s.notify) })
	defer wg.Wait()
	ticker := time.NewTicker(expiryCheckPeriod)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
			s.current.Load().LogExpiry(ctx)
		}
	}
}

// watchFiles watches the loaded files. It returns when the set of files changes or ctx is done.
func (s *signerLoader) watchFiles(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	watched := s.loaded()
	var wg sync.WaitGroup
	for path, content := range watched {
		file, load := &userfile.Watched{Path: path, Seen: content}, s.reloadCAFiles
		if path == s.file {
			file.Settle, file.Withdraw, load = signersSettleTime, s.withdraw, s.loadContent
		}
		file.Use = func(ctx context.Context, content []byte) error {
			err := load(ctx, content)
			csr.GlobalMetrics().Reloaded(err)
			var invalid invalidConfigError
			if path == s.file && errors.As(err, &invalid) {
				return err
			}
			if err != nil {
				// Retry later, because a related file, such as the key for a new certificate, may not have been written yet.
				return fmt.Errorf("%w: %w", userfile.ErrLater, err)
			}
			if !maps.EqualFunc(watched, s.loaded(), func(_, _ []byte) bool { return true }) {
				cancel()
			}
			return nil
		}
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
