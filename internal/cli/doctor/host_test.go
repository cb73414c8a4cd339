// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"github.com/pinnace-io/pinnace/internal/cli/doctor"
	"github.com/pinnace-io/pinnace/internal/testing/kube"
)

// findingOf returns the first line that a check contributes to a report, without the padding.
func findingOf(report, check string) string {
	for line := range strings.Lines(report) {
		if fields := strings.Fields(line); len(fields) > 1 && fields[1] == check {
			return strings.Join(fields, " ")
		}
	}
	return ""
}

func TestHostReadiness(t *testing.T) {
	t.Parallel()
	failure := func(body string) *doctor.Response {
		return &doctor.Response{Code: http.StatusInternalServerError, Body: []byte(body)}
	}
	for name, test := range map[string]struct {
		readyz *doctor.Response
		want   string
	}{
		"ready":     {&doctor.Response{Code: http.StatusOK}, "ok host kube-apiserver is ready"},
		"forbidden": {&doctor.Response{Code: http.StatusForbidden, Body: []byte("user cannot get it")}, "skipped host you cannot get it"},
		"etcd is down": {
			failure("[+]ping ok\n[-]etcd failed: reason withheld\n[-]etcd-readiness failed: reason withheld\nreadyz check failed\n"),
			"problem host kube-apiserver is not ready: etcd and etcd-readiness failed → check its log and its readiness checks: kubectl get --raw '/readyz?verbose'",
		},
		"takeover with the feature gate on": {
			failure("[+]ping ok\n[-]informer-sync failed: reason withheld\nreadyz check failed\n"),
			"problem host kube-apiserver is not ready: informer-sync failed; it waits for PodCertificateRequests, which are not served after a takeover " +
				"→ restart every kube-apiserver with --feature-gates=PodCertificateRequest=false",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cluster := newFakeCluster(nil, map[string]any{
				"/readyz":               test.readyz,
				"/readyz/informer-sync": failure("internal server error: 1 informers not started yet: [*v1.PodCertificateRequest]"),
			})
			if diff := cmp.Diff(test.want, findingOf(cluster.report(t), "host")); diff != "" {
				t.Errorf("finding (-want +got):\n%s", diff)
			}
		})
	}
}

func TestTakeover(t *testing.T) {
	t.Parallel()
	const exits = "problem takeover manager exits if it starts while Pinnace is unavailable, and then cannot create Pinnace's pods " +
		"→ add -kube-apiserver-serving-clustertrustbundle-publisher-controller to its --controllers flag"
	const ends = "warning takeover a takeover ends with Kubernetes 1.38, which does not start with the takeover flags " +
		"→ before you upgrade, move to renamed groups with nativeRequests; see docs/operations/takeover.md#move-to-renamed-groups"
	for name, test := range map[string]struct{ group, flags, want string }{
		"feature gate of a former takeover": {
			group: "certificates.pinnace.dev", flags: "--feature-gates=A=true,PodCertificateRequest=false",
			want: "warning takeover the PodCertificateRequest feature gate is off in manager, which Kubernetes 1.38 refuses " +
				"→ remove the setting before you upgrade; see docs/operations/takeover.md#move-to-renamed-groups",
		},
		"renamed groups":        {group: "certificates.pinnace.dev"},
		"default controllers":   {group: "certificates.k8s.io", want: exits},
		"kubeadm's controllers": {group: "certificates.k8s.io", flags: "--controllers=*,bootstrapsigner,tokencleaner", want: exits},
		"publisher disabled":    {group: "certificates.k8s.io", flags: kube.TakeoverControllers, want: ends},
		"publisher not listed":  {group: "certificates.k8s.io", flags: "--controllers namespace,deployment", want: ends},
		"apps": {
			group: "apps",
			want: "problem takeover Pinnace has taken over apps/v1: the cluster has no Deployments, ReplicaSets or StatefulSets, and kube-scheduler " +
				"schedules nothing after a restart → return the group to kube-apiserver, and run Pinnace with renamed groups (--api-group-suffix)",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cluster := newFakeCluster([]any{remoteAPIService(test.group, "False", "MissingEndpoints", "")}, nil, &corev1.Pod{
				Namespace: "kube-system", Name: "manager", Labels: map[string]string{"component": "kube-controller-manager", "tier": "control-plane"},
				Spec: corev1.PodSpec{Containers: []corev1.Container{{Command: strings.Fields("kube-controller-manager " + test.flags)}}},
			})
			if diff := cmp.Diff(test.want, findingOf(cluster.report(t), "takeover")); diff != "" {
				t.Errorf("finding (-want +got):\n%s", diff)
			}
		})
	}
}
