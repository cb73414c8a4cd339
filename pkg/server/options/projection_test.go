// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package options

import (
	"errors"
	"strings"
	"testing"
)

func TestValidateProjection(t *testing.T) {
	renamed := &Cluster{GroupSuffix: "pinnace.dev"}
	for name, test := range map[string]struct {
		cluster    *Cluster
		namespaces []string
		want       string
	}{
		"off":        {nil, nil, ""},
		"valid":      {renamed, []string{"a", "b"}, ""},
		"standalone": {nil, []string{"a"}, "requires aggregated mode"},
		"takeover":   {&Cluster{}, []string{"a"}, "--api-group-suffix"},
		"wildcard":   {renamed, []string{"*"}, `"*" is not a namespace name`},
		"empty name": {renamed, []string{"a", ""}, `"" is not a namespace name`},
	} {
		err := errors.Join(validateProjection(test.cluster, test.namespaces, false)...)
		if (err == nil) != (test.want == "") || (err != nil && !strings.Contains(err.Error(), test.want)) {
			t.Errorf("%s: got %v, want %q", name, err, test.want)
		}
	}
}
