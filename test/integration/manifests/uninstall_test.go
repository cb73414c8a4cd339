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

// documentedUninstall returns the manual's command that deletes an overlay, for another directory.
func documentedUninstall(t *testing.T, dir string) string {
	t.Helper()
	page, err := os.ReadFile("../../../docs/operations/aggregated.md")
	require.NoError(t, err)
	command := regexp.MustCompile(`(?m)^kubectl delete -k artifacts/overlays/renamed .*$`).FindString(string(page))
	if command == "" {
		t.Fatal("the manual does not delete an overlay")
	}
	return strings.Replace(command, "artifacts/overlays/renamed", dir, 1)
}

// The namespace has the CA keys and the volumes. No controller runs here, so a deleted one stays Terminating.
func TestOverlaysKeepTheirNamespace(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ overlay, namespace string }{{"renamed", "pinnace-system"}, {"standalone-nodeport", "pinnace-standalone"}} {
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

			c.run(t, documentedUninstall(t, dir)+" --wait=false")
			wantKept("the documented uninstallation")
			if diff := cmp.Diff("namespace/"+test.namespace+"\n", c.run(t, "kubectl get --ignore-not-found -o=name -k="+dir)); diff != "" {
				t.Errorf("remaining objects (-want +got):\n%s", diff)
			}
			awaitDeletable := func(want bool) {
				t.Helper()
				require.Until(t, "the policy to change", func() bool {
					_, err := c.try(t, "", "kubectl delete --dry-run=server namespace "+test.namespace)
					return (err == nil) == want
				})
			}
			awaitDeletable(true)

			c.run(t, "kubectl apply -k="+dir)
			awaitDeletable(false)
			c.refuses(t, "", "kubectl delete --wait=false -k="+dir, "add --selector=app.kubernetes.io/name")
			wantKept("an uninstallation without the selector")
			awaitDeletable(true)

			c.run(t, "kubectl apply -k="+dir)
			awaitDeletable(false)
			c.run(t, "kubectl label namespace "+test.namespace+" pinnace.dev/protected-")
			c.run(t, "kubectl delete --wait=false namespace "+test.namespace)
		})
	}
}
