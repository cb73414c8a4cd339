// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package follow watches configuration files and reloads them when they change.
package follow

import (
	"bytes"
	"context"
	"errors"
	"time"

	"k8s.io/apiserver/pkg/util/filesystem"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/userfile"
)

const (
	// period is how often a file is looked at that the system doesn't tell us of, such as one that was removed and is back. It may take somebody's
	// permissions away.
	period = 10 * time.Second
	// settling is how long a file has to stay as it is before it is taken for complete, emptying how long it has to stay empty: that is more
	// often the beginning of a new content than a wish.
	settling = 100 * time.Millisecond
	emptying = 10 * time.Second
)

// ErrLater marks a failure that time may mend: the same content is tried again.
var ErrLater = errors.New("will retry")

// File is a file to keep up with.
type File struct {
	Path string
	// Seen is the content that was used last, or found to be wrong. It is set before Run, which looks for another.
	Seen []byte
	// Use takes new content. When it fails, what was there before holds.
	Use func(ctx context.Context, content []byte) error
}

// Run looks at the file whenever it changes, until ctx ends. A pipe is never read again.
func (f *File) Run(ctx context.Context) {
	if userfile.IsPipe(f.Path) {
		<-ctx.Done()
		return
	}
	logger := klog.FromContext(ctx).WithValues("file", f.Path)
	filesystem.WatchUntil(ctx, period, f.Path, func() {
		switch changed, err := f.look(ctx); {
		case ctx.Err() != nil:
		case err != nil:
			logger.Error(err, "Failed to reload file; keeping previous configuration")
		case changed:
			logger.Info("Reloaded file")
		}
	}, func(err error) {
		logger.Error(err, "Failed to watch file; polling instead", "period", period)
	})
}

// look tells whether the file had new content, and what is wrong with it.
func (f *File) look(ctx context.Context) (changed bool, err error) {
	content, err := f.read(ctx)
	if err != nil || bytes.Equal(content, f.Seen) {
		return false, err
	}
	err = f.Use(ctx, content)
	if !errors.Is(err, ErrLater) {
		f.Seen = content
	}
	return err == nil, err
}

// read returns the content of the file. New content has to stay for a moment: a file that is written in its place is empty for a while,
// and then half of what it will be.
func (f *File) read(ctx context.Context) ([]byte, error) {
	content, err := userfile.Read(f.Path)
	for still := time.Duration(0); err == nil && !bytes.Equal(content, f.Seen) && !complete(content, still); still += settling {
		select {
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		case <-time.After(settling):
		}
		before := content
		if content, err = userfile.Read(f.Path); !bytes.Equal(content, before) {
			still = -settling // it begins anew
		}
	}
	return content, err
}

// complete tells whether content that has been still for a time is all that will come.
func complete(content []byte, still time.Duration) bool {
	if len(content) == 0 {
		return still >= emptying
	}
	return still >= settling
}
