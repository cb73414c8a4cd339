// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package manifests

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// documentedCommands returns the manual's commands from the one that matches first to the end of its block.
func documentedCommands(t *testing.T, first string) string {
	t.Helper()
	page, err := os.ReadFile("../../../docs/operations/kustomize.md")
	require.NoError(t, err)
	commands := regexp.MustCompile("(?m)^" + first + "[^`]*").FindString(string(page))
	if commands == "" {
		t.Fatalf("the manual lacks %q", first)
	}
	return commands
}

// The namespace has the CA keys and the volumes. No controller runs here, so a deleted one stays Terminating.
func TestOverlaysKeepTheirNamespace(t *testing.T) {
	t.Parallel()
	overlays := []struct{ overlay, base, namespace string }{
		{"renamed", "aggregated", "pinnace-system"}, {"standalone-nodeport", "standalone", "pinnace-standalone"},
	}
	for i, test := range overlays {
		t.Run(test.overlay, func(t *testing.T) {
			if test.overlay != "renamed" {
				require.FullRun(t)
			}
			c := newTools(t).commands(t)
			dir := artifacts + "/overlays/" + test.overlay
			wantKept := func(after string) {
				t.Helper()
				if phase := c.run(t, "kubectl get -o=jsonpath={.status.phase} namespace "+test.namespace); phase != "Active" {
					t.Fatalf("the namespace is %s after %s", phase, after)
				}
			}
			// This is the Namespace of v0.9.0, which nothing protects.
			_, err := c.try(t, "apiVersion: v1\nkind: Namespace\nmetadata: {name: "+test.namespace+"}", "kubectl apply -f=-")
			require.NoError(t, err)
			c.run(t, "kubectl apply --prune --all --prune-allowlist=core/v1/Namespace --wait=false -k="+dir)
			wantKept("an upgrade that prunes")

			adapt := strings.NewReplacer("artifacts/overlays/renamed", dir, "artifacts/aggregated", artifacts+"/"+test.base, "pinnace-system", test.namespace,
				"kubectl delete", "kubectl delete --wait=false", "'", "")
			follow := func(first string) {
				t.Helper()
				for command := range strings.Lines(adapt.Replace(documentedCommands(t, first))) {
					c.run(t, command)
				}
			}
			wantRemaining := func(want string) {
				t.Helper()
				if diff := cmp.Diff(want, c.run(t, "kubectl get --ignore-not-found -o=name -k="+dir)); diff != "" {
					t.Errorf("remaining objects (-want +got):\n%s", diff)
				}
			}
			namespace, policy := "namespace/"+test.namespace+"\n", ".admissionregistration.k8s.io/pinnace-"+test.base+"-namespace\n"
			protected := namespace + "validatingadmissionpolicy" + policy + "validatingadmissionpolicybinding" + policy
			awaitProtection := func(namespace string) {
				t.Helper()
				require.Until(t, "the policy to apply", func() bool {
					_, err := c.try(t, "", "kubectl delete --dry-run=server namespace "+namespace)
					return err != nil
				})
			}
			awaitProtection(test.namespace)

			follow("kubectl delete -k artifacts/overlays/renamed --selector")
			wantKept("the documented uninstallation")
			wantRemaining(protected)

			c.run(t, "kubectl apply -k="+dir)
			deleteAll := func(attempt string) {
				t.Helper()
				c.refuses(t, "", "kubectl delete --ignore-not-found --timeout=20s -k="+dir, "add --selector=app.kubernetes.io/name")
				wantKept(attempt + " uninstallation without the selector")
			}
			deleteAll("an")
			// Once a later policy applies, kube-apiserver has also seen the deletion of the first.
			other := overlays[1-i]
			c.run(t, "kubectl apply -f="+artifacts+"/"+other.base+"/namespace.yaml -f="+artifacts+"/"+other.base+"/namespace-policy.yaml")
			awaitProtection(other.namespace)
			deleteAll("a repeated")

			c.run(t, "kubectl apply -k="+dir)
			follow("kubectl label namespace pinnace-system")
			wantRemaining(namespace)
			if phase := c.run(t, "kubectl get -o=jsonpath={.status.phase} namespace "+test.namespace); phase != "Terminating" {
				t.Errorf("the namespace is %s after the steps that delete it", phase)
			}
		})
	}
}
