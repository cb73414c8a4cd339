// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package scheme_test

import (
	"fmt"
	"os"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/pinnace-io/pinnace/pkg/apis/apps"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

// A group can be served under another name without changing its Go types.
func ExampleNew() {
	renamed := schema.GroupVersion{Group: "apps.example.com", Version: "v1"}
	s, err := scheme.New([]scheme.Served{{Group: apps.Group(), As: renamed}}, scheme.Options{})
	if err != nil {
		fmt.Println(err)
		return
	}

	revision := &appsv1.ControllerRevision{Name: "agent-1", Revision: 1}
	if err := s.Codecs.LegacyCodec(renamed).Encode(revision, os.Stdout); err != nil {
		fmt.Println(err)
	}
	// Output:
	// {"kind":"ControllerRevision","apiVersion":"apps.example.com/v1","metadata":{"name":"agent-1"},"data":null,"revision":1}
}
