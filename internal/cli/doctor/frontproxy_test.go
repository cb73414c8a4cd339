// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestFrontProxyUIDHeaders(t *testing.T) {
	t.Parallel()
	const (
		trusted = "ok Pinnace trusts front as the front proxy"
		noUID   = "\nok kube-apiserver publishes no UID header, so Pinnace does not learn users' UIDs, and its CSRs get no spec.uid " +
			"→ if you need them, start kube-apiserver with --requestheader-uid-headers=X-Remote-Uid"
	)
	for headers, want := range map[string]string{"": trusted + noUID, "[]": trusted + noUID, `["X-Remote-Uid"]`: trusted} {
		config := authenticationConfigMap(`["front"]`)
		if headers != "" {
			config.Data["requestheader-uid-headers"] = headers
		}
		report := newFakeCluster([]any{availableAPIService("certificates.pinnace.dev")}, nil, config).report(t)
		if diff := cmp.Diff(want, findingsOf(report, "front-proxy")); diff != "" {
			t.Errorf("%q (-want +got):\n%s", headers, diff)
		}
	}
}
