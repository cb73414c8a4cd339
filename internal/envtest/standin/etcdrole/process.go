// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcdrole

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/pflag"
)

// Command and Role are the first two arguments of the stand-in for etcd.
const (
	Command = "envtest-stand-in"
	Role    = "etcd"
)

// ErrTestExited is the cause of the cancellation by WithParent.
var ErrTestExited = errors.New("the test process has exited")

// WithParent returns a context that is canceled once this process is no longer a child of the given one.
//
// It polls, because Linux's parent-death signal is sent when the parent's thread exits, which in a Go program can
// happen at any time.
func WithParent(ctx context.Context, parent int) context.Context {
	ctx, cancel := context.WithCancelCause(ctx)
	go func() {
		defer cancel(ErrTestExited)
		for ctx.Err() == nil && os.Getppid() == parent {
			time.Sleep(50 * time.Millisecond)
		}
	}()
	return ctx
}

// RemoveIfTemporary removes a directory that envtest created and would remove in Stop. It keeps one that the
// suite chose.
func RemoveIfTemporary(dir string) error {
	if !strings.HasPrefix(filepath.Base(dir), "k8s_test_framework_") {
		return nil
	}
	return os.RemoveAll(dir)
}

// IgnoreFlags defines flags without effect, unless they exist. The names are separated by white space, and the second
// list names the boolean flags.
func IgnoreFlags(flags *pflag.FlagSet, names, booleans string) {
	ignored := pflag.NewFlagSet("", pflag.ContinueOnError)
	for name := range strings.FieldsSeq(names) {
		ignored.String(name, "", "")
	}
	for name := range strings.FieldsSeq(booleans) {
		ignored.Bool(name, false, "")
	}
	flags.AddFlagSet(ignored)
}
