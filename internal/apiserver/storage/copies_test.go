// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"context"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/storage"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// sharingStorage lists one object, which shares its labels as it would with a watch cache.
type sharingStorage struct {
	storage.Interface
	labels map[string]string
}

func (s sharingStorage) GetList(_ context.Context, _ string, _ storage.ListOptions, out runtime.Object) error {
	out.(*corev1.PodList).Items = []corev1.Pod{{Labels: s.labels}}
	return nil
}

func TestOnlyReadOnlyListsAreNotCopied(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		info            *request.RequestInfo
		readOnlyVersion string
		shared          bool
	}{
		"the read-only version": {&request.RequestInfo{Verb: "list", APIVersion: "v1"}, "v1", true},
		"another version":       {&request.RequestInfo{Verb: "list", APIVersion: "v2"}, "v1", false},
		"no such version":       {&request.RequestInfo{Verb: "list", APIVersion: "v1"}, "", false},
		"both versions empty":   {&request.RequestInfo{Verb: "list"}, "", false},
		"another verb":          {&request.RequestInfo{Verb: "deletecollection", APIVersion: "v1"}, "v1", false},
		"no request":            {nil, "v1", false},
	} {
		ctx := t.Context()
		if test.info != nil {
			ctx = request.WithRequestInfo(ctx, test.info)
		}
		cached := sharingStorage{labels: map[string]string{"a": "b"}}
		var list corev1.PodList
		require.NoError(t, copyingStorage{cached, test.readOnlyVersion}.GetList(ctx, "", storage.ListOptions{}, &list))
		clear(list.Items[0].Labels)
		if shared := len(cached.labels) == 0; shared != test.shared {
			t.Errorf("%s: the list shares its labels: got %t, want %t", name, shared, test.shared)
		}
	}
}
