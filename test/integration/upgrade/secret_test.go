// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"bytes"
	"encoding/json"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	dynamicfake "k8s.io/client-go/dynamic/fake"
	"k8s.io/client-go/kubernetes/fake"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/pinnace-io/pinnace/internal/aggregated/servingcert"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestReleasedServingSecret(t *testing.T) { eachRelease(t, allReleases, testServingSecret) }

func testServingSecret(t *testing.T, release string) {
	var released corev1.Secret
	require.NoError(t, json.Unmarshal(readFile(t, unpack(t, secretsFixture(release)), "secret.json"), &released))
	for name, tc := range map[string]struct {
		age         time.Duration
		wantRenewal bool
	}{
		"valid certificate":   {age: time.Hour},
		"expired certificate": {age: 100 * 24 * time.Hour, wantRenewal: true},
	} {
		t.Run(name, func(t *testing.T) {
			const dnsName = "api.fixture.svc"
			now := released.CreationTimestamp.Add(tc.age)
			client := fake.NewClientset(released.DeepCopy()).CoreV1()
			controller, err := servingcert.New(t.Context(), servingcert.Config{
				Secrets: client, Dynamic: dynamicfake.NewSimpleDynamicClient(runtime.NewScheme()),
				Namespace: released.Namespace, Name: released.Name, Service: "api", ServingNames: []string{dnsName},
				Clock: clocktesting.NewFakeClock(now),
			})
			require.NoError(t, err)
			certificate, key := controller.CurrentCertKeyContent()
			verifyCertificate(t, certificate, released.Data["ca.crt"], dnsName, now)
			if renewed := !bytes.Equal(certificate, released.Data[corev1.TLSCertKey]); renewed != tc.wantRenewal {
				t.Errorf("certificate renewed = %t, want %t", renewed, tc.wantRenewal)
			}

			want := released.DeepCopy().Data
			want[corev1.TLSCertKey], want[corev1.TLSPrivateKeyKey] = certificate, key
			stored, err := client.Secrets(released.Namespace).Get(t.Context(), released.Name, metav1.GetOptions{})
			require.NoError(t, err)
			if diff := cmp.Diff(want, stored.Data); diff != "" {
				t.Errorf("Secret data (-want +got):\n%s", diff)
			}
		})
	}
}
