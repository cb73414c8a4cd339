// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds_test

import (
	"net/http"
	"strings"
	"testing"

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

func TestEachServerDecidesOnPrivilegedPods(t *testing.T) {
	t.Parallel()
	const (
		core      = "/api/v1/namespaces/default/"
		apps      = "/apis/apps/v1/namespaces/default/"
		batch     = "/apis/batch/v1/namespaces/default/"
		container = `image: agent, securityContext: {privileged: true}, volumeMounts: [{name: v, mountPath: /v, mountPropagation: Bidirectional}]`
		pod       = `volumes: [{name: v}], containers: [{name: c, ` + container + `}]`
		template  = `template: {metadata: {labels: {app: a}}, spec: {` + pod + `}}`
		workload  = `spec: {selector: {matchLabels: {app: a}}, ` + template + `}`
		job       = `spec: {template: {spec: {restartPolicy: Never, ` + pod + `}}}`
	)
	allowing := start(t, &envtest.Environment{Args: []string{"--allow-privileged"}})
	refusing := start(t, &envtest.Environment{})
	for path, fields := range map[string]string{
		core + "pods":                   `spec: {` + pod + `}`,
		core + "podtemplates":           template,
		core + "replicationcontrollers": `spec: {` + template + `}`,
		apps + "daemonsets":             workload,
		apps + "deployments":            workload,
		apps + "replicasets":            workload,
		apps + "statefulsets":           workload,
		batch + "jobs":                  job,
		batch + "cronjobs":              `spec: {schedule: "@daily", jobTemplate: {` + job + `}}`,
	} {
		object := `{metadata: {name: a}, ` + fields + `}`
		allowing.must("POST", path, object)
		allowing.must("PATCH", path+"/a", `{metadata: {annotations: {changed: "true"}}}`)
		if fields != template {
			allowing.must("PATCH", path+"/a/status", `{metadata: {annotations: {changed: again}}}`)
		}
		refused := refusing.send("POST", path, object)
		if refused.Code != http.StatusUnprocessableEntity || !strings.Contains(refused.Header.Get("Warning"), "--allow-privileged") {
			t.Errorf("%s: got %d with the warnings %q, want 422 and the flag", path, refused.Code, refused.Warnings())
		}
	}
	for _, path := range []string{core + "replicationcontrollers", apps + "deployments", apps + "replicasets", apps + "statefulsets"} {
		allowing.must("PATCH", path+"/a/scale", `{spec: {replicas: 2}}`)
	}
	allowing.must("PATCH", core+"pods/a/resize", `{}`)
	debugged := allowing.must("PATCH", core+"pods/a/ephemeralcontainers", `{spec: {ephemeralContainers: [{name: debug, `+container+`}]}}`)
	ts.WantField(t, debugged, "spec.ephemeralContainers.0.name", "debug")
	invalid := allowing.send("PATCH", apps+"statefulsets/a", `{spec: {template: {spec: {dnsPolicy: Wrong}}}}`)
	ts.WantCode(t, invalid, http.StatusUnprocessableEntity)
}
