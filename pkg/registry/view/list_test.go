// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package view

import (
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metainternalversion "k8s.io/apimachinery/pkg/apis/meta/internalversion"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/storage"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func summaries(list runtime.Object) (all []string) {
	for _, item := range list.(*corev1.ConfigMapList).Items {
		all = append(all, summary(&item))
	}
	return all
}

// newSparseFixture has more hidden objects between b and d than one read returns.
func newSparseFixture(t *testing.T) *fixture {
	f := newFixture(t, "a secret=s3cret", "b", "d", "e state=hidden")
	for i := range minPageSize {
		f.memory.record(watch.Added, object(t, fmt.Sprintf("c%d state=hidden", i)))
	}
	return f
}

func TestListPagesDependOnlyOnVisibleObjects(t *testing.T) {
	f := newSparseFixture(t)
	first, err := f.List(f.guest(t), &metainternalversion.ListOptions{Limit: 2})
	require.NoError(t, err)
	wantEqual(t, []string{"a", "b"}, summaries(first))
	listMeta := first.(*corev1.ConfigMapList).ListMeta
	wantEqual(t, nil, listMeta.RemainingItemCount)
	from, _, err := storage.DecodeContinue(listMeta.Continue, root+"/")
	require.NoError(t, err)
	wantEqual(t, root+"/b\x00", from)

	f.memory.put(object(t, "f")) // later pages are from the same revision
	last, err := f.List(f.guest(t), &metainternalversion.ListOptions{Limit: 1, Continue: listMeta.Continue})
	require.NoError(t, err)
	wantEqual(t, []string{"d"}, summaries(last))
	wantEqual(t, metav1.ListMeta{ResourceVersion: listMeta.ResourceVersion}, last.(*corev1.ConfigMapList).ListMeta)
}

func TestListWithholdsTheTokenOfACompactedRead(t *testing.T) {
	f := newSparseFixture(t)
	f.memory.beforeList = func(opts storage.ListOptions) error {
		if opts.Predicate.Continue == "" {
			return nil
		}
		err := apierrors.NewResourceExpired("compacted")
		err.ErrStatus.Continue = hiddenValue
		return err
	}
	_, err := f.List(f.guest(t), &metainternalversion.ListOptions{Limit: 2})
	wantError(t, err, metav1.StatusReasonExpired, "start a new list")
}
