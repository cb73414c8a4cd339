// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"errors"
	"os"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/tools/cache"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/pkg/server/options"
)

const (
	canceledByShutdown   = "canceled by shutdown"
	failedDuringShutdown = "failed during shutdown"
	canceledWhileRunning = "canceled while running"
)

func TestOnlyCancellationByShutdownIsNotLogged(t *testing.T) {
	t.Parallel()
	for failure, want := range map[string]string{
		canceledByShutdown:   `^$`,
		failedDuringShutdown: `^E.* reflector\.go:\d+\] "Failed to watch" err="cause" .*\n$`,
		canceledWhileRunning: `^E.* reflector\.go:\d+\] "Failed to watch" err="context canceled" .*\n$`,
	} {
		t.Run(failure, func(t *testing.T) {
			t.Parallel()
			var stdout, stderr output
			if code := startChild(t.Context(), t, modeWatchError, []string{failure}, &stdout, &stderr).wait(t); code != 0 {
				t.Errorf("exit code is %d, want 0", code)
			}
			checkOutput(t, "stderr", stderr.String(), want)
		})
	}
}

// failWatch runs a reflector whose first watch fails. The failure argument selects the error, and whether the context is canceled
// just before the watch returns it.
func failWatch(ctx context.Context, failure string) error {
	o, err := options.NewStandalone()
	if err != nil {
		return err
	}
	if err := applyLogs(o.Logs, os.Stderr); err != nil {
		return err
	}
	defer klog.Flush()
	ctx, shutDown := context.WithCancel(ctx)
	defer shutDown()
	failed := false
	source := &cache.ListWatch{
		ListWithContextFunc: func(context.Context, metav1.ListOptions) (runtime.Object, error) { return &corev1.PodList{}, nil },
		WatchFuncWithContext: func(_ context.Context, o metav1.ListOptions) (watch.Interface, error) {
			switch {
			case o.SendInitialEvents != nil:
				return nil, errors.ErrUnsupported
			case failed:
				shutDown()
				return watch.NewFake(), nil
			}
			failed = true
			if failure != canceledWhileRunning {
				shutDown()
			}
			if failure == failedDuringShutdown {
				return nil, errors.New("cause")
			}
			return nil, context.Canceled
		},
	}
	cache.NewReflector(source, &corev1.Pod{}, cache.NewStore(cache.MetaNamespaceKeyFunc), 0).RunWithContext(ctx)
	return nil
}
