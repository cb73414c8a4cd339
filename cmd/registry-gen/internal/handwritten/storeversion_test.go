// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handwritten

import (
	"testing"
	"testing/fstest"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/declaration"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/problem"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/source"
)

func TestStoreWithoutGeneratedCode(t *testing.T) {
	for _, c := range []struct {
		storageVersion, storedAs string
		want                     int
	}{{"v1alpha1", "", 0}, {"v1", "", 1}, {"v1", "v1", 0}} {
		r := declaration.Resource{Computed: true, Verbs: []string{"create"}, StoredAs: c.storedAs,
			Packages: map[string]string{"v1": "m/v1", "v1alpha1": "m/v1alpha1"}}
		var problems problem.List
		CheckStoreWithoutGeneratedCode(source.NewTree(fstest.MapFS{}, "m"), "robot", &declaration.Group{Version: "v1", StorageVersion: c.storageVersion}, r, &problems)
		if len(problems) != c.want {
			t.Errorf("%+v: got %v", c, problems)
		}
	}
}
