// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor_test

import (
	"fmt"
	"regexp"
	"testing"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
)

func workloadPod(name string, phase corev1.PodPhase, signers ...string) *corev1.Pod {
	projected := &corev1.ProjectedVolumeSource{}
	for _, signer := range signers {
		projected.Sources = append(projected.Sources, corev1.VolumeProjection{PodCertificate: &corev1.PodCertificateProjection{SignerName: signer}})
	}
	return &corev1.Pod{
		Namespace: "shop", Name: name, UID: types.UID(name),
		Spec:   corev1.PodSpec{Volumes: []corev1.Volume{{Projected: projected}}},
		Status: corev1.PodStatus{Phase: phase},
	}
}

// podRequest returns a request of the pod "web". It is pending if condition is "".
func podRequest(signer string, age time.Duration, condition string) *certificatesv1.PodCertificateRequest {
	out := &certificatesv1.PodCertificateRequest{
		Namespace: "shop", Name: "req-" + condition, CreationTimestamp: metav1.NewTime(time.Now().Add(-age)),
		Spec: certificatesv1.PodCertificateRequestSpec{SignerName: signer, PodName: "web", PodUID: "web"},
	}
	if condition != "" {
		out.Status.Conditions = []metav1.Condition{{Type: condition, Status: metav1.ConditionTrue, Message: "only for cart\x1b"}}
	}
	return out
}

func hostBundle(signer, manager string) *certificatesv1.ClusterTrustBundle {
	return &certificatesv1.ClusterTrustBundle{
		Name: signer + manager, Labels: map[string]string{"app.kubernetes.io/managed-by": manager},
		Spec: certificatesv1.ClusterTrustBundleSpec{SignerName: signer},
	}
}

func podSignerCluster(objects ...runtime.Object) *fakeCluster {
	pod := serverPod(time.Hour, "--signers-config=/etc/signers/signers.yaml")
	pod.Spec.Containers[0].VolumeMounts = []corev1.VolumeMount{{Name: "signers", MountPath: "/etc/signers"}}
	pod.Spec.Volumes = []corev1.Volume{{Name: "signers",
		ConfigMap: &corev1.ConfigMapVolumeSource{Name: "config"}}}
	config := &corev1.ConfigMap{Namespace: pod.Namespace, Name: "config", Data: map[string]string{"signers.yaml": `
apiVersion: pinnace.dev/v1alpha1
kind: SignersConfiguration
authorities: [{name: serving}, {name: pods}]
signers: [{signerName: pinnace.dev/serving, authority: serving}]
podSigners: [{signerName: example.com/pods, authority: pods, trustDomain: example.com}]
`}}
	discovery := metav1.APIResourceList{APIResources: []metav1.APIResource{{Name: "podcertificaterequests"}, {Name: "clustertrustbundles"}}}
	return newFakeCluster([]any{availableAPIService("certificates.pinnace.dev")}, map[string]any{"/apis/certificates.k8s.io/v1": discovery},
		append(objects, pod, config, service(corev1.ServiceSpec{Selector: pod.Labels}), hostBundle("example.com/pods", "pinnace"))...)
}

