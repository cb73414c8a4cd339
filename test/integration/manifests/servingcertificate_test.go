// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package manifests

import (
	"bytes"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
)

const injectCA = `--set-json=apiService.annotations={"cert-manager.io/inject-ca-from": "pinnace-system/pinnace"}`

func TestChartLeavesCertificateToCertManager(t *testing.T) {
	t.Parallel()
	out := renderChart(t, injectCA, "--set=servingCertificateSecret=pinnace-tls,serviceMonitor.enabled=true,etcd.generateCertificates=false")
	got := map[string]string{}
	for _, object := range objects(t, out) {
		if object.GetKind() == "APIService" {
			got[object.GetName()] = object.GetAnnotations()["cert-manager.io/inject-ca-from"]
		}
	}
	const source = "pinnace-system/pinnace"
	want := map[string]string{"v1.apps.pinnace.dev": source, "v1.certificates.pinnace.dev": source, "v1alpha1.pki.pinnace.dev": source}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("annotations (-want +got):\n%s", diff)
	}
	c := containerOf(t, out, "pinnace")
	for _, arg := range []string{"--tls-cert-file=/etc/pinnace/serving/tls.crt", "--tls-private-key-file=/etc/pinnace/serving/tls.key"} {
		if !slices.Contains(c.Args, arg) {
			t.Errorf("%s is not among the arguments %q", arg, c.Args)
		}
	}
	// A mount with a subPath would not see a renewal.
	volume := c.pod.Spec.Volumes[0]
	wantMount := corev1.VolumeMount{Name: volume.Name, MountPath: "/etc/pinnace/serving", ReadOnly: true}
	if diff := cmp.Diff(wantMount, c.VolumeMounts[0]); diff != "" {
		t.Errorf("mount (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff(&corev1.SecretVolumeSource{SecretName: "pinnace-tls"}, volume.Secret); diff != "" {
		t.Errorf("volume (-want +got):\n%s", diff)
	}
	for _, unwanted := range []string{"caBundle:", "resources: [apiservices]", "name: \"pinnace-serving\"", "[pinnace-serving]"} {
		if bytes.Contains(out, []byte(unwanted)) {
			t.Errorf("the manifests contain %s", unwanted)
		}
	}
}

func TestChartAllowsOneWriterOfCABundle(t *testing.T) {
	t.Parallel()
	expectRejected(t, "requires servingCertificateSecret", injectCA)
	expectRejected(t, "require aggregated mode", "--set=mode=standalone,servingCertificateSecret=pinnace-tls")
	renderChart(t, injectCA, "--set=extraArgs={--tls-cert-file=/tls/tls.crt,--tls-private-key-file=/tls/tls.key}")
	renderChart(t, "--set=apiService.annotations.team=security")
}
