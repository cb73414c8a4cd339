// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

var (
	disruptFor       = flag.Duration("disrupt-for", 0, "repeat the disruptions of TestBusyControlPlane for this long, instead of once")
	disruptionSeed   = flag.Uint64("disruption-seed", 1, "seed of the writes and disruptions of TestBusyControlPlane")
	availabilityPage = flag.String("availability-page", "", "write the failure rates of TestBusyControlPlane to this Markdown file")
)

// TestBusyControlPlane follows one Helm release with its default priority levels, in a cluster with default flow control.
func TestBusyControlPlane(t *testing.T) {
	t.Parallel()
	c := startBusyCluster(t, 1)
	for _, phase := range []struct {
		name string
		run  func(*testing.T)
	}{
		{"install", c.installForBursts},
		{"priority levels", c.testPriorityLevels},
		{"burst in a full level", c.testBurstInFullLevel},
		{"burst behind a slow webhook", c.testBurstBehindSlowWebhook},
		{"disruptions", c.testDisruptions},
	} {
		if !t.Run(phase.name, phase.run) {
			return
		}
	}
}

func (c *busyCluster) installForBursts(t *testing.T) {
	for _, namespace := range []string{"agents", "bursts", "slow", "unlisted", "native", "clients"} {
		mustSend(t, c.config, creation(namespaces, "{metadata: {name: "+namespace+"}}"))
	}
	c.objects.kubectl(t, "", "create", "clusterrolebinding", "clients", "--clusterrole=cluster-admin", "--group=system:serviceaccounts:clients")
	c.install(t, "--set=daemonSetNamespaces={agents,bursts,slow}",
		`--set-json=policyParameters=[{"resource": "configmaps", "namespace": "agents", "name": "limits"}]`)
	c.wantServing(t, "installed")
}

// serviceAccount returns a client for a new service account that may do anything, but is not exempt from flow control. It has its
// own connection, to the URL that target returns.
func (c *busyCluster) serviceAccount(t *testing.T, name string, target func() string) rest.Interface {
	t.Helper()
	mustSend(t, c.config, creation(namespaces+"/clients/serviceaccounts", "{metadata: {name: "+name+"}}"))
	config, err := c.cluster.ServiceAccountToken(t.Context(), "clients", name)
	require.NoError(t, err)
	config.Host, err = new(link).relay(t.Context(), target)
	require.NoError(t, err)
	config.Timeout = time.Minute
	config.WarningHandler = rest.NoWarnings{}
	config.Proxy = func(*http.Request) (*url.URL, error) { return nil, nil } // client-go then shares no transport
	client := discovery.NewDiscoveryClientForConfigOrDie(config).RESTClient()
	require.Eventually(t, func() error { return client.Get().AbsPath(namespaces, "clients").Do(t.Context()).Error() })
	return client
}

// testDisruptions writes renamed and native objects alike, behind two kube-apiservers, while the disruptions happen in a random order.
func (c *busyCluster) testDisruptions(t *testing.T) {
	first, second := c.cluster, c.addAPIServer(t)
	c.apiServers.use(first, second)
	requests := newRequestLog()
	writers := c.newWriters(t, requests)
	var running sync.WaitGroup
	stop := make(chan struct{})
	stopWriters := sync.OnceFunc(func() {
		close(stop)
		running.Wait()
	})
	defer stopWriters()
	for i, w := range writers {
		running.Go(func() { w.run(t, rand.New(rand.NewPCG(*disruptionSeed, uint64(i+1))), stop) })
	}

	bursts := c.serviceAccount(t, "bursts", c.apiServers.next)
	disruptions := []struct {
		name string
		run  func()
	}{
		{burstPhase, func() { c.burstOfEachGroup(t, bursts, requests) }},
		{rolloutPhase, func() { c.restartPods(t) }},
		{restartPhase, func() { c.restartAPIServer(t, first, second) }},
		{restartPhase, func() { c.restartAPIServer(t, second, first) }},
	}
	random := rand.New(rand.NewPCG(*disruptionSeed, 0))
	rounds := 0
	for began := time.Now(); rounds == 0 || time.Since(began) < *disruptFor; rounds++ {
		for _, i := range random.Perm(len(disruptions)) {
			time.Sleep(time.Duration(1+random.IntN(3+5*min(rounds, 1))) * time.Second)
			t.Logf("round %d, after %s: %s", rounds+1, time.Since(began).Round(time.Second), disruptions[i].name)
			requests.during(disruptions[i].name, disruptions[i].run)
		}
	}
	stopWriters()

	for _, w := range writers {
		w.verify(t, c.config)
	}
	requests.expectDocumentedFailures(t)
	t.Logf("seed %d:\n%s", *disruptionSeed, requests.table())
	if *availabilityPage != "" && !t.Failed() {
		// The native kinds' writers are the unrelated service accounts of a renamed burst.
		t.Logf("bursts: target \"no native write over 3 s\", met: %t", requests.counts[requestClass{phase: burstPhase}].slowest <= 3*time.Second)
		writeResults(t, *availabilityPage, "bench-availability", requests.table(), fmt.Sprintf("Seed: %d. Rounds: %d, in %.0f minutes.", *disruptionSeed, rounds, disruptFor.Minutes()))
	}
}

