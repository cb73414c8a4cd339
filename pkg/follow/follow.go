// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package follow

import (
	"bytes"
	"context"
	"errors"
	"time"

	"k8s.io/apiserver/pkg/util/filesystem"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/process/sleep"
)

const (
	// period is the polling interval. Polling detects changes that produce no file system event, such as a file that is deleted
	// and recreated. The interval is short because a change may revoke permissions.
	period = 10 * time.Second
	// settleTime is how long new content must stay unchanged before it is loaded. An empty file must stay empty for the longer
	// emptySettleTime, because an empty file is usually in the middle of being rewritten.
	settleTime      = 100 * time.Millisecond
	emptySettleTime = 10 * time.Second
)

// ErrLater marks a failure of the File.Use callback as temporary. The callback is retried the next time the file is checked.
var ErrLater = errors.New("will retry")

// File is a file to watch and reload.
type File struct {
	Path string
	// Seen is the content that was last loaded or rejected. Set it to the initial content before calling Run.
	Seen []byte
	// Use is the callback that loads new content. If it fails, it must leave the previous configuration in effect.
	Use func(ctx context.Context, content []byte) error
}

// Run reloads the file whenever it changes, until ctx is canceled. If the path is a pipe, Run never reloads it.
func (f *File) Run(ctx context.Context) {
	if userfile.IsPipe(f.Path) {
		<-ctx.Done()
		return
	}
	logger := klog.FromContext(ctx).WithValues("file", f.Path)
	filesystem.WatchUntil(ctx, period, f.Path, func() {
		switch changed, err := f.reload(ctx); {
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

// reload passes the file's content to f.Use if the content has changed. It reports whether new content was loaded.
func (f *File) reload(ctx context.Context) (changed bool, err error) {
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

// read returns the file's content. It waits for new content to stop changing, because a file that is rewritten in place is briefly
// empty and then partial.
func (f *File) read(ctx context.Context) ([]byte, error) {
	content, err := userfile.Read(f.Path)
	for stable := time.Duration(0); err == nil && !bytes.Equal(content, f.Seen) && !isSettled(content, stable); stable += settleTime {
		if !sleep.For(ctx, settleTime) {
			return nil, context.Cause(ctx)
		}
		before := content
		content, err = userfile.Read(f.Path)
		if !bytes.Equal(content, before) {
			stable = -settleTime // restart the wait
		}
	}
	return content, err
}

// isSettled reports whether the content has been unchanged for long enough to be loaded.
func isSettled(content []byte, stable time.Duration) bool {
	if len(content) == 0 {
		return stable >= emptySettleTime
	}
	return stable >= settleTime
}
