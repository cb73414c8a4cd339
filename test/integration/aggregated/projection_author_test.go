// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	admissionv1 "k8s.io/api/admission/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// TestAuthorsRequest checks that the cluster's rules for apps/v1 treat a request for a source like one for its native twin.
func TestAuthorsRequest(t *testing.T) {
	t.Parallel()
	c := startProjectionCluster(t)
	c.kubectl(t, "", "create", "-f", "testdata/author-policies.yaml")
	dir := t.TempDir()
	policy, log := filepath.Join(dir, "audit.yaml"), filepath.Join(dir, "audit.log")
	require.NoError(t, os.WriteFile(policy, []byte("apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: Metadata, users: [dev]}]"), 0o600))
	c.serve(t, enableProjection, "--daemonset-exempt-webhooks=prefixed-exempt,"+exemptWebhook, "--audit-policy-file="+policy, "--audit-log-path="+log)
	c.startControllers(t)
	c.runAll(t, map[string]func(*testing.T, daemonSetRef){
		"flux":           testRuleAboutTrackingKeys,
		"tracked":        testContentRuleAboutTrackingKeys,
		"annotations":    testRuleAboutAnnotations,
		"options":        testRuleAboutOptions,
		"real-requests":  testWebhookThatSkipsDryRuns,
		"named":          testRefusalNamesAuthor,
		"audited":        func(t *testing.T, source daemonSetRef) { testAuditedFinding(t, source, log) },
		"confined":       testMutationOfDevelopers,
		"confined-later": testMutationOfAdoption,
		"non-root":       testMutationAtCreation,
		"unauthorized":   testUnauthorizedRequestMeetsNoRule,
		"unreadable":     testUnreadableParameters,
		"detached":       testChangeOfDetachedSource,
	})
	t.Run("mutators", func(t *testing.T) { c.runAll(t, mutatorTests()) })
	t.Run("reviews", c.testReviews)
}

// expectTwinsRefused sends the developer's request for both twins, which must get the same refusal.
func (d daemonSetRef) expectTwinsRefused(request func(daemonSetRef) call, message string) {
	d.t.Helper()
	var got []string
	for _, twin := range d.twins() {
		a := send(d.t, d.cluster.developer, request(twin))
		got = append(got, fmt.Sprint(a.code, " ", strings.ReplaceAll(a.text("message"), `"`+twin.name+`"`, "NAME")))
	}
	if got[0] != got[1] || !strings.Contains(got[0], message) {
		d.t.Errorf("%+v: the source got %q, and its twin %q; want the same refusal with %q", request(d), got[0], got[1], message)
	}
}

// sendToTwins sends the developer's request for both twins. The source and its copy must then have the twin's spec.
func (d daemonSetRef) sendToTwins(request func(daemonSetRef) call) {
	d.t.Helper()
	for _, twin := range d.twins() {
		mustSend(d.t, d.cluster.developer, request(twin))
	}
	d.awaitCopy()
	want := d.twins()[1].get().Spec.Template.Spec
	for _, stored := range []daemonSetRef{d, d.native()} {
		if diff := cmp.Diff(want, stored.get().Spec.Template.Spec); diff != "" {
			d.t.Errorf("the pod spec of %s (-twin +got):\n%s", stored.path(), diff)
		}
	}
}

func creating(metadata string) func(daemonSetRef) call {
	return func(d daemonSetRef) call { return d.createCall(metadata) }
}

func patching(suffix, body string) func(daemonSetRef) call {
	return func(d daemonSetRef) call { return d.patchCall(suffix, body) }
}

func applying(image string) func(daemonSetRef) call {
	return func(d daemonSetRef) call { return d.applyCall(strings.Replace(d.manifest(""), "agent:1", image, 1)) }
}

// followAdvice runs the command that ends a message, for a manifest with the image.
func (d daemonSetRef) followAdvice(message, image string) {
	d.t.Helper()
	manifest := filepath.Join(d.t.TempDir(), "manifest.yaml")
	require.NoError(d.t, os.WriteFile(manifest, []byte("---\n"+strings.Replace(d.manifest(""), "agent:1", image, 1)), 0o600))
	_, command, found := strings.Cut(message, "run: ")
	if !found {
		d.t.Fatalf("%q has no command", message)
	}
	d.cluster.shell(d.t, strings.Replace(command, "MANIFEST", manifest, 1))
}

