// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/client-go/tools/cache"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestNamespacesTakeTurns(t *testing.T) {
	q := newQueue("")
	defer q.ShutDown()
	for _, key := range []string{"busy/a", "busy/b", "busy/c", "busy/a", "quiet/a", "other/a", "other/b"} {
		name, err := cache.ParseObjectName(key)
		require.NoError(t, err)
		q.Add(name)
	}
	var got []string
	for q.Len() > 0 {
		name, _ := q.Get()
		got = append(got, name.String())
	}
	if diff := cmp.Diff([]string{"busy/a", "quiet/a", "other/a", "busy/b", "other/b", "busy/c"}, got); diff != "" {
		t.Errorf("order (-want +got):\n%s", diff)
	}
}
