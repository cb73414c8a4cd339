// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"fmt"
	"net/http"
	"regexp"
	"sync"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admission/v1"
	appsv1 "k8s.io/api/apps/v1"
	flowcontrolv1 "k8s.io/api/flowcontrol/v1"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const (
	burstSize      = 100
	priorityLevels = "/apis/flowcontrol.apiserver.k8s.io/v1/prioritylevelconfigurations/"
)

// burst calls write with many names at once, and returns when all calls have.
func burst(prefix string, write func(name string)) {
	var writes sync.WaitGroup
	for i := range burstSize {
		writes.Go(func() { write(fmt.Sprint(prefix, "-", i)) })
	}
	writes.Wait()
}

// expectBurstToSucceed creates DaemonSets, and accepts no 429 either.
func expectBurstToSucceed(t *testing.T, client rest.Interface, namespace string) {
	burst("burst", func(name string) {
		request := client.Post().AbsPath(fmt.Sprintf(daemonSetsIn, namespace)).SetHeader("Content-Type", jsonType).MaxRetries(0)
		if err := request.Body(podlessDaemonSet(name)).Do(t.Context()).Error(); err != nil {
			t.Error(err)
		}
	})
}

// testPriorityLevels checks the level of each request that Pinnace can send while a client's request holds a seat.
func (c *busyCluster) testPriorityLevels(t *testing.T) {
	c.awaitCommand(t, "doctor", 0, "ok", "flow-control")
	pinnace, err := c.cluster.ServiceAccountToken(t.Context(), releaseNamespace, "pinnace")
	require.NoError(t, err)
	const reviews = "pinnace-reviews"
	const projection = "pinnace-projection"
	for _, request := range []struct {
		call
		level string
	}{
		{creation("/apis/authorization.k8s.io/v1/subjectaccessreviews", "{}"), reviews},
		{creation("/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", "{}"), reviews},
		{creation("/apis/authentication.k8s.io/v1/tokenreviews", "{}"), reviews},
		{call{path: namespaces + "/agents"}, reviews},
		{call{path: "/apis/coordination.k8s.io/v1/namespaces/" + releaseNamespace + "/leases/pinnace-daemonsets"}, reviews},
		{call{path: fmt.Sprintf(configMapsIn, "agents") + "?fieldSelector=metadata.name=limits"}, reviews},
		{creation(nativeDaemonSetsPath("agents")+"?dryRun=All", "{}"), projection},
		{call{path: namespaces}, "workload-low"},
	} {
		want := mustSend(t, c.config, call{path: priorityLevels + request.level}).text("metadata.uid")
		require.Until(t, request.path+" in the level "+request.level, func() bool {
			return send(t, pinnace, request.call).header.Get(flowcontrolv1.ResponseHeaderMatchedPriorityLevelConfigurationUID) == want
		})
	}
}

// testBurstInFullLevel takes all seats that service accounts can have, as a burst does until the level has borrowed more. Pinnace's
// access reviews would time out in that level.
func (c *busyCluster) testBurstInFullLevel(t *testing.T) {
	mustSend(t, c.config, merge(priorityLevels+"workload-low", `{metadata: {annotations: {apf.kubernetes.io/autoupdate-spec: "false"}},
		spec: {limited: {nominalConcurrencyShares: 10, borrowingLimitPercent: 0}}}`))
	belowBurstSize := regexp.MustCompile(`apiserver_flowcontrol_upper_limit_seats{priority_level="workload-low"} \d\d\n`)
	require.Until(t, "the lower limit", func() bool { return belowBurstSize.Match(send(t, c.config, call{path: "/metrics"}).raw) })
	expectBurstToSucceed(t, c.serviceAccount(t, "first-burst", c.cluster.Host), "unlisted")
	mustSend(t, c.config, merge(priorityLevels+"workload-low", `{metadata: {annotations: {apf.kubernetes.io/autoupdate-spec: "true"}},
		spec: {limited: {nominalConcurrencyShares: 100, borrowingLimitPercent: null}}}`))
}

// testBurstBehindSlowWebhook checks that the other namespaces do not wait for the copies of a burst.
func (c *busyCluster) testBurstBehindSlowWebhook(t *testing.T) {
	c.objects.source(t, "burst").in("slow").addWebhook(delays(map[admissionv1.Operation]time.Duration{admissionv1.Create: 2 * time.Second}))
	expectBurstToSucceed(t, c.serviceAccount(t, "slow-burst", c.cluster.Host), "slow")
	other := c.objects.source(t, "beside-the-burst")
	other.create("")
	other.await("the copy", func(ds *appsv1.DaemonSet) bool { return projectedCondition(ds).Status == "True" })
	if copies := mustSend(t, c.config, call{path: nativeDaemonSetsPath("slow")}); copies.field(fmt.Sprint("items.", burstSize*9/10)) != nil {
		t.Error("a source in another namespace waited for the copies of the burst")
	}
	mustSend(t, c.config, call{method: http.MethodDelete, path: namespaces + "/slow"})
}