func TestPodCertificates(t *testing.T) {
	t.Parallel()
	const (
		signer    = "example.com/pods"
		healthy   = `ok no pod lacks a certificate; checked 1 with a volume for one`
		denied    = `problem signer "example.com/pods" denied pod shop/web: "only for cart\\x1b"; `
		mesh      = "example.com/mesh"
		noRequest = `problem signer "example.com/pods" of pod shop/web has no PodCertificateRequest; it cannot start → .*: kubectl --namespace shop describe pod web`
		// A time in the future stays recent however slowly the test runs.
		recent = -time.Hour
	)
	pending := func(signers ...string) *corev1.Pod { return workloadPod("web", corev1.PodPending, signers...) }
	running := func(signers ...string) *corev1.Pod { return workloadPod("web", corev1.PodRunning, signers...) }
	trusting := func(bundleSigner string, optional bool) *corev1.Pod {
		pod := pending(signer)
		sources := &pod.Spec.Volumes[0].Projected.Sources
		*sources = append(*sources, corev1.VolumeProjection{
			ClusterTrustBundle: &corev1.ClusterTrustBundleProjection{SignerName: &bundleSigner, Optional: &optional},
		})
		return pod
	}
	record := func(uid string) *corev1.ConfigMap {
		return &corev1.ConfigMap{
			Namespace: "pinnace-system", Name: "pinnace-denied-pods",
			Data: map[string]string{"denials.json": `[{"namespace": "shop", "pod": "web", "uid": "` + uid + `", "signer": "example.com/pods",
				"message": "only for cart\u001b", "time": "2020-01-01T00:00:00Z"}]`},
		}
	}
	scheduled := func(age time.Duration, signer string, reached ...corev1.PodConditionType) *corev1.Pod {
		pod := pending(signer)
		pod.Spec.NodeName = "node"
		for _, kind := range append(reached, corev1.PodScheduled) {
			pod.Status.Conditions = append(pod.Status.Conditions,
				corev1.PodCondition{Type: kind, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(time.Now().Add(-age))})
		}
		return pod
	}
	assigned, initializing := pending(signer), scheduled(time.Hour, signer)
	assigned.Spec.NodeName = "node"
	initializing.Status.InitContainerStatuses = []corev1.ContainerStatus{{ImageID: "init"}}
	type objects = []runtime.Object
	var many, manySigners objects
	for i := range 30 {
		many = append(many, workloadPod(fmt.Sprint("web-", i), corev1.PodPending, "example.com/pod"))
		manySigners = append(manySigners, workloadPod(fmt.Sprint("web-", i), corev1.PodPending, fmt.Sprint("example.com/pod", i)))
	}
	for name, test := range map[string]struct {
		objects objects
		want    string
	}{
		"no volume":        {objects{running()}, ``},
		"issued":           {objects{running(signer), podRequest(signer, time.Hour, "Issued")}, healthy},
		"just requested":   {objects{pending(signer), podRequest(signer, recent, "")}, healthy},
		"a finished pod":   {objects{workloadPod("web", corev1.PodSucceeded, "example.com/pod")}, ``},
		"a signer of CSRs": {objects{pending("pinnace.dev/serving")}, `problem signer "pinnace.dev/serving" of pod shop/web signs only CSRs; it cannot start → .*"example.com/pods".*`},
		"a typo":           {objects{pending("example.com/pod")}, `problem signer "example.com/pod" of pod shop/web is not configured; it cannot start → .*`},
		"a typo in the domain": {
			objects{pending("exmaple.com/pods"), podRequest("exmaple.com/pods", time.Hour, "")},
			`warning signer "exmaple.com/pods" of pod shop/web has not responded, and is not Pinnace's; it cannot start → .*`,
		},
		"a former signer": {
			objects{running("old.example/pods"), hostBundle("old.example/pods", "pinnace")},
			`problem signer "old.example/pods" of pod shop/web is no longer configured; its certificate is not renewed, and expires → .*`,
		},
		"another program's signer":      {objects{running("other.example/pods")}, healthy},
		"another program in the domain": {objects{running("example.com/mesh"), hostBundle("example.com/mesh", "mesh")}, healthy},

		"no request":                        {objects{scheduled(time.Hour, signer)}, noRequest},
		"no request from a silent node":     {objects{assigned}, noRequest},
		"not scheduled":                     {objects{pending(signer)}, healthy},
		"just scheduled":                    {objects{scheduled(recent, signer)}, healthy},
		"scheduled and issued":              {objects{scheduled(time.Hour, signer), podRequest(signer, time.Hour, "Issued")}, healthy},
		"scheduled and just requested":      {objects{scheduled(time.Hour, signer), podRequest(signer, recent, "")}, healthy},
		"pulling after the request is gone": {objects{scheduled(time.Hour, signer, corev1.PodReadyToStartContainers)}, healthy},
		"initializing after it is gone":     {objects{initializing}, healthy},

		"no bundle, but issued":  {objects{pending(mesh), podRequest(mesh, time.Hour, "Issued")}, healthy},
		"no bundle, but running": {objects{running(mesh)}, healthy},
		"no bundle, but another pod runs": {
			objects{pending(mesh), workloadPod("worker", corev1.PodRunning, mesh)}, `ok no pod lacks a certificate; checked 2 .*`,
		},
		"no bundle, and no renewal": {
			objects{running(mesh), podRequest(mesh, time.Hour, "")}, `warning signer "example.com/mesh" of pod shop/web has not responded, and is not .*`,
		},
		"issued by a former signer": {
			objects{running(mesh), podRequest(mesh, time.Hour, "Issued"), hostBundle(mesh, "pinnace")}, `problem .* is no longer configured; .*`,
		},
		"a stalled signer": {
			objects{pending(signer), podRequest(signer, time.Hour, "")},
			`problem signer "example.com/pods" of pod shop/web has not responded; it cannot start → check the log .*`,
		},
		"denied": {
			objects{pending(signer), podRequest(signer, time.Minute, "Denied")},
			denied + `it cannot start → .*: kubectl --namespace shop delete pod web`,
		},
		"a denied renewal":                   {objects{running(signer), podRequest(signer, time.Hour, "Issued"), podRequest(signer, time.Minute, "Denied")}, denied + `.* expires → .*`},
		"a denial whose request is gone":     {objects{running(signer), record("web")}, denied + `.* expires → .*`},
		"a recreated pod":                    {objects{running(signer), record("earlier")}, healthy},
		"issued after the kubelet restarted": {objects{running(signer), record("web"), podRequest(signer, time.Minute, "Issued")}, healthy},
		"one of two certificates is denied":  {objects{pending(signer, signer), record("web"), podRequest(signer, time.Minute, "Issued")}, denied + `.*`},
		"a trust bundle":                     {objects{trusting(signer, false)}, healthy},
		"an optional trust bundle":           {objects{trusting("example.com/pod", true)}, healthy},
		"a typo in the trust bundle":         {objects{trusting("example.com/pod", false)}, `problem signer "example.com/pod" of pod shop/web has no ClusterTrustBundle in certificates.k8s.io; .*`},
		"many pods":                          {many, `problem signer "example.com/pod" of pods shop/web-0, .* and 20 more is not configured; they cannot start → .*`},
		"many signers":                       {manySigners, `(problem signer .*\n){20}problem 10 more findings are omitted`},
	} {
		got := findingsOf(podSignerCluster(test.objects...).report(t), "pod-certificates")
		if !regexp.MustCompile("^" + test.want + "$").MatchString(got) {
			t.Errorf("%s: got\n%s\nwant a match for\n%s", name, got, test.want)
		}
	}
}
