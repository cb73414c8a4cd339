// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server_test

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestServerWithoutFeatures(t *testing.T) {
	t.Parallel()
	t.Run("standalone", func(t *testing.T) {
		t.Parallel()
		admin := startStandalone(t)
		checkCSRs(t, admin, "/apis/certificates.k8s.io/v1/certificatesigningrequests")
		checkDaemonSets(t, admin, "/apis/apps/v1/namespaces/default/daemonsets")
		send(t, admin, http.MethodGet, "/apis/pki.pinnace.dev/v1alpha1", "").expect(t, http.StatusNotFound, "")
		send(t, rest.AnonymousClientConfig(admin), http.MethodGet, "/apis/apps/v1/daemonsets", "").expect(t, http.StatusUnauthorized, "")
	})
	t.Run("aggregated", func(t *testing.T) {
		t.Parallel()
		require.Long(t)
		admin := startAggregated(t)
		checkCSRs(t, admin, "/apis/certificates.pinnace.dev/v1/certificatesigningrequests")
		checkDaemonSets(t, admin, "/apis/apps.pinnace.dev/v1/namespaces/default/daemonsets")
		send(t, admin, http.MethodGet, "/apis/apps/v1/namespaces/default/daemonsets/agent", "").expect(t, http.StatusNotFound, "")
	})
}

func checkCSRs(t *testing.T, admin *rest.Config, path string) {
	t.Helper()
	encode := base64.StdEncoding.EncodeToString
	manifest := func(name, more string) string {
		return fmt.Sprintf(`{metadata: {name: %s}, spec: {request: %s, signerName: example.com/a, usages: [client auth], %s}}`, name, encode(gen.RobotRequest()), more)
	}
	checkFieldValidation(t, admin, path, manifest)
	send(t, admin, http.MethodPost, path, manifest("ada", "username: forged")).expect(t, http.StatusCreated, `"groups":["system:masters"`)
	path += "/ada"

	// As in kube-apiserver, an update leaves the spec as it is.
	send(t, admin, http.MethodPatch, path, `{spec: {signerName: example.com/b}}`).expect(t, http.StatusOK, `"signerName":"example.com/a"`)
	send(t, admin, http.MethodPatch, path+"/approval", `{status: {conditions: [{type: Approved, status: "True"}, {type: Denied, status: "True"}]}}`).
		expect(t, http.StatusUnprocessableEntity, "must specify at most one of")
	send(t, admin, http.MethodPatch, path+"/approval", `{status: {conditions: [{type: Approved, status: "True"}]}}`).
		expect(t, http.StatusOK, `"lastTransitionTime":"2`)
	certificate := func(content []byte) string { return `{status: {certificate: ` + encode(content) + `}}` }
	send(t, admin, http.MethodPatch, path+"/status", certificate(gen.RobotCertificate())).expect(t, http.StatusOK, encode(gen.RobotCertificate()))
	send(t, admin, http.MethodPatch, path+"/status", certificate(gen.RobotAuthority())).
		expect(t, http.StatusUnprocessableEntity, "updates may not modify existing certificate content")
}

func checkDaemonSets(t *testing.T, admin *rest.Config, path string) {
	t.Helper()
	manifest := func(name, more string) string {
		return fmt.Sprintf(`{metadata: {name: %s}, spec: {selector: {matchLabels: {app: a}},
			template: {metadata: {labels: {app: a}}, spec: {containers: [{name: a, image: "agent:1"}]}}, %s}}`, name, more)
	}
	checkFieldValidation(t, admin, path, manifest)
	created := send(t, admin, http.MethodPost, path, manifest("agent", ""))
	for _, defaulted := range []string{
		`"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":1,"maxSurge":0}}`, `"revisionHistoryLimit":10`,
		`"restartPolicy":"Always"`, `"imagePullPolicy":"IfNotPresent"`,
	} {
		created.expect(t, http.StatusCreated, defaulted)
	}
	send(t, admin, http.MethodPatch, path+"/agent", `{spec: {selector: {matchLabels: {app: b}}, template: {metadata: {labels: {app: b}}}}}`).
		expect(t, http.StatusUnprocessableEntity, "field is immutable")
	send(t, admin, http.MethodPatch, path+"/agent", `{spec: {minReadySeconds: 5}}`).expect(t, http.StatusOK, `"generation":2`)
}

// checkFieldValidation creates objects whose spec has an unknown field.
func checkFieldValidation(t *testing.T, admin *rest.Config, path string, manifest func(name, moreSpec string) string) {
	t.Helper()
	for mode, want := range map[string]struct {
		code     int
		text     string
		warnings []string
	}{
		"Ignore": {code: http.StatusCreated},
		"Warn":   {code: http.StatusCreated, warnings: []string{`299 - "unknown field \"spec.color\""`}},
		"Strict": {code: http.StatusBadRequest, text: `unknown field \"spec.color\"`},
	} {
		got := send(t, admin, http.MethodPost, path+"?fieldValidation="+mode, manifest(strings.ToLower(mode), "color: red"))
		got.expect(t, want.code, want.text)
		if diff := cmp.Diff(want.warnings, got.header.Values("Warning")); diff != "" {
			t.Errorf("%s with %s: warnings (-want +got):\n%s", path, mode, diff)
		}
	}
}
