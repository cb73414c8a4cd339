// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"
)

var errTestExited = errors.New("the test process has exited")

// WithParent returns a context that is canceled once this process is no longer a child of the given one.
//
// It polls, because Linux's parent-death signal is sent when the parent's thread exits, which in a Go program can happen at any time.
func WithParent(ctx context.Context, parent int) context.Context {
	ctx, cancel := context.WithCancelCause(ctx)
	go func() {
		defer cancel(errTestExited)
		for ctx.Err() == nil && os.Getppid() == parent {
			time.Sleep(50 * time.Millisecond)
		}
	}()
	return ctx
}

// removeIfTemporary removes a directory that envtest created and would remove in Stop. It keeps one that the suite chose.
func removeIfTemporary(dir string) error {
	if !strings.HasPrefix(filepath.Base(dir), "k8s_test_framework_") {
		return nil
	}
	return os.RemoveAll(dir)
}

// isDiscarded reports whether output goes to /dev/null.
func isDiscarded(output io.Writer) bool {
	file, ok := output.(*os.File)
	if !ok {
		return false
	}
	info, err := file.Stat()
	null, nullErr := os.Stat(os.DevNull)
	return err == nil && nullErr == nil && os.SameFile(info, null)
}
