// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// TestCopiesAfterDataLoss follows copies and their clones through a loss of data. Only the namespace demo has the policy for copies.
func TestCopiesAfterDataLoss(t *testing.T) {
	t.Parallel()
	c := startProjectionCluster(t)
	in := func(t *testing.T, name string) daemonSetRef { return c.source(t, name).in("demo") }
	t.Run("before", func(t *testing.T) {
		c.serve(t, enableProjection)
		c.startControllers(t)
		for _, name := range []string{"original", "advised", "stripped", "stalled"} {
			in(t, name).start()
		}
		c.source(t, "elsewhere").in("webhooks").start()
		in(t, "original").awaitCopyPolicy()
		t.Run("a clone is not guarded", func(t *testing.T) { testClones(t, in(t, "original")) })
		t.Run("a copy is guarded without its other marks", func(t *testing.T) {
			native := in(t, "stripped").native()
			native.patch("{metadata: {managedFields: [{}], annotations: {" + projectionPrefix + "source: null}}}")
			native.expectError(c.admin, native.imageCall("agent:2"), http.StatusForbidden, "is a copy")
		})
		t.Run("the table shows a stalled source", func(t *testing.T) { testStalledTable(t, in(t, "stalled"), in(t, "original")) })
	})
	t.Run("without projection", func(t *testing.T) {
		c.serve(t)
		in(t, "stalled").wantReadyCell("Stalled")
	})
	t.Run("after", func(t *testing.T) {
		c.serve(t, enableProjection, "--etcd-prefix=/empty")
		t.Run("a clone has no missing source", func(t *testing.T) { testClonesAreNotReported(t, in(t, "original")) })
		t.Run("doctor's advice", func(t *testing.T) {
			native := in(t, "advised").native()
			found := c.findings(t, "demo/advised ")
			if len(found) != 1 || found[0].Command == "" {
				t.Fatalf("doctor reports %+v, want one finding with a command", found)
			}
			c.shell(t, found[0].Command)
			native.expectAbsent()
		})
	})
	t.Run("uninstalled", func(t *testing.T) {
		c.kubectl(t, "", "delete", "-f", "../../../artifacts/components/daemonsets/policy.yaml")
		original := in(t, "original").native()
		require.Until(t, "the policy is gone", func() bool {
			return send(t, c.admin, original.patchCall(dryRun, "{spec: {minReadySeconds: 1}}")).code == http.StatusOK
		})
		page, err := os.ReadFile("../../../docs/operations/helm.md")
		require.NoError(t, err)
		command := regexp.MustCompile("(?s)```sh\n(kubectl \\w+ daemonsets.apps .*?)\nkubectl delete clustertrustbundles").FindSubmatch(page)
		if command == nil {
			t.Fatal("helm.md has no command that deletes the copies")
		}
		c.shell(t, string(command[1]))
		got := strings.Fields(c.kubectl(t, "", "get", "daemonsets.apps", "-A", "-o=jsonpath={range .items[*]}{.metadata.namespace}/{.metadata.name} {end}"))
		if diff := cmp.Diff([]string{"agents/original", "demo/kept", "demo/renamed", "demo/replaced", "demo/stalled"}, got); diff != "" {
			t.Errorf("the remaining DaemonSets (-want +got):\n%s", diff)
		}
	})
}

// testClones leaves native DaemonSets that users have made from the YAML of a copy.
func testClones(t *testing.T, source daemonSetRef) {
	c := source.cluster
	for name, command := range map[string]string{
		"renamed":  `-o yaml | sed 's/name: original/name: renamed/; s/app: original/app: renamed/'`,
		"replaced": `-o yaml | sed 's/original/replaced/g'`,
		"kept":     `-o yaml --show-managed-fields | sed 's/name: original/name: kept/; s/app: original/app: kept/'`,
	} {
		c.shell(t, "kubectl get -n demo ds/original "+command+" | kubectl create -f -")
		clone := c.source(t, name).in("demo").native()
		for _, request := range []call{clone.imageCall("agent:2"), {method: http.MethodDelete, path: clone.path() + dryRun}} {
			if a := send(t, c.admin, request); a.code != http.StatusOK {
				t.Errorf("%s %s: got %d: %s", request.method, request.path, a.code, a.raw)
			}
		}
	}
	c.shell(t, "kubectl get -n demo ds/original -o yaml | sed 's/namespace: demo/namespace: agents/' | kubectl create -f -")
	source.native().expectError(c.admin, source.native().imageCall("agent:2"), http.StatusForbidden, "is a copy")
}

func testClonesAreNotReported(t *testing.T, source daemonSetRef) {
	c := source.cluster
	copies := []string{"advised", "original", "stripped"}
	for _, name := range copies {
		c.source(t, name).in("demo").native().awaitEvent("SourceMissing", name)
	}
	var reported []string
	for _, finding := range c.findings(t, "SourceMissing") {
		reported = append(reported, regexp.MustCompile(`\w+/\w+`).FindString(finding.Message))
	}
	if diff := cmp.Diff([]string{"demo/advised", "demo/original", "webhooks/elsewhere"}, reported); diff != "" {
		t.Errorf("the DaemonSets that doctor reports (-want +got):\n%s", diff)
	}
	events := strings.Fields(c.kubectl(t, "", "get", "events", "-n=demo", "--field-selector=reason=SourceMissing", "-o=jsonpath={.items[*].involvedObject.name}"))
	if diff := cmp.Diff(copies, slices.Compact(slices.Sorted(slices.Values(events)))); diff != "" {
		t.Errorf("the DaemonSets with the Event (-want +got):\n%s", diff)
	}
}

// testStalledTable leaves a stalled source whose counters say that two pods are ready.
func testStalledTable(t *testing.T, source, healthy daemonSetRef) {
	source.native().patch("{metadata: {labels: {" + projectionPrefix + "source-uid: null}}}")
	source.awaitProblem("NameConflict", "")
	source.wantReadyCell("Stalled")
	healthy.wantReadyCell("2")
}

// wantReadyCell checks the column READY of the object, its status and its list.
func (d daemonSetRef) wantReadyCell(want string) {
	d.t.Helper()
	for _, selection := range []string{d.name, d.name + " --subresource=status", "--field-selector=metadata.name=" + d.name} {
		row := d.cluster.kubectl(d.t, "", strings.Fields("get daemonsets."+d.group+" --no-headers -n "+d.namespace+" "+selection)...)
		if cells := strings.Fields(row); len(cells) != 8 || cells[3] != want {
			d.t.Errorf("kubectl get %s printed %q, want READY %s", selection, row, want)
		}
	}
}
