// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admission/v1"

	"github.com/pinnace-io/pinnace/internal/sleep"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// testLoad checks that many requests at once cause no refusal.
func (c *projectionCluster) testLoad(t *testing.T) {
	c.runAll(t, map[string]func(*testing.T, daemonSetRef){"burst": testBurstBehindWebhook})
	c.runAll(t, map[string]func(*testing.T, daemonSetRef){"churn": testDeletionsDuringStatusChanges})
}

// forEach calls do for count sources whose names start with d's, with all at once or with a few workers.
func (d daemonSetRef) forEach(count, workers int, do func(daemonSetRef)) {
	var wg sync.WaitGroup
	for worker := range workers {
		wg.Go(func() {
			for i := worker; i < count; i += workers {
				do(d.cluster.source(d.t, fmt.Sprint(d.name, "-", i)))
			}
		})
	}
	wg.Wait()
}

// awaitCopies waits for the copies of the sources that forEach names.
func (d daemonSetRef) awaitCopies(count int) {
	d.t.Helper()
	for i := range count {
		d.cluster.source(d.t, fmt.Sprint(d.name, "-", i)).awaitCopy()
	}
}

// createPodless creates a source in a group that can be selected.
func (d daemonSetRef) createPodless(group string) {
	manifest := strings.Replace(d.manifest("labels: {group: "+group+"}"), "containers:", "nodeSelector: {none: here}, containers:", 1)
	d.expectSuccess(creation(d.collection(), manifest))
}

// expectSuccess can run outside the test's goroutine.
func (d daemonSetRef) expectSuccess(c call) {
	if a := send(d.t, d.cluster.admin, c); a.code >= http.StatusMultipleChoices {
		d.t.Errorf("%s %s: %d: %s", c.method, c.path, a.code, a.raw)
	}
}

func (d daemonSetRef) deleteGroup() {
	d.t.Helper()
	d.do(call{method: http.MethodDelete, path: d.collection() + "?labelSelector=group=" + d.name})
	for _, kind := range []daemonSetRef{d, d.native()} {
		if a := d.do(call{path: kind.collection() + "?labelSelector=group=" + d.name}); a.field("items.0") != nil {
			d.t.Errorf("%s is left after the response", a.text("items.0.metadata.name"))
		}
	}
}

func testBurstBehindWebhook(_ *testing.T, source daemonSetRef) {
	source.addWebhook(delays(map[admissionv1.Operation]time.Duration{admissionv1.Create: 2 * time.Second}))
	const count = 60
	source.forEach(count, count, func(d daemonSetRef) { d.createPodless(source.name) })
	// The controller's backlog would use up the time of the deletion's request.
	source.awaitCopies(count)
	source.deleteGroup()
}

func testDeletionsDuringStatusChanges(t *testing.T, source daemonSetRef) {
	const count = 20
	source.forEach(count, 4, func(d daemonSetRef) { d.createPodless(source.name) })
	source.awaitCopies(count)
	source.forEach(count, count, func(d daemonSetRef) {
		var churn sync.WaitGroup
		churn.Go(func() {
			for n := 1; n < 100 && sleep.For(t.Context(), 5*time.Millisecond); n++ {
				if send(t, d.cluster.admin, d.native().patchCall("/status", fmt.Sprintf("{status: {collisionCount: %d}}", n))).code == http.StatusNotFound {
					return
				}
			}
		})
		d.expectSuccess(d.deleteCall(""))
		churn.Wait()
	})
	events := source.do(call{path: "/api/v1/namespaces/agents/events?fieldSelector=reason=CopyFailed"})
	for i := 0; events.field(fmt.Sprint("items.", i)) != nil; i++ {
		event := fmt.Sprint("items.", i, ".")
		// Conflicts that last for seconds are reported on purpose.
		if message := events.text(event + "message"); strings.HasPrefix(events.text(event+"involvedObject.name"), source.name+"-") && !strings.Contains(message, "changes faster") {
			t.Errorf("a race was reported: %s", message)
		}
	}
}

// One request deletes the collection within the server's fixed timeout, so this test is not parallel.
func TestLargeCollection(t *testing.T) {
	require.FullRun(t)
	c := startProjectionCluster(t)
	c.serve(t, enableProjection)
	c.startControllers(t)
	source := c.source(t, "large")
	source.forEach(600, 8, func(d daemonSetRef) { d.createPodless(source.name) })
	began := time.Now()
	source.deleteGroup()
	t.Log("the deletion took", time.Since(began))
}
