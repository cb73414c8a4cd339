// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor_test

import (
	"regexp"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pinnace-io/pinnace/internal/pki/signers"
)

func TestSignersConfig(t *testing.T) {
	t.Parallel()
	pod := serverPod(time.Hour, "--signers-config=/etc/signers/signers.yaml")
	pod.Spec.Containers[0].VolumeMounts = []corev1.VolumeMount{{Name: "signers", MountPath: "/etc/signers"}}
	pod.Spec.Volumes = []corev1.Volume{{Name: "signers",
		ConfigMap: &corev1.ConfigMapVolumeSource{Name: "config"}}}
	const valid = "apiVersion: " + signers.APIVersion + "\nkind: " + signers.Kind + "\nauthorities: [{name: a}]\nsigners:\n- signerName: example.com/a\n  authority: a\n"
	for content, want := range map[string]string{
		valid:                     `ok signers .*`,
		valid + "  colour: red\n": `problem signers .* ConfigMap config is invalid, .*colour.* → .*`,
		valid + "- signerName: example.com/b\n  authority: typo\n": `problem signers .*typo.* → .*`,
	} {
		config := &corev1.ConfigMap{Namespace: pod.Namespace, Name: "config", Data: map[string]string{"signers.yaml": content}}
		got := findingOf(newFakeCluster(nil, nil, service(corev1.ServiceSpec{Selector: pod.Labels}), pod, config).report(t), "signers")
		if !regexp.MustCompile("^" + want + "$").MatchString(got) {
			t.Errorf("%s: got %q, want a match for %q", content, got, want)
		}
	}
}
