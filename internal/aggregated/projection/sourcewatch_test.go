// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/client-go/tools/cache"
)

// scriptedWatches returns its watches in order. A nil entry is an error.
type scriptedWatches struct {
	storage.Interface
	watches []watch.Interface
}

func (s *scriptedWatches) Watch(context.Context, string, storage.ListOptions) (watch.Interface, error) {
	next := s.watches[0]
	s.watches = s.watches[1:]
	if next == nil {
		return nil, errors.New("not ready")
	}
	return next, nil
}

func TestFollowingSourcesOutlastsFailures(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		source := func(name string, finalizers ...string) *appsv1.DaemonSet {
			return &appsv1.DaemonSet{Namespace: "default", Name: name, Finalizers: finalizers}
		}
		failed, closed, open := watch.NewRaceFreeFake(), watch.NewRaceFreeFake(), watch.NewRaceFreeFake()
		failed.Add(source("existing", finalizer))
		failed.Add(source("plain"))
		failed.Error(&metav1.Status{})
		closed.Stop()
		open.Modify(source("other", "example.com/other"))
		open.Modify(source("changed", "example.com/other", finalizer))

		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		var got []string
		sources := sourceClient{store: &scriptedWatches{watches: []watch.Interface{nil, failed, closed, open}}}
		sources.follow(ctx, func(_ watch.EventType, source *appsv1.DaemonSet) {
			if hasFinalizer(source) {
				got = append(got, cache.MetaObjectToName(source).String())
			}
		})
		if diff := cmp.Diff([]string{"default/existing", "default/changed"}, got); diff != "" {
			t.Errorf("sources (-want +got):\n%s", diff)
		}
		if !failed.IsStopped() {
			t.Error("the failed watch was not stopped")
		}
	})
}
