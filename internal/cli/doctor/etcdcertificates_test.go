// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor_test

import (
	"regexp"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestEtcdCertificates(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	generate := func(lifetime time.Duration) map[string][]byte {
		bundle, err := servercerts.Ensure(t.Context(), servercerts.Config{Dir: t.TempDir()})
		require.NoError(t, err)
		pair, err := bundle.CA.IssueClient("etcd", nil, lifetime)
		require.NoError(t, err)
		return map[string][]byte{"ca.crt": bundle.CA.CertPEM, "tls.crt": pair.CertPEM}
	}
	first, second, short := generate(300*day), generate(300*day), generate(day)
	for name, test := range map[string]struct {
		server, client    map[string][]byte
		podAge, secretAge time.Duration
		want              string
	}{
		"matching":                     {first, first, 0, time.Minute, `ok +etcd-tls .* match`},
		"replaced":                     {first, first, 7 * day, 0, `problem +etcd-tls .* new connections fail: pinnace-etcd-0 →`},
		"the installer's clock is off": {first, first, 7 * day, 8 * day, `ok +etcd-tls`},
		"different CAs":                {first, second, 0, 0, `problem +etcd-tls .* rejects the certificate in pinnace-etcd-client`},
		"pruned":                       {first, nil, 0, 0, `problem +etcd-tls .* there is no Secret pinnace-etcd-client`},
		"empty":                        {first, map[string][]byte{}, 0, 0, `problem +etcd-tls .* pinnace-etcd-client: tls.crt`},
		"expiring":                     {short, short, 0, time.Minute, `warning +etcd-tls .* expire on`},
	} {
		pod := etcdPod(0, "")
		pod.Spec.Volumes = []corev1.Volume{{Secret: &corev1.SecretVolumeSource{SecretName: "pinnace-etcd-server"}}}
		running := &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(time.Now().Add(-test.podAge))}
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "etcd", State: corev1.ContainerState{Running: running}}}
		objects := []runtime.Object{pod}
		written := []metav1.ManagedFieldsEntry{{Time: new(metav1.NewTime(time.Now().Add(-test.secretAge)))}}
		for name, data := range map[string]map[string][]byte{"pinnace-etcd-server": test.server, "pinnace-etcd-client": test.client} {
			if data != nil {
				objects = append(objects, &corev1.Secret{Data: data, Namespace: pod.Namespace, Name: name, ManagedFields: written})
			}
		}
		if got := reportOn(t, objects...); !regexp.MustCompile(test.want).MatchString(got) {
			t.Errorf("%s: the report does not match %q:\n%s", name, test.want, got)
		}
	}
}
