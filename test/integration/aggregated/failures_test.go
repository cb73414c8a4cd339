// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"bufio"
	"flag"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

var allFailures = flag.Bool("all-failures", false, "run every row of TestSingleFailures, instead of one for each way to fail")

type failure struct {
	part, how string
	begin     func(victims, *testing.T)
	// target is the benchmark's limit for the recovery, in seconds. Zero means that no request may fail.
	target int
	// always selects the row without -all-failures.
	always bool
}

func failures() []failure {
	return []failure{
		{connectedReplica, "Killed", victims.killReplica, 15, false},
		{connectedReplica, "Frozen", victims.freezeReplica, 60, false},
		{connectedReplica, "Cut off from etcd", victims.cutOffFromEtcd, 30, true},
		{connectedReplica, "Cut off from kube-apiserver", victims.cutOffFromHost, 30, true},
		{leadingReplica, "Killed", victims.killReplica, 15, true},
		{leadingReplica, "Frozen", victims.freezeReplica, 60, false},
		{leadingReplica, "Cut off from etcd", victims.cutOffFromEtcd, 30, false},
		{leadingReplica, "Cut off from kube-apiserver", victims.cutOffFromHost, 30, false},
		{etcdFollower, "Killed", victims.killMember, 15, false},
		{etcdFollower, "Frozen", victims.freezeMember, 60, false},
		{etcdFollower, "Replaced by a learner", victims.replaceWithLearner, 0, true},
		{etcdLeader, "Killed", victims.killMember, 15, false},
		{etcdLeader, "Frozen", victims.freezeMember, 60, true},
		{etcdLeader, "Replaced by a learner", victims.replaceWithLearner, 0, false},
		{sharedNode, "Drained", victims.drain, 0, true},
		{usedAPIServer, "Killed", victims.killAPIServer, 20, true},
		{usedAPIServer, "Frozen", victims.freezeAPIServer, 20, true},
	}
}

// TestSingleFailures checks that the chart's defaults keep the API working while one part has failed. The rows share an
// installation, so each also shows that the part before it has come back.
func TestSingleFailures(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	c := startBusyCluster(t, 3)
	c.objects.kubectl(t, "", "create", "namespace", "agents")
	c.objects.kubectl(t, "", "create", "clusterrolebinding", "ann", "--clusterrole=cluster-admin", "--user=ann")
	// The log shows which replica leads.
	c.install(t, "--set=daemonSetNamespaces={agents},extraArgs={--v=2}")
	// Unlike system:masters, this user needs access reviews.
	user, err := c.cluster.User("ann")
	require.NoError(t, err)
	var results []interruption
	for _, f := range failures() {
		if f.always || *allFailures {
			t.Run(f.part+"/"+f.how, func(t *testing.T) { results = append(results, c.testFailure(t, f, user)) })
		}
	}
	t.Run("a slow kube-apiserver", c.testSlowAPIServer)
	if *recoveryPage != "" {
		writeRecoveryTable(t, results)
	}
}

