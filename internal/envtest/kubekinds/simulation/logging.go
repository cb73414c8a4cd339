// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"context"
	"errors"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/klog/v2"
)

// The DaemonSet and ReplicaSet controllers report a stale cache without their logger, hundreds of times in a large rollout.
//
//nolint:gochecknoinits // the handlers must not change once goroutines use them
func init() {
	handlers := utilruntime.ErrorHandlers
	utilruntime.ErrorHandlers = []utilruntime.ErrorHandler{func(ctx context.Context, err error, message string, keysAndValues ...any) {
		if isStaleCache(err) {
			return
		}
		ctx = klog.NewContext(ctx, klog.FromContext(ctx).WithCallDepth(1)) // keeps the caller's source location
		for _, handle := range handlers {
			handle(ctx, err, message, keysAndValues...)
		}
	}}
}

// isStaleCache compares text, because those controllers do not wrap the error.
func isStaleCache(err error) bool {
	return err != nil && strings.Contains(err.Error(), "is not as new as written version")
}

// withQuietLogger hides what Kubernetes' controllers log in a healthy cluster.
func withQuietLogger(ctx context.Context) context.Context {
	logger := klog.FromContext(ctx).WithCallDepth(1)
	if logger.GetSink() == nil {
		return ctx
	}
	return klog.NewContext(ctx, logger.WithSink(quietSink{logger.GetSink()}).V(1))
}

// quietSink drops the errors after which a controller only waits for its cache and retries.
type quietSink struct{ klog.LogSink }

func (s quietSink) Error(err error, message string, keysAndValues ...any) {
	if !isStaleCache(err) && !apierrors.IsConflict(err) && !errors.Is(err, context.Canceled) {
		s.LogSink.Error(err, message, keysAndValues...)
	}
}

func (s quietSink) WithName(name string) klog.LogSink { return quietSink{s.LogSink.WithName(name)} }

func (s quietSink) WithValues(keysAndValues ...any) klog.LogSink {
	return quietSink{s.LogSink.WithValues(keysAndValues...)}
}
