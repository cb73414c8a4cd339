// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package scheme_test

import (
	"fmt"
	"os"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/pinnace-io/pinnace/pkg/apis/coordination"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

// A group can be served under another name without changing its Go types.
func ExampleNew() {
	renamed := schema.GroupVersion{Group: "coordination.example.com", Version: "v1"}
	s, err := scheme.New([]scheme.Served{{Group: coordination.Group(), As: renamed}}, scheme.Options{})
	if err != nil {
		fmt.Println(err)
		return
	}

	lease := &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Name: "leader"}}
	if err := s.Codecs.LegacyCodec(renamed).Encode(lease, os.Stdout); err != nil {
		fmt.Println(err)
	}
	// Output:
	// {"kind":"Lease","apiVersion":"coordination.example.com/v1","metadata":{"name":"leader"},"spec":{}}
}
