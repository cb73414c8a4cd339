// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor_test

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestFeaturePermissions(t *testing.T) {
	t.Parallel()
	pod := serverPod(time.Hour, "--api-group-suffix=pinnace.dev", "--signers-config", "/etc/signers/signers.yaml",
		"--daemonset-namespaces=a,$(LITERAL)", "--daemonset-namespaces", "c,gone,$(FROM_CONFIGMAP)")
	pod.Spec.Containers[0].Env = []corev1.EnvVar{{Name: "LITERAL", Value: "b"}, {Name: "FROM_CONFIGMAP", ValueFrom: &corev1.EnvVarSource{}}}
	pod.Spec.Containers[0].VolumeMounts = []corev1.VolumeMount{{Name: "signers", MountPath: "/etc/signers"}}
	pod.Spec.Volumes = []corev1.Volume{{Name: "signers",
		ConfigMap: &corev1.ConfigMapVolumeSource{Name: "config"}}}
	config := &corev1.ConfigMap{Namespace: pod.Namespace, Name: "config"}
	config.Data = map[string]string{"signers.yaml": `
apiVersion: pinnace.dev/v1alpha1
kind: SignersConfiguration
authorities: [{name: web}, {name: pods}, {name: corp, certificateFile: /ca.crt, keyFile: /ca.key}]
signers: [{signerName: example.com/web, authority: web, nativeRequests: true, approval: [{name: all}]}]
podSigners: [{signerName: example.com/pods, authority: pods, trustDomain: example.com}]
`}
	// These pods are newer, but do not show the server's configuration.
	helper := serverPod(0)
	helper.Name = "helper"
	helper.Labels["pinnace.dev/backup-helper"] = "pinnace"
	helper.CreationTimestamp = metav1.Now()
	rolledBack := serverPod(0)
	rolledBack.Name = "rolled-back"
	rolledBack.CreationTimestamp = metav1.Now()
	rolledBack.DeletionTimestamp = new(metav1.Now())

	for forbidden, want := range map[string][]string{
		"get namespaces":   {"problem get namespaces: it refuses requests"},
		"list flowschemas": {"warning list flowschemas: it uses only the built-in priority levels exempt and catch-all"},
		"delete daemonsets": {
			"problem delete daemonsets in a, daemonsets in b and daemonsets in c: renamed DaemonSets run no pods there → " +
				"upgrade the Helm release with the namespaces in daemonSetNamespaces",
			"problem delete daemonsets in gone: there is no such namespace, so Helm can neither upgrade nor roll back the release → remove",
		},
		"update leases": {"problem update leases/pinnace-daemonsets:", "problem update leases/pinnace-certificates:"},
		"patch events":  {"warning patch events in a, events in b and events in c:", "warning patch events in default:"},
		"get secrets": {
			"problem get secrets/pinnace-projection:", "problem get secrets/pinnace-ca-web and secrets/pinnace-ca-pods:",
			"warning get secrets/pinnace-ca-corp:", "problem get secrets/pinnace-database:",
		},
		"podcertificaterequests": {"problem list, watch, update podcertificaterequests and podcertificaterequests/status: its pod signers"},
		"approve signers":        {"problem approve signers/example.com/web: its approval rules do not apply"},
	} {
		// No APIService is available, as when a missing permission keeps the server from starting.
		cluster := newFakeCluster([]any{remoteAPIService("apps.pinnace.dev", "False", "MissingEndpoints", "")}, nil,
			service(corev1.ServiceSpec{Selector: pod.Labels}), pod, helper, rolledBack, config)
		for _, name := range []string{"a", "b", "c"} {
			cluster.objects = append(cluster.objects, &corev1.Namespace{Name: name})
		}
		cluster.forbidden = forbidden
		got := strings.ReplaceAll(cluster.report(t), "  permissions   service account pinnace-system:custom may not", "")
		for _, finding := range want {
			if !strings.Contains(got, "\n"+finding) {
				t.Errorf("without %q, the report lacks %q:\n%s", forbidden, finding, got)
			}
		}
	}
}
