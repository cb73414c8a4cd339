// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"fmt"
	"strings"
)

// unrelatedConfigMaps returns ConfigMaps with 1 KiB of data. They share the namespace of the policy's parameter, so a server that
// caches only that namespace still pays for them.
func unrelatedConfigMaps() collection {
	return collection{"/api/v1/namespaces/default/configmaps", "unrelated", func(name string, number int, _ string) []byte {
		settings := strings.Repeat(fmt.Sprintf("%016d", number), 64)
		return fmt.Appendf(nil, `{"metadata": {"name": %q}, "data": {"settings": %q}}`, name, settings)
	}}
}

// teamNamespaces returns namespaces with three labels. kube-apiserver adds a fourth, with the name.
func teamNamespaces() collection {
	return collection{"/api/v1/namespaces", "team", func(name string, number int, _ string) []byte {
		return fmt.Appendf(nil, `{"metadata": {"name": %q, "labels": {"bench.example/team": "team-%d",
			"app.kubernetes.io/managed-by": "bench", "pod-security.kubernetes.io/enforce": "baseline"}}}`, name, number/10)
	}}
}

// renamedDaemonSets returns DaemonSets whose images come from the given registry.
func renamedDaemonSets(registry string) collection {
	return collection{"/apis/apps.pinnace.dev/v1/namespaces/default/daemonsets", "ds", func(name string, number int, turn string) []byte {
		body := bytes.Replace(daemonSetBody(name, number, turn), []byte(`"apps/v1"`), []byte(`"apps.pinnace.dev/v1"`), 1)
		return bytes.ReplaceAll(body, []byte("registry.example/"), []byte(registry))
	}}
}
