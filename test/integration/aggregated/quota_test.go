// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const sourceCount = "count/daemonsets.apps.pinnace.dev"

func (d daemonSetRef) quotaPath() string {
	return "/api/v1/namespaces/" + d.namespace + "/resourcequotas"
}

// limitSources creates a quota in the namespace of d, and waits until the host has counted its usage.
func (d daemonSetRef) limitSources(limit int) {
	d.t.Helper()
	d.do(creation(d.quotaPath(), fmt.Sprintf("{metadata: {name: sources}, spec: {hard: {%s: %d}}}", sourceCount, limit)))
	require.Until(d.t, "the usage", func() bool { return d.usedQuota() == "0" })
}

func (d daemonSetRef) usedQuota() string {
	used, _ := d.do(call{path: d.quotaPath() + "/sources"}).field("status.used").(map[string]any)
	count, _ := used[sourceCount].(string)
	return count
}

func (d daemonSetRef) expectUsedQuota(want int) {
	d.t.Helper()
	if got := d.usedQuota(); got != strconv.Itoa(want) {
		d.t.Errorf("the usage is %q, want %d", got, want)
	}
}

func testQuota(t *testing.T, source daemonSetRef) {
	c := source.cluster
	first, second := source.in("limited"), c.source(t, "second").in("limited")
	first.limitSources(1)

	// Neither a dry run nor a request that the host refuses is charged.
	first.do(creation(first.collection()+"?dryRun=All", first.manifest("")))
	first.expectError(c.admin, creation(first.collection(), first.withPod("restartPolicy: Never, ", "")), http.StatusUnprocessableEntity, "restartPolicy")
	taken := c.source(t, "taken").in("limited")
	taken.native().create("")
	taken.expectError(c.admin, taken.createCall(""), http.StatusConflict, "already exists")
	first.expectUsedQuota(0)

	first.create("")
	first.expectUsedQuota(1)
	const exceeded = "exceeded quota: sources, requested: " + sourceCount + "=1"
	for _, request := range []call{
		second.createCall(""),
		creation(second.collection()+"?dryRun=All", second.manifest("")),
		{method: http.MethodPatch, path: second.path() + "?fieldManager=test", contentType: applyPatch, body: second.manifest("")},
	} {
		second.expectError(c.admin, request, http.StatusForbidden, exceeded)
	}
	second.expectAbsent()
	second.native().expectAbsent()

	first.setImage("agent:2")
	first.remove()
	require.Until(t, "room in the quota", func() bool { return send(t, c.admin, second.createCall("")).code == http.StatusCreated })
}

func testQuotaWithConcurrentCreations(t *testing.T, source daemonSetRef) {
	const limit = 3
	source.in("unlisted-limited").limitSources(limit)
	var created atomic.Int32
	var requests sync.WaitGroup
	for i := range 4 * limit {
		d := source.cluster.source(t, fmt.Sprint("racer-", i)).in("unlisted-limited")
		requests.Go(func() {
			if send(t, d.cluster.admin, d.createCall("")).code == http.StatusCreated {
				created.Add(1)
			}
		})
	}
	requests.Wait()
	if got := created.Load(); got != limit {
		t.Errorf("%d DaemonSets were created, want %d", got, limit)
	}
}

// testQuotaPermissions starts Pinnace with the role of an earlier release. It needs the objects of the earlier phase.
func (c *projectionCluster) testQuotaPermissions(t *testing.T) {
	roles := kubernetes.NewForConfigOrDie(c.admin).RbacV1().ClusterRoles()
	shipped, err := roles.Get(t.Context(), "pinnace:admission:pinnace-system", metav1.GetOptions{})
	require.NoError(t, err)
	withhold := func(resources ...string) {
		role := shipped.DeepCopy()
		role.ResourceVersion = ""
		role.Rules = slices.DeleteFunc(role.Rules, func(rule rbacv1.PolicyRule) bool { return slices.Contains(resources, rule.Resources[0]) })
		_, err := roles.Update(t.Context(), role, metav1.UpdateOptions{})
		require.NoError(t, err)
	}
	withhold("resourcequotas", "resourcequotas/status")

	t.Run("plugin disabled", func(t *testing.T) {
		c.serve(t, "--disable-admission-plugins=ResourceQuota")
		c.source(t, "beyond").in("unlisted-limited").create("")
	})

	c.serve(t)
	d := c.source(t, "agent").in("unpermitted")
	d.expectError(c.admin, d.createCall(""), http.StatusForbidden, "list and watch on resourcequotas, and update on resourcequotas/status")
	d.expectAbsent()

	// Nothing else depends on the permissions.
	stored := c.source(t, "exemption").in("unlisted")
	stored.patch("{metadata: {labels: {changed: 'true'}}}")
	stored.remove()
	mustSend(t, c.admin, creation("/apis/certificates.pinnace.dev/v1/certificatesigningrequests",
		strings.Replace(signingRequest("robot", "example.com/robot", "", gen.RobotRequest()), "k8s.io", "pinnace.dev", 1)))
	// A former source is invalid by Pinnace's own gates.
	c.source(t, "legacy-ip").patch("{metadata: {finalizers: null}}")

	withhold("resourcequotas/status")
	require.Eventually(t, func() error {
		if a := send(t, c.admin, d.createCall("")); !strings.Contains(a.text("message"), `cannot update resource "resourcequotas/status"`) {
			return fmt.Errorf("got %d: %s", a.code, a.raw)
		}
		return nil
	})
	d.expectAbsent()
	withhold()
	require.Until(t, "the creation", func() bool { return send(t, c.admin, d.createCall("")).code == http.StatusCreated })
}
