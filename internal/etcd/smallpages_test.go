// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"context"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/storage"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

type limitRecorder struct {
	storage.Interface
	limit int64
}

func (r *limitRecorder) GetList(_ context.Context, _ string, opts storage.ListOptions, _ runtime.Object) error {
	r.limit = opts.Predicate.Limit
	return nil
}

func TestSmallPages(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		ctx         context.Context
		limit, want int64
	}{
		"consistency check": {t.Context(), 10_000, smallPage},
		"unpaginated":       {t.Context(), 0, 0},
		"request":           {request.WithRequestInfo(t.Context(), &request.RequestInfo{}), 10_000, 10_000},
	} {
		var next limitRecorder
		require.NoError(t, smallPages{&next}.GetList(test.ctx, "", storage.ListOptions{Predicate: storage.SelectionPredicate{Limit: test.limit}}, nil))
		if next.limit != test.want {
			t.Errorf("%s: the limit is %d, want %d", name, next.limit, test.want)
		}
	}
}
