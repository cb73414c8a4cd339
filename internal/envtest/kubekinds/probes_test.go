// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds_test

import (
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// probe is a request that both servers get. It can be repeated.
type probe struct {
	// plugin is the admission plugin that puts effect into the response. It is empty for other probes.
	plugin, effect string
	// user is a name and its groups, or "anonymous". It defaults to an administrator.
	user string
	// ATTEMPT in the body differs in each repetition.
	method, path, body string
	// before has bodies that are sent first.
	before []string
}

// settleTime bounds the wait for the informers of admission plugins and authorizers.
const settleTime = 20 * time.Second

func TestEveryPluginHasAProbe(t *testing.T) {
	t.Parallel()
	all := newScenario(t).probes()
	for _, plugin := range pluginsBut("AlwaysDeny") {
		if !slices.ContainsFunc(all, func(p probe) bool { return p.plugin == plugin }) {
			t.Errorf("add a probe for %s", plugin)
		}
	}
}

func (config configuration) runProbes(theirs, ours client) {
	s := newScenario(theirs.T)
	for _, p := range s.objects() {
		want, got := p.send(theirs, 0), p.send(ours, 0)
		if want[:3] != got[:3] {
			ours.Errorf("%s %s:\nkube-apiserver: %s\nstand-in:       %s", p.method, p.path, want, got)
		}
	}
	attempt, deadline := 0, time.Now().Add(settleTime)
	for _, p := range s.probes() {
		for tries := 1; ; tries++ {
			attempt++
			want, got := p.send(theirs, attempt), p.send(ours, attempt)
			shown := !slices.Contains(config.shows, p.plugin) || strings.Contains(want, p.effect)
			if shown && want == got {
				break
			}
			if tries > 5 && time.Now().After(deadline) {
				ours.Errorf("%s %s as %q, with the effect %q of %q:\nkube-apiserver: %s\nstand-in:       %s",
					p.method, p.path, p.user, p.effect, p.plugin, want, got)
				break
			}
			time.Sleep(200 * time.Millisecond)
		}
	}
}

// varying matches generated names, UIDs, times, resource versions, tokens, and the IDs and parameters of keys.
var varying = regexp.MustCompile(`(kube-api-access|generated)-\w{5}|[0-9a-f-]{36}|\d{4}-\d\d-\d\dT[\d:.]+Z|"(kid|x|y|token|resourceVersion)":"[^"]*"|"jwks_uri":"https://[\d.:]+`)

// send returns the status code and the body of the response.
func (p probe) send(c client, attempt int) string {
	if user := strings.Fields(ts.OrDefault(p.user, "admin system:masters")); p.user == "anonymous" {
		c.config = rest.AnonymousClientConfig(c.config)
	} else {
		c = c.as(user[0], user[1:]...)
	}
	var response ts.Response
	for _, body := range append(slices.Clone(p.before), p.body) {
		response = c.send(p.method, p.path, strings.ReplaceAll(body, "ATTEMPT", fmt.Sprint(attempt)))
	}
	if kind, _, _ := unstructured.NestedString(response.Object, "details", "kind"); response.Code == http.StatusNotFound && kind == "" {
		return "404 for the resource" // client-go makes the same error of a Status and of plain text
	}
	text := response.Raw
	if response.Object != nil {
		unstructured.RemoveNestedField(response.Object, "metadata", "resourceVersion")
		unstructured.RemoveNestedField(response.Object, "metadata", "managedFields")
		var err error
		text, err = json.Marshal(response.Object)
		require.NoError(c, err)
	}
	return fmt.Sprint(response.Code, " ", varying.ReplaceAllString(string(text), "*"))
}

// writeAdmissionConfiguration configures the plugins that do not start without that.
func writeAdmissionConfiguration(t *testing.T) string {
	images := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		review, _ := io.ReadAll(r.Body) // the probe shows a failure
		w.Header().Set("Content-Type", ts.ContentJSON)
		fmt.Fprintf(w, `{"apiVersion": "imagepolicy.k8s.io/v1alpha1", "kind": "ImageReview", "status": {"allowed": %t}}`,
			!strings.Contains(string(review), "banned"))
	}))
	t.Cleanup(images.Close)
	dir := t.TempDir()
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: images.Certificate().Raw})
	kubeconfig, file := filepath.Join(dir, "images.kubeconfig"), filepath.Join(dir, "admission.yaml")
	require.NoError(t, kube.WriteKubeconfig(kubeconfig, &rest.Config{Host: images.URL, CAData: ca}))
	ts.WriteFile(t, file, `apiVersion: apiserver.config.k8s.io/v1
kind: AdmissionConfiguration
plugins:
- name: ImagePolicyWebhook
  configuration: {imagePolicy: {kubeConfigFile: "`+kubeconfig+`", allowTTL: 50, denyTTL: 50, retryBackoff: 500}}
- name: EventRateLimit
  configuration: {apiVersion: eventratelimit.admission.k8s.io/v1alpha1, kind: Configuration, limits: [{type: SourceAndObject, qps: 1, burst: 1}]}
`)
	return file
}