func testRuleAboutTrackingKeys(_ *testing.T, source daemonSetRef) {
	const refusal = "Flux manages this"
	source.sendToTwins(creating("labels: {kustomize.toolkit.fluxcd.io/name: agents}, annotations: {meta.helm.sh/release-name: a}"))
	for _, request := range []func(daemonSetRef) call{
		patching("", "{spec: {minReadySeconds: 1}}"),
		patching("", "{metadata: {labels: null}}"),
		patching("", "{metadata: {finalizers: [example.com/hold], annotations: {meta.helm.sh/release-name: null}}}"),
		patching("", adoptPatch),
		func(d daemonSetRef) call { return d.deleteCall("") },
		func(d daemonSetRef) call { return d.deleteCall("?propagationPolicy=Orphan") },
	} {
		source.expectTwinsRefused(request, refusal)
	}
	developer := source.cluster.developer
	for _, patch := range []string{"{metadata: {labels: null}}", "{metadata: {annotations: {meta.helm.sh/release-name: null}}}", adoptPatch} {
		source.expectError(developer, source.patchCall("/status", patch), http.StatusUnprocessableEntity, refusal)
	}
	mustSend(source.t, developer, source.patchCall("/status", "{status: {collisionCount: 1}}"))
	mustSend(source.t, developer, source.patchCall("", "{metadata: {finalizers: [example.com/hold]}}"))
	source.delete("Background")
	source.expectError(developer, source.patchCall("", "{metadata: {annotations: {meta.helm.sh/release-name: null}}}"), http.StatusUnprocessableEntity, refusal)
	mustSend(source.t, developer, source.patchCall("", "{metadata: {finalizers: ["+projectionPrefix+"native-daemonset]}}"))
}

func testContentRuleAboutTrackingKeys(_ *testing.T, source daemonSetRef) {
	source.expectTwinsRefused(creating("labels: {app.kubernetes.io/instance: a}"), "no instances")
	source.sendToTwins(creating(""))
}

func testRuleAboutAnnotations(_ *testing.T, source daemonSetRef) {
	source.sendToTwins(creating("annotations: {note: a}"))
	source.sendToTwins(patching("", "{spec: {minReadySeconds: 1}}"))
	source.expectTwinsRefused(patching("", "{metadata: {annotations: {note: b}}}"), "keep the annotations")
}

func testRuleAboutOptions(_ *testing.T, source daemonSetRef) {
	source.expectTwinsRefused(func(d daemonSetRef) call { return creation(d.collection()+"?fieldManager=by-hand", d.manifest("")) }, "use the pipeline")
	source.sendToTwins(applying("agent:1"))
	source.expectTwinsRefused(patching("?fieldManager=by-hand", "{spec: {minReadySeconds: 1}}"), "use the pipeline")
}

func testWebhookThatSkipsDryRuns(_ *testing.T, source daemonSetRef) {
	source.serveWebhook(nativeWebhook{name: "real.example.com", condition: "!request.dryRun",
		respond: func(_ context.Context, request *admissionv1.AdmissionRequest) admissionv1.AdmissionResponse {
			return admissionv1.AdmissionResponse{Allowed: !slices.Contains(request.UserInfo.Groups, "developers"), Result: &metav1.Status{Message: "no developers"}}
		}})
	source.expectTwinsRefused(creating(""), "no developers")
	mustSend(source.t, source.cluster.developer, creation(source.collection()+dryRun, source.manifest("")))
	source.start()
}

func testRefusalNamesAuthor(_ *testing.T, source daemonSetRef) {
	source.expectTwinsRefused(creating(""), "dev may not do this")
}

func testAuditedFinding(t *testing.T, source daemonSetRef, log string) {
	source.sendToTwins(creating(""))
	require.Until(t, "an audit event with both findings", func() bool {
		events, err := os.ReadFile(log)
		require.NoError(t, err)
		return slices.ContainsFunc(strings.Split(string(events), "\n"), func(event string) bool {
			return strings.Contains(event, "a developer wrote this") && strings.Contains(event, "a source was written")
		})
	})
}

func (d daemonSetRef) expectConfined() {
	d.t.Helper()
	d.awaitCopy()
	if got := d.native().get().Spec.Template.Spec.NodeSelector; got["pool"] != "developers" {
		d.t.Errorf("the copy has the node selector %v, want the developers' pool", got)
	}
}

