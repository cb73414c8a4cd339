// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package userfile

import (
	"bytes"
	"context"
	"errors"
	"time"

	"k8s.io/apiserver/pkg/util/filesystem"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/files/reloadstatus"
	"github.com/pinnace-io/pinnace/internal/progress"
	"github.com/pinnace-io/pinnace/internal/sleep"
)

const (
	// period is the polling interval. Polling detects changes that produce no file system event, such as a file that is deleted
	// and recreated. The interval is short because a change may revoke permissions.
	period = 5 * time.Second
	// settleTime is how long new content must stay unchanged before it is loaded. An empty or unreadable file must stay so for
	// the longer emptySettleTime, because it is usually in the middle of being rewritten.
	settleTime      = 100 * time.Millisecond
	emptySettleTime = 5 * time.Second
	// settleTimeout ends the wait for a file that keeps changing. With period, it limits how long removed access can last.
	settleTimeout = 9 * time.Second
)

var errUnsettled = errors.New("the file keeps changing, so its writer may not have finished")

// ErrLater marks a failure of the File.Use callback as temporary. The callback is retried the next time the file is checked.
var ErrLater = errors.New("will retry")

// Watched is a file to watch and reload.
type Watched struct {
	Path string
	// Seen is the content that was last loaded or rejected. Set it to the initial content before calling Run.
	Seen []byte
	// Settle, if set, is a longer time for which new content must stay unchanged.
	Settle time.Duration
	// Use is the callback that loads new content. If it fails, it must leave the previous configuration in effect.
	Use func(ctx context.Context, content []byte) error
	// Withdraw, if set, is called if Use fails for new content or the content keeps changing, and with no content if the file is
	// unreadable. It suspends the parts of the previous configuration that the content may no longer grant, until Use succeeds.
	Withdraw func(ctx context.Context, content []byte, cause error)

	// retry is true if Seen must be loaded again, even if it does not change.
	retry bool
	// unsettled is true if Seen did not stay unchanged for long enough, so that it still counts as new.
	unsettled bool
}

// Run reloads the file whenever it changes, until ctx is canceled. If the path is a pipe, Run never reloads it.
func (f *Watched) Run(ctx context.Context) {
	if IsPipe(f.Path) {
		<-ctx.Done()
		return
	}
	logger := klog.FromContext(ctx).WithValues("file", f.Path)
	reloadstatus.Loaded(f.Path)
	defer reloadstatus.Forget(f.Path)
	filesystem.WatchUntil(ctx, period, f.Path, func() {
		changed, err := f.reload(ctx)
		if err != nil {
			reloadstatus.Failed(f.Path)
		}
		switch {
		case ctx.Err() != nil:
		case err != nil && f.Withdraw != nil:
			logger.Error(err, "Failed to reload file; only its unchanged entries still apply")
		case err != nil:
			logger.Error(err, "Failed to reload file; keeping previous configuration")
		case changed:
			reloadstatus.Loaded(f.Path)
			progress.Logger(ctx).Info("Reloaded file", "file", f.Path)
		}
	}, func(err error) {
		logger.Error(err, "Failed to watch file; polling instead", "period", period)
	})
}

// reload passes the file's content to f.Use if the content has changed. It reports whether new content was loaded.
func (f *Watched) reload(ctx context.Context) (changed bool, err error) {
	content, err := f.read(ctx)
	isNew := f.isNew(content)
	if ctx.Err() != nil || (err == nil && !isNew && !f.retry) {
		return false, nil
	}
	f.Seen, f.retry, f.unsettled = content, true, errors.Is(err, errUnsettled)
	if err == nil {
		err = f.Use(ctx, content)
		f.retry = errors.Is(err, ErrLater)
	}
	if err != nil && isNew && f.Withdraw != nil {
		f.Withdraw(ctx, content, err)
	}
	return err == nil, err
}

// read returns the file's content. It waits for new content to stop changing, because a file that is rewritten in place is briefly
// empty and then partial.
func (f *Watched) read(ctx context.Context) ([]byte, error) {
	content, err := Read(f.Path)
	began := time.Now()
	for changed := began; f.isNew(content) && !f.isSettled(content, time.Since(changed)); {
		if time.Since(began) >= settleTimeout {
			return content, errUnsettled
		}
		if !sleep.For(ctx, settleTime) {
			return nil, context.Cause(ctx)
		}
		before := content
		content, err = Read(f.Path)
		if !bytes.Equal(content, before) {
			changed = time.Now()
		}
	}
	return content, err
}

func (f *Watched) isNew(content []byte) bool { return f.unsettled || !bytes.Equal(content, f.Seen) }

// isSettled reports whether the content has been unchanged for long enough to be loaded.
func (f *Watched) isSettled(content []byte, stable time.Duration) bool {
	if len(content) == 0 {
		return stable >= emptySettleTime
	}
	return stable >= max(settleTime, f.Settle)
}
