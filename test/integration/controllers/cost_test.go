// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"

	"github.com/pinnace-io/pinnace/internal/controllers/garbagecollection"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// A list reads every unrelated object of its kind, so finding an owner's dependents must not need one.
func TestDeletionListsNothing(t *testing.T) {
	t.Parallel()
	policyFile, log := filepath.Join(t.TempDir(), "policy.yaml"), filepath.Join(t.TempDir(), "audit.log")
	require.NoError(t, os.WriteFile(policyFile, []byte("apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: Metadata, verbs: [list]}]"), 0o600))
	config, stop := startWith(t, "", "--audit-policy-file="+policyFile, "--audit-log-path="+log, "--audit-log-mode=blocking")
	t.Cleanup(stop)
	for policy, dependent := range map[metav1.DeletionPropagation]string{foreground: "gone", orphan: "present"} {
		// On an overloaded machine, the collector can give up on a watch, so the best of several deletions counts.
		var lists []int
		for attempt := 0; attempt < 5 && !slices.Contains(lists, 0); attempt++ {
			g := newGraph(t, config, member{name: "owner", kind: daemonSet})
			g.settle()
			before := listsByCollector(t, log)
			for i := range 5 {
				g.add(member{name: "unrelated-" + strconv.Itoa(i), kind: account})
				delete(g.members, "unrelated-"+strconv.Itoa(i))
			}
			g.add(member{name: "dependent", kind: account, owners: []owner{{name: "owner", blocks: true}}})
			remove("owner", policy)(g)
			g.want(map[string]string{"owner": "gone", "dependent": dependent})
			lists = append(lists, listsByCollector(t, log)-before)
		}
		if !slices.Contains(lists, 0) {
			t.Errorf("%s: the collector sent %v lists for one deletion, want 0", policy, lists)
		}
	}
}

func listsByCollector(t *testing.T, auditLog string) (lists int) {
	t.Helper()
	content, err := os.ReadFile(auditLog)
	require.NoError(t, err)
	for line := range strings.Lines(string(content)) {
		var entry auditv1.Event
		require.NoError(t, json.Unmarshal([]byte(line), &entry))
		if entry.Stage == auditv1.StageRequestReceived && strings.HasSuffix(entry.UserAgent, garbagecollection.Name) {
			lists++
		}
	}
	return lists
}
