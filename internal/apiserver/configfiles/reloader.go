// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package configfiles

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"sync"

	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/files/reloadstatus"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

// reloader runs its load function and notifies its listeners whenever a watched file changes.
type reloader struct {
	logger klog.Logger
	files  []userfile.Watched

	mu        sync.Mutex // serializes calls to the load function and guards the listeners
	load      func(context.Context) error
	listeners []dynamiccertificates.Listener
}

var _ dynamiccertificates.ControllerRunner = (*reloader)(nil)

func (r *reloader) init(ctx context.Context, load func(context.Context) error, paths ...string) error {
	r.logger, r.load = klog.FromContext(ctx), load
	// Record each file's content before the first load, so that a change between this read and the load triggers a reload.
	for _, path := range slices.Compact(paths) {
		content, err := userfile.Read(path)
		if err != nil {
			return err
		}
		r.files = append(r.files, userfile.Watched{Path: path, Seen: content, Use: r.reload})
	}
	return load(ctx)
}

// Reload loads the files without waiting for a notification of their change.
func (r *reloader) Reload(ctx context.Context) error { return r.reload(ctx, nil) }

func (r *reloader) reload(ctx context.Context, _ []byte) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if err := r.load(ctx); err != nil {
		// Retry after an I/O error, such as a key file that is not readable yet. Such errors can clear without the file's content
		// changing.
		if _, isIO := errors.AsType[*fs.PathError](err); isIO {
			return fmt.Errorf("%w: %w", userfile.ErrLater, err)
		}
		return err
	}
	// A new certificate fails to load until its key is written, and then loads without changing again.
	for i := range r.files {
		reloadstatus.Loaded(r.files[i].Path)
	}
	for _, listener := range r.listeners {
		listener.Enqueue()
	}
	return nil
}

func (r *reloader) AddListener(listener dynamiccertificates.Listener) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.listeners = append(r.listeners, listener)
}

// RunOnce implements dynamiccertificates.ControllerRunner. The content is already loaded.
func (r *reloader) RunOnce(context.Context) error { return nil }

// Run implements dynamiccertificates.ControllerRunner. It watches the files until ctx is done.
func (r *reloader) Run(ctx context.Context, _ int) {
	var watchers sync.WaitGroup
	for _, file := range r.files {
		watchers.Go(func() { file.Run(klog.NewContext(ctx, r.logger)) })
	}
	watchers.Wait()
}
