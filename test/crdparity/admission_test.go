// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crdparity

import (
	"context"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	admissionv1 "k8s.io/api/admission/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/envtest"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// review is a webhook. It reports the objects that it receives as warnings, and applies the patch in the annotation "patch".
func review(w http.ResponseWriter, r *http.Request) {
	var message admissionv1.AdmissionReview
	if err := json.NewDecoder(r.Body).Decode(&message); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	message.Response = &admissionv1.AdmissionResponse{UID: message.Request.UID, Allowed: true}
	for i, raw := range [][]byte{message.Request.Object.Raw, message.Request.OldObject.Raw} {
		var seen unstructured.Unstructured
		_ = json.Unmarshal(raw, &seen.Object) // one of the objects may be absent
		if patch := seen.GetAnnotations()["patch"]; i == 0 && patch != "" && r.URL.Path == "/mutate" {
			message.Response.Patch, message.Response.PatchType = []byte(patch), new(admissionv1.PatchTypeJSONPatch)
		}
		delete(seen.Object, "metadata")
		content, _ := json.Marshal(seen.Object)
		message.Response.Warnings = append(message.Response.Warnings, fmt.Sprintf("%s %d %s", r.URL.Path, i, content))
	}
	_ = json.NewEncoder(w).Encode(message)
}

const (
	widgetRules = `[{apiGroups: [toys.example.com], apiVersions: [v1], resources: [widgets, widgets/status], operations: ["*"]}]`
	webhook     = `
metadata: {name: review}
webhooks:
  - {name: review.example.com, sideEffects: None, admissionReviewVersions: [v1], timeoutSeconds: 30, clientConfig: {url: "%s", caBundle: %s}, rules: %s}`
	policy = `
metadata: {name: zero}
spec:
  matchConstraints: {resourceRules: ` + widgetRules + `}
  validations: [{expression: "object == null || !has(object.spec.serial) || object.spec.serial != ''", message: the serial is empty}]`
	binding = "{metadata: {name: zero}, spec: {policyName: zero, validationActions: [Deny]}}"
)

// testAdmission runs the server in aggregated mode, behind a second kube-apiserver, because only there do webhooks and policies apply.
func (s *servers) testAdmission(t *testing.T, example object) {
	host := &kube.Cluster{}
	require.NoError(t, host.Start(t.Context()))
	t.Cleanup(func() { require.NoError(t, host.Stop(context.WithoutCancel(t.Context()))) })
	config, err := clientcmd.BuildConfigFromFlags("", host.Kubeconfig())
	require.NoError(t, err)
	start(t, &envtest.Environment{Cluster: config, Program: *program, Extension: options.Extension{Name: "crdparity"}, Args: []string{"--api-group-suffix="}})
	s = &servers{oracle: s.oracle, pinnace: connect(t, host.Kubeconfig(), "")}

	hook := httptest.NewTLSServer(http.HandlerFunc(review))
	defer hook.Close()
	ca := encode(t, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: hook.Certificate().Raw}))
	for plural, manifest := range map[string]string{
		"mutatingwebhookconfigurations":     fmt.Sprintf(webhook, hook.URL+"/mutate", ca, widgetRules),
		"validatingwebhookconfigurations":   fmt.Sprintf(webhook, hook.URL+"/validate", ca, widgetRules),
		"validatingadmissionpolicies":       policy,
		"validatingadmissionpolicybindings": binding,
	} {
		s.expect(t, http.StatusCreated, request{method: http.MethodPost, path: "/apis/admissionregistration.k8s.io/v1/" + plural, body: parse(t, []byte(manifest))})
	}
	withPatch := func(patch string) object {
		widget := unstructured.Unstructured{Object: widgets.named(example, "v1", "admitted")}
		widget.SetAnnotations(map[string]string{"patch": patch})
		return widget.Object
	}
	create := func(patch string) request {
		return request{method: http.MethodPost, path: widgets.path("v1"), query: "dryRun=All", body: withPatch(patch)}
	}
	const emptySerial = `[{"op":"add","path":"/spec/serial","value":""}]`
	for _, on := range []server{s.oracle, s.pinnace} {
		require.Until(t, "the webhooks and the policy to apply", func() bool {
			r := create("")
			r.contentType = "application/json"
			return len(on.send(t, r, encode(t, r.body)).Warnings) == 4 && on.send(t, r, encode(t, withPatch(emptySerial))).Code == http.StatusUnprocessableEntity
		})
	}

	item := widgets.path("v1", "admitted")
	s.expect(t, http.StatusCreated, request{method: http.MethodPost, path: widgets.path("v1"), body: withPatch("")})
	for patch, code := range map[string]int{
		`[{"op":"add","path":"/spec/interval","value":"90s"}]`:      http.StatusOK,
		`[{"op":"add","path":"/spec/open/unknown","value":false}]`:  http.StatusOK,
		`[{"op":"add","path":"/spec/unknown","value":1}]`:           http.StatusOK,
		`[{"op":"remove","path":"/spec/enabled"}]`:                  http.StatusOK,
		`[{"op":"add","path":"/spec/replicas","value":"many"}]`:     http.StatusUnprocessableEntity,
		`[{"op":"add","path":"/spec/replicas","value":11}]`:         http.StatusUnprocessableEntity,
		`[{"op":"add","path":"/status","value":{"phase":"Ready"}}]`: http.StatusOK,
		emptySerial: http.StatusUnprocessableEntity,
	} {
		t.Run(patch, func(t *testing.T) {
			s.compare(t, create(patch))
			s.expect(t, code, request{method: http.MethodPut, path: item, query: "dryRun=All", body: withPatch(patch), current: true})
		})
	}
	s.expect(t, http.StatusOK, request{method: http.MethodPatch, path: item, query: "fieldManager=a", contentType: applyPatch, body: withPatch("")})
	s.expect(t, http.StatusOK, request{method: http.MethodPatch, path: item + "/status", contentType: mergePatch, body: `{"status":{"replicas":0}}`})
	s.expect(t, http.StatusOK, request{method: http.MethodDelete, path: item})
}