func (c *busyCluster) testFailure(t *testing.T, f failure, user *rest.Config) interruption {
	c.awaitReadyPods(t, 2)
	chosen := c.chooseVictims(t, f.part)
	c.awaitServing(t)
	watched, unrelated := c.newNamespace(t), c.namespaceWithObjects(t)
	client := discovery.NewDiscoveryClientForConfigOrDie(user)
	revisions, sources := fmt.Sprintf(revisionsIn, watched), fmt.Sprintf(daemonSetsIn, "agents")
	loads := []*traffic{startTraffic(t, revisions, writeAndList(client.RESTClient(), revisions))}
	if f.part == usedAPIServer {
		// The leader's Leases and watches are on the failed connections too.
		loads = append(loads, startTraffic(t, renamedCSRsPath, signCSR(t, client.RESTClient())),
			startTraffic(t, sources, projectDaemonSet(client.RESTClient(), sources)))
	}
	awaitSteady := func() {
		for _, load := range loads {
			load.awaitSteady(t)
		}
	}
	awaitSteady()
	collections := listableCollections(t, client)
	watchReacted := watchFor(t, user, fmt.Sprintf(daemonSetsIn, watched), "during-the-fault")

	c.service.pin(nil)
	log, began := c.kubelet.logs(), time.Now()
	f.begin(chosen, t)
	awaitSteady()

	c.awaitServing(t)
	c.listWithoutWaiting(t, user, collections)
	c.awaitCode(t, http.StatusCreated, creation(fmt.Sprintf(daemonSetsIn, watched), "{metadata: {generateName: during-the-fault-}"+daemonSetSpecSuffix))
	require.Until(t, "an event, or the end of the watch", watchReacted.Load)
	c.wantServing(t, watched)
	c.checkHost(t, outageRow(t, "One replica, etcd member, kube-apiserver or node"), unrelated)

	if *recoveryPage != "" {
		time.Sleep(time.Until(began.Add(minMeasurement)))
	}
	var result interruption
	for _, load := range loads {
		load.stop()
		if lost := load.lost(c.awaitCode(t, http.StatusOK, call{path: load.collection})); len(lost) > 0 {
			t.Errorf("these acknowledged writes are lost: %q", lost)
		}
		got := load.interruptionSince(began)
		t.Logf("%s recovered after %s, with %d errors: %v", load.collection, got.took, len(got.errors), got.errors[:min(len(got.errors), 3)])
		result = interruption{took: max(result.took, got.took), errors: append(result.errors, got.errors...)}
	}
	if f.part == usedAPIServer {
		c.expectNoUnreadyReplica(t, log)
	}
	tolerated := loads[0].inFlightBefore(began) // the requests that are in flight can meet a drain or a change of etcd's leader
	if f.part == etcdFollower || f.part == usedAPIServer {
		tolerated = 0
	}
	if (f.target == 0 || f.part == usedAPIServer) && len(result.errors) > tolerated {
		t.Errorf("%d requests failed, want at most %d", len(result.errors), tolerated)
	}
	return result
}

// listableCollections returns the path of each kind that Pinnace can list.
func listableCollections(t *testing.T, client *discovery.DiscoveryClient) (paths []string) {
	t.Helper()
	for _, gv := range []string{renamedApps + "/v1", renamedCertificates + "/v1", pkiGroup + "/v1alpha1"} {
		list, err := client.ServerResourcesForGroupVersion(gv)
		require.NoError(t, err)
		for _, resource := range list.APIResources {
			if slices.Contains(resource.Verbs, "list") {
				paths = append(paths, "/apis/"+gv+"/"+resource.Name)
			}
		}
	}
	return paths
}

// listWithoutWaiting lists each kind once for each etcd member. Each kind has its own etcd client, which would wait 10 seconds
// for a frozen member.
func (c *busyCluster) listWithoutWaiting(t *testing.T, user *rest.Config, collections []string) {
	t.Helper()
	for _, path := range collections {
		for range c.etcd.EtcdMembers {
			// A check of the APIService that began on the failed replica can still mark it as unavailable.
			var list reply
			require.Until(t, "an available APIService", func() bool {
				list = send(t, user, call{path: path + "?limit=1&timeout=9s"})
				return list.code != http.StatusServiceUnavailable
			})
			if list.code != http.StatusOK {
				t.Errorf("GET %s: %d: %s", path, list.code, list.raw)
			}
		}
	}
}

// watchFor opens a watch. The result becomes true when an event has the text, or the watch ends.
func watchFor(t *testing.T, user *rest.Config, collection, text string) *atomic.Bool {
	t.Helper()
	response := open(t, user, call{path: collection + "?watch=true"})
	t.Cleanup(func() { _ = response.Body.Close() })
	if response.StatusCode != http.StatusOK {
		t.Fatalf("the watch has the status %s", response.Status)
	}
	var reacted atomic.Bool
	events := bufio.NewScanner(response.Body)
	go func() {
		defer reacted.Store(true)
		for events.Scan() {
			if strings.Contains(events.Text(), text) {
				return
			}
		}
	}()
	return &reacted
}
