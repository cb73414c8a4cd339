// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/registry"
)

type sortedPorts []int

func (p sortedPorts) MarshalJSON() ([]byte, error) {
	slices.Sort(p)
	return json.Marshal([]int(p))
}

type listWithPorts[Ports ~[]int] struct {
	metav1.List
	Items []struct {
		Ports   Ports
		Created metav1.Time
		Next    *listWithPorts[Ports]
	}
}

func TestListsThatReachAnAuthorsEncoderAreCopied(t *testing.T) {
	t.Parallel()
	group := registry.Group{Version: "v1", Resources: []resource.Resource{
		{Plural: "plain", NewList: func() runtime.Object { return &listWithPorts[[]int]{} }},
		{Plural: "sorted", NewList: func() runtime.Object { return &listWithPorts[sortedPorts]{} }},
	}}
	if diff := cmp.Diff(map[string]string{"plain": "v1"}, hubVersions(group, []string{"plain", "sorted"})); diff != "" {
		t.Errorf("lists without a copy (-want +got):\n%s", diff)
	}
}
