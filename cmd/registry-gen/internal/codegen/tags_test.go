// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package codegen

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/declaration"
)

func TestClientTags(t *testing.T) {
	got := clientTags(declaration.Resource{
		Plural:       "mice",
		Verbs:        []string{"deletecollection", "get", "patch", "update"},
		Subresources: []declaration.Subresource{{Name: "status"}, {Name: "repair"}},
	})
	want := []string{
		"genclient",
		"resourceName=mice",
		"genclient:nonNamespaced",
		"genclient:method=UpdateRepair,verb=update,subresource=repair",
		"genclient:onlyVerbs=deleteCollection,get,patch,update,apply,updateStatus,applyStatus",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("tags (-want +got):\n%s", diff)
	}
}

func TestSourceTagsTakePrecedence(t *testing.T) {
	comments := []string{"+groupName=mine.example.com"}
	addMissing(&comments, "groupName=toys.example.com", "groupGoName=toys")
	if diff := cmp.Diff([]string{"+groupName=mine.example.com", "+groupGoName=toys"}, comments); diff != "" {
		t.Errorf("comments (-want +got):\n%s", diff)
	}
}