// newWriters returns a writer for each kind. A renamed kind shares its connection with the native one, so that both meet the same
// restarts.
func (c *busyCluster) newWriters(t *testing.T, requests *requestLog) []*writer {
	daemonSets, csrs := c.serviceAccount(t, "daemonsets", c.apiServers.next), c.serviceAccount(t, "csrs", c.apiServers.next)
	csr := clientCSRs(t)
	return []*writer{
		{client: daemonSets, log: requests, collection: fmt.Sprintf(daemonSetsIn, "agents"), manifest: podlessDaemonSet, result: `"type":"Projected","status":"True"`},
		{client: daemonSets, log: requests, collection: nativeDaemonSetsPath("native"), manifest: podlessDaemonSet},
		{client: csrs, log: requests, collection: renamedCSRsPath, manifest: csr, approves: true, result: `"certificate":"`},
		{client: csrs, log: requests, collection: nativeCSRsPath, manifest: csr, approves: true},
	}
}

// burstOfEachGroup creates renamed DaemonSets and then native ones, and removes both again.
func (c *busyCluster) burstOfEachGroup(t *testing.T, client rest.Interface, requests *requestLog) {
	prefix := fmt.Sprint("burst-", time.Now().Unix())
	for _, collection := range []string{fmt.Sprintf(daemonSetsIn, "bursts"), nativeDaemonSetsPath("bursts")} {
		burst(prefix, func(name string) {
			requests.send(collection, func() rest.Result { return createObject(t.Context(), client, collection, podlessDaemonSet(name)) })
		})
		if list := mustSend(t, c.config, call{path: collection}); strings.Count(string(list.raw), `"metadata":{"name":"`+prefix) != burstSize {
			t.Errorf("%s lacks objects of the burst", collection)
		}
		// On a busy machine, one request's time is not enough for the whole collection. The next one deletes the rest.
		var deleted reply
		require.Until(t, "a deletion within the request's time", func() bool {
			deleted = send(t, c.config, call{method: http.MethodDelete, path: collection})
			return deleted.code != http.StatusGatewayTimeout
		})
		if deleted.code != http.StatusOK {
			t.Fatalf("deleting %s: %d: %s", collection, deleted.code, deleted.raw)
		}
		c.objects.await(t, collection+"?limit=1", "the deletion", func(a reply) bool { return a.code == http.StatusOK && a.field("items.0") == nil })
	}
}

// restartPods replaces Pinnace's pods in a rolling update.
func (c *busyCluster) restartPods(t *testing.T) {
	t.Helper()
	c.objects.kubectl(t, "", "rollout", "restart", "--namespace="+releaseNamespace, "deployment/pinnace")
	c.objects.kubectl(t, "", "rollout", "status", "--namespace="+releaseNamespace, "deployment/pinnace", "--timeout="+require.Timeout.String())
	c.awaitReadyPods(t, 2)
}
