// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/kubernetes"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// manualSection returns the text below a second-level heading of a page in docs/operations.
func manualSection(t *testing.T, page, heading string) string {
	t.Helper()
	content, err := os.ReadFile("../../../docs/operations/" + page)
	require.NoError(t, err)
	_, section, found := strings.Cut(string(content), "\n## "+heading+"\n")
	if !found {
		t.Fatalf("%s has no heading %q", page, heading)
	}
	section, _, _ = strings.Cut(section, "\n## ")
	return section
}

// outageRow returns a row of the outage table in the manual. It maps each column's heading to whether its cell says that this works.
func outageRow(t *testing.T, unavailable string) map[string]bool {
	t.Helper()
	var headings []string
	for line := range strings.Lines(manualSection(t, "availability.md", "Outages")) {
		cells := strings.Split(strings.Trim(line, "| \n"), " | ")
		if cells[0] == "Unavailable" {
			headings = cells
		}
		if slices.Contains(strings.Split(cells[0], "<br>"), unavailable) && len(cells) == len(headings) {
			row := map[string]bool{}
			for i := 1; i < len(cells); i++ {
				row[headings[i]] = strings.HasPrefix(cells[i], "Work")
			}
			return row
		}
	}
	t.Fatalf("the outage table has no row %q", unavailable)
	return nil
}

// testOutages checks the rows of the outage table that TestSingleFailures leaves, and again after kube-controller-manager has
// restarted during the outage.
func (c *busyCluster) testOutages(t *testing.T) {
	for _, outage := range []struct {
		unavailable string
		begin, end  func(*testing.T)
	}{
		{"All replicas", func(*testing.T) { c.kubelet.capacity.Store(0) }, func(*testing.T) { c.kubelet.capacity.Store(allPods) }},
		{"Pinnace's etcd, or its quorum", c.breakQuorum, c.restoreQuorum},
		{"Pinnace's credential, or its permission to review access", c.invalidateTokens, c.replacePods},
	} {
		passed := t.Run(outage.unavailable, func(t *testing.T) {
			row := outageRow(t, outage.unavailable)
			before := c.namespaceWithObjects(t)
			after := c.namespaceWithObjects(t)
			outage.begin(t)
			c.awaitReadyPods(t, 0)
			t.Run("running controllers", func(t *testing.T) { c.checkHost(t, row, before) })
			require.NoError(t, c.cluster.StopControllerManager(t.Context()))
			c.startControllerManager(t)
			t.Run("restarted controllers", func(t *testing.T) { c.checkHost(t, row, after) })

			outage.end(t)
			c.awaitReadyPods(t, 2)
			c.awaitServing(t)
			for _, namespace := range []string{before, after} {
				c.awaitNamespaceDeleted(t, namespace)
				if list := mustSend(t, c.config, call{path: fmt.Sprintf(daemonSetsIn, namespace)}); list.field("items.0") != nil {
					t.Errorf("the object outlived its namespace: %s", list.raw)
				}
			}
		})
		if !passed {
			return
		}
	}
	c.wantServing(t, "recovered")
}

// invalidateTokens has the effect of a new service account key: a token is valid only for the UID of its ServiceAccount.
func (c *busyCluster) invalidateTokens(t *testing.T) {
	accounts := kubernetes.NewForConfigOrDie(c.config).CoreV1().ServiceAccounts(releaseNamespace)
	account, err := accounts.Get(t.Context(), "pinnace", metav1.GetOptions{})
	require.NoError(t, err)
	require.NoError(t, accounts.Delete(t.Context(), account.Name, metav1.DeleteOptions{}))
	account.ResourceVersion = ""
	_, err = accounts.Create(t.Context(), account, metav1.CreateOptions{})
	require.NoError(t, err)
}

func (c *busyCluster) replacePods(t *testing.T) {
	require.NoError(t, kubernetes.NewForConfigOrDie(c.config).CoreV1().Pods(releaseNamespace).
		DeleteCollection(t.Context(), metav1.DeleteOptions{}, metav1.ListOptions{LabelSelector: "app.kubernetes.io/name=pinnace"}))
}

func (c *busyCluster) breakQuorum(t *testing.T) {
	require.NoError(t, c.etcd.StopEtcdMembers(t.Context(), 2))
}

func (c *busyCluster) restoreQuorum(t *testing.T) {
	require.NoError(t, c.etcd.StopEtcd(t.Context()))
	require.NoError(t, c.etcd.StartEtcd(t.Context()))
}

func (c *busyCluster) namespaceWithObjects(t *testing.T) string {
	t.Helper()
	in := c.newNamespace(t)
	c.create(t, fmt.Sprintf(daemonSetsIn, in), "name: a")
	c.create(t, fmt.Sprintf(configMapsIn, in), "name: a")
	return in
}

