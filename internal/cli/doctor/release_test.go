// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

func TestFindsTheService(t *testing.T) {
	t.Parallel()
	in := func(namespace, group string) any {
		out := availableAPIService(group)
		out.(map[string]any)["spec"].(map[string]any)["service"].(map[string]any)["namespace"] = namespace
		return out
	}
	for name, test := range map[string]struct {
		apiServices []any
		find        bool
		want        string
	}{
		"another namespace":       {[]any{in("a", "apps.a.example"), in("a", "certificates.a.example")}, true, "ok Service a/pinnace is registered"},
		"the default comes first": {[]any{in("a", "apps.a.example"), in("pinnace-system", "apps.b.example")}, true, "ok Service pinnace-system/pinnace is registered"},
		"two installations":       {[]any{in("a", "apps.a.example"), in("b", "apps.b.example")}, true, "problem there are installations at a/pinnace and b/pinnace → choose one with --service"},
		"an explicit Service":     {[]any{in("a", "apps.a.example")}, false, "problem there is no APIService"},
	} {
		cluster := newFakeCluster(test.apiServices, nil)
		cluster.findService = test.find
		if got := findingsOf(cluster.report(t), "registration"); !strings.HasPrefix(got, test.want) {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestHelmUsersGetHelmCommands(t *testing.T) {
	t.Parallel()
	const upgrade = "helm upgrade ca CHART --namespace pinnace-system --reset-then-reuse-values"
	report := func(release, forbidden string, apiServices ...any) string {
		pod := serverPod(time.Hour, "--daemonset-namespaces=a")
		installed := service(corev1.ServiceSpec{Selector: pod.Labels})
		installed.Annotations = map[string]string{"meta.helm.sh/release-name": release}
		cluster := newFakeCluster(apiServices, map[string]any{"/apis/flowcontrol.apiserver.k8s.io/v1/flowschemas": map[string]any{}}, installed, pod)
		cluster.forbidden = forbidden
		return cluster.report(t)
	}
	certificates := availableAPIService("certificates.pinnace.dev")
	for _, test := range []struct{ report, check, want string }{
		{report("ca", "tokenreviews", certificates), "permissions", upgrade},
		{report("ca", "namespaces", certificates), "permissions", upgrade},
		{report("ca", "apiservices", certificates), "permissions", upgrade},
		{report("ca", "leases", certificates), "permissions", upgrade},
		{report("ca", "", certificates), "flow-control", upgrade + " --set=priorityLevels.enabled=true"},
		{report("ca", "", certificates), "registration", upgrade},
		{report("ca", "", localAPIService("apps"), localAPIService("certificates.k8s.io")), "registration", upgrade},
	} {
		if got := findingsOf(test.report, test.check); !strings.HasSuffix(got, test.want) || strings.Contains(got, "artifacts/") {
			t.Errorf("%s: got %q, want only the command %q", test.check, got, test.want)
		}
	}
	for _, release := range []string{"", "a; b"} {
		if got := report(release, "namespaces", certificates); strings.Contains(got, "helm upgrade") {
			t.Errorf("release %q: got a Helm command:\n%s", release, got)
		}
	}
}

func TestEtcdMembersAreJoining(t *testing.T) {
	t.Parallel()
	// A time in the future stays recent however slowly the test runs.
	now, earlier := time.Now().Add(time.Hour), time.Now().Add(-time.Hour)
	running := corev1.ContainerStatus{Name: "prepare", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}
	waiting := func(reason string) corev1.ContainerStatus {
		return corev1.ContainerStatus{Name: "prepare", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}}
	}
	for name, test := range map[string]struct {
		installed, created time.Time
		container          corev1.ContainerStatus
		joining            bool
	}{
		"a new installation": {now, now, running, true},
		"pulling the image":  {now, now, waiting("PodInitializing"), true},
		"no image":           {now, now, waiting("ImagePullBackOff"), false},
		"stuck for an hour":  {earlier, earlier, running, false},
		"new pods, old data": {earlier, now, running, false},
		"a replaced member":  {now, now.Add(2 * time.Minute), running, false},
	} {
		pod := serverPod(0)
		installed := service(corev1.ServiceSpec{Selector: pod.Labels})
		installed.CreationTimestamp = metav1.NewTime(test.installed)
		objects := []runtime.Object{installed, pod}
		for n := range 3 {
			objects = append(objects, &corev1.Pod{
				Namespace: pod.Namespace, Name: fmt.Sprint("pinnace-etcd-", n), CreationTimestamp: metav1.NewTime(test.created),
				Labels: map[string]string{"app.kubernetes.io/name": "pinnace-etcd"},
				Status: corev1.PodStatus{InitContainerStatuses: []corev1.ContainerStatus{test.container}},
			})
		}
		report := newFakeCluster([]any{remoteAPIService("apps.pinnace.dev", "False", "MissingEndpoints", "")}, nil, objects...).report(t)
		joining := regexp.MustCompile(`(?s)because the members of the bundled etcd are joining.*\nwarning +etcd +the members .* are joining: 0 of 3`).MatchString(report)
		if joining != test.joining || strings.Contains(report, "no quorum") == test.joining {
			t.Errorf("%s: want joining to be %t:\n%s", name, test.joining, report)
		}
	}
}