func testMutationOfDevelopers(_ *testing.T, source daemonSetRef) {
	source.sendToTwins(creating(""))
	source.expectConfined()
	source.sendToTwins(patching("", "{spec: {template: {spec: {nodeSelector: null}}}}"))
	source.expectConfined()
}

// The rule is only about updates, which a creation that adopts or restores makes in the cluster.
func testMutationOfAdoption(t *testing.T, source daemonSetRef) {
	developer := source.cluster.developer
	source.start()
	exported := source.export()
	source.expectError(developer, source.patchCall("/status", adoptPatch), http.StatusForbidden, "Send the request without the subresource")
	source.expectError(developer, source.patchCall("/status", "{metadata: {labels: {a: b}}}"), http.StatusForbidden, "Send the request without the subresource")
	copied := source.native().export()
	source.orphan()
	mustSend(t, developer, source.createCall(adopting))
	source.expectConfined()

	source.remove()
	source.do(copied)
	mustSend(t, developer, exported)
	source.expectConfined()
}

// The rule also sets a field that storage normalizes, which must not invalidate the record.
func testMutationAtCreation(t *testing.T, source daemonSetRef) {
	source.sendToTwins(applying("agent:1"))
	source.sendToTwins(applying("agent:2"))
	if got := source.native().get().Spec.Template.Spec.SecurityContext; got.RunAsNonRoot == nil {
		t.Errorf("the copy has lost runAsNonRoot: %v", got)
	}
}

func testUnauthorizedRequestMeetsNoRule(t *testing.T, source daemonSetRef) {
	source.serveWebhook(nativeWebhook{name: "first.example.com", mutating: true, respond: func(context.Context, *admissionv1.AdmissionRequest) admissionv1.AdmissionResponse {
		return admissionv1.AdmissionResponse{Result: &metav1.Status{Message: "the webhook was called"}}
	}})
	source.expectError(source.cluster.user(t, "get"), source.createCall(""), http.StatusForbidden, "cannot create daemonsets.apps")
}

// Pinnace may not read the parameters of these policies.
func testUnreadableParameters(t *testing.T, source daemonSetRef) {
	const value = `add {apiGroup: "", resource: "serviceaccounts", namespace: "pinnace-system", name: "pinnace"} to policyParameters`
	c := source.cluster
	for _, name := range []string{"unreadable-denying", "unreadable-mutating"} {
		d := c.source(t, name)
		d.expectError(c.developer, d.createCall(""), http.StatusForbidden, value)
	}
	mustSend(t, c.developer, c.source(t, "unreadable-warning").createCall(""))

	// The cluster applies a policy that ignores the user.
	forAll := c.source(t, "unreadable-for-all")
	mustSend(t, c.developer, forAll.createCall(""))
	forAll.awaitCopy()
	if got := forAll.native().get().Spec.MinReadySeconds; got != 7 {
		t.Errorf("the copy has minReadySeconds %d, want 7", got)
	}

	csr := creation("/apis/certificates.pinnace.dev/v1/certificatesigningrequests", string(clientCSRs(t)("a")))
	source.expectError(c.admin, csr, http.StatusForbidden, value)
	// The revocation passes admission, and fails only later.
	source.expectError(c.admin, creation(renamedPKI+"/certificaterevocations", `{spec: {serialNumber: "0a"}}`), http.StatusUnprocessableEntity, "serialNumber")
}

func testChangeOfDetachedSource(t *testing.T, source daemonSetRef) {
	source = source.in("demo")
	native := source.native()
	source.start()
	native.patch("{metadata: {labels: {" + projectionPrefix + "source-uid: null}}}")
	native.setImage("agent:2")
	refusal := send(t, source.cluster.admin, source.imageCall("agent:3"))
	if refusal.code != http.StatusForbidden {
		t.Fatalf("a new image got %d, want 403: %s", refusal.code, refusal.raw)
	}
	source.expectWarnings(source.patchCall("", "{metadata: {annotations: {argocd.argoproj.io/tracking-id: a}}}"), "not projected")
	source.followAdvice(refusal.text("message"), "agent:3")
	source.awaitRollout()
	native.expect("agent:3", 3) // one write, so the pods were not rolled back first
}
