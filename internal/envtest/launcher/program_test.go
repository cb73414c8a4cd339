// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package launcher

import (
	"fmt"
	"testing"
)

func TestParseReadyMessage(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		text  string
		found bool
		want  Endpoint
	}{
		"nothing": {},
		"standalone mode": {
			"Pinnace is ready after 0.33 s, with etcd in /x.\n\n  address     https://127.0.0.1:7443\n  kubeconfig  /my data/admin.kubeconfig\n\nTry it", true,
			Endpoint{URL: "https://127.0.0.1:7443", Kubeconfig: "/my data/admin.kubeconfig"},
		},
		"aggregated mode": {
			"Pinnace is ready.\n\n  address  https://127.0.0.1:7443\n  serves   a.example/v1, b.example/v1\n", true,
			Endpoint{URL: "https://127.0.0.1:7443", GroupVersions: []string{"a.example/v1", "b.example/v1"}},
		},
		"incomplete line": {"Pinnace is ready.\n\n  address  https://127.0.0.1:7443\n  serves   a.example/v1", false, Endpoint{}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got, found := parseReadyMessage(test.text)
			if found != test.found || fmt.Sprint(got) != fmt.Sprint(test.want) {
				t.Errorf("found %t %+v, want %t %+v", found, got, test.found, test.want)
			}
		})
	}
}