// checkHost checks every cell of a row. It deletes the given namespace.
func (c *busyCluster) checkHost(t *testing.T, row map[string]bool, namespace string) {
	checks := map[string]func(t *testing.T, works bool){
		"Pinnace's groups":   c.checkRequests,
		"Discovery":          c.checkDiscovery,
		"Namespace deletion": func(t *testing.T, works bool) { c.checkNamespaceDeletion(t, works, namespace) },
		"Garbage collection": c.checkGarbageCollection,
		"Quotas":             c.checkQuota,
	}
	if len(row) != len(checks) {
		t.Fatalf("the table has the columns %v, but there are %d checks", row, len(checks))
	}
	// The checks mostly wait, so they use goroutines instead of t.Parallel, which -parallel would limit.
	var wg sync.WaitGroup
	for heading, works := range row {
		wg.Go(func() { t.Run(heading, func(t *testing.T) { checks[heading](t, works) }) })
	}
	wg.Wait()
}

func (c *busyCluster) checkRequests(t *testing.T, works bool) {
	code := http.StatusServiceUnavailable
	if works {
		code = http.StatusOK
	}
	c.awaitCode(t, code, call{path: fmt.Sprintf(daemonSetsIn, "default")})
}

// undiscoverable returns those of Pinnace's groups that clients cannot discover. The host's own groups must always be there.
func (c *busyCluster) undiscoverable(t *testing.T) []string {
	t.Helper()
	_, lists, err := discovery.NewDiscoveryClientForConfigOrDie(c.config).ServerGroupsAndResources()
	if !discovery.IsGroupDiscoveryFailedError(err) {
		require.NoError(t, err)
	}
	found := map[string]bool{}
	for _, list := range lists {
		found[list.GroupVersion] = len(list.APIResources) > 0
	}
	if !found["v1"] || !found["apps/v1"] {
		t.Fatalf("the host's groups are not discoverable: %v", err)
	}
	own := []string{renamedApps + "/v1", renamedCertificates + "/v1", pkiGroup + "/v1alpha1"}
	return slices.DeleteFunc(own, func(gv string) bool { return found[gv] })
}

func (c *busyCluster) checkDiscovery(t *testing.T, works bool) {
	want := 3
	if works {
		want = 0
	}
	require.Eventually(t, func() error {
		if missing := c.undiscoverable(t); len(missing) != want {
			return fmt.Errorf("discovery fails for %q, want %d groups", missing, want)
		}
		return nil
	})
}

func (c *busyCluster) checkNamespaceDeletion(t *testing.T, works bool, namespace string) {
	path := namespaces + "/" + namespace
	mustSend(t, c.config, call{method: http.MethodDelete, path: path})
	c.awaitCode(t, http.StatusNotFound, call{path: fmt.Sprintf(configMapsIn, namespace) + "/a"})
	if works {
		c.awaitCode(t, http.StatusNotFound, call{path: path})
		return
	}
	c.objects.await(t, path, "a condition about discovery", func(a reply) bool {
		return strings.Contains(string(a.raw), `"type":"NamespaceDeletionDiscoveryFailure","status":"True"`)
	})
}

func (c *busyCluster) checkGarbageCollection(t *testing.T, works bool) {
	if !works {
		t.Fatal("no outage is expected to stop garbage collection")
	}
	configMaps := fmt.Sprintf(configMapsIn, c.newNamespace(t))
	uid := c.create(t, configMaps, "name: owner").text("metadata.uid")
	c.create(t, configMaps, fmt.Sprintf("name: dependent, ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: owner, uid: %q}]", uid))
	mustSend(t, c.config, call{method: http.MethodDelete, path: configMaps + "/owner"})
	c.awaitCode(t, http.StatusNotFound, call{path: configMaps + "/dependent"})
}

// checkQuota needs the quota controller twice: to count a new quota, and to release what a deleted object has used.
func (c *busyCluster) checkQuota(t *testing.T, works bool) {
	if !works {
		t.Fatal("no outage is expected to stop quotas")
	}
	core := "/api/v1/namespaces/" + c.newNamespace(t)
	mustSend(t, c.config, creation(core+"/resourcequotas", "{metadata: {name: q}, spec: {hard: {secrets: 1}}}"))
	c.objects.await(t, core+"/resourcequotas/q", "the usage", func(a reply) bool { return a.text("status.used.secrets") == "0" })
	// Admission enforces the quota once its cache has that status.
	create := creation(core+"/secrets", "{metadata: {generateName: counted-}}")
	c.awaitCode(t, http.StatusForbidden, create)
	mustSend(t, c.config, call{method: http.MethodDelete, path: core + "/secrets"})
	c.awaitCode(t, http.StatusCreated, create)
}
