// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package issuance

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

type backdatedCSR struct {
	conditions []certificatesv1.RequestConditionType
	// expires is the certificate's remaining lifetime, or zero for no certificate.
	expires     time.Duration
	age         time.Duration
	wantDeleted bool
}

func TestCleaning(t *testing.T) {
	const (
		approved = certificatesv1.CertificateApproved
		denied   = certificatesv1.CertificateDenied
		failed   = certificatesv1.CertificateFailed
	)
	tests := map[string]backdatedCSR{
		"pending for 23 hours":              {age: 23 * time.Hour},
		"pending for 25 hours":              {age: 25 * time.Hour, wantDeleted: true},
		"denied 50 minutes ago":             {conditions: []certificatesv1.RequestConditionType{denied}, age: 50 * time.Minute},
		"denied 70 minutes ago":             {conditions: []certificatesv1.RequestConditionType{denied}, age: 70 * time.Minute, wantDeleted: true},
		"failed 50 minutes ago":             {conditions: []certificatesv1.RequestConditionType{approved, failed}, age: 50 * time.Minute},
		"failed 70 minutes ago":             {conditions: []certificatesv1.RequestConditionType{approved, failed}, age: 70 * time.Minute, wantDeleted: true},
		"approved, unissued for 23 hours":   {conditions: []certificatesv1.RequestConditionType{approved}, age: 23 * time.Hour},
		"approved, unissued for 25 hours":   {conditions: []certificatesv1.RequestConditionType{approved}, age: 25 * time.Hour, wantDeleted: true},
		"issued 50 minutes ago":             {conditions: []certificatesv1.RequestConditionType{approved}, expires: time.Hour, age: 50 * time.Minute},
		"issued 70 minutes ago":             {conditions: []certificatesv1.RequestConditionType{approved}, expires: time.Hour, age: 70 * time.Minute, wantDeleted: true},
		"issued just now, and expired soon": {conditions: []certificatesv1.RequestConditionType{approved}, expires: -time.Minute, wantDeleted: true},
	}
	onEach(t, func(t *testing.T, s *server) {
		if s.clean == nil {
			return // this setup is Pinnace alone; its cleaner is tested below, on copies of the other setups' data
		}
		names := map[string]string{}
		for name, test := range tests {
			names[name] = s.createBackdated(t, test)
		}
		check := func(t *testing.T, config *rest.Config) {
			requests := clientOf(t, config).CertificatesV1().CertificateSigningRequests()
			var left []string
			require.Poll(t, func() string {
				left = nil
				for name, test := range tests {
					_, err := requests.Get(t.Context(), names[name], metav1.GetOptions{})
					switch {
					case err == nil && test.wantDeleted:
						return "still exists: " + name
					case err == nil:
						left = append(left, name)
					case !apierrors.IsNotFound(err):
						return err.Error()
					}
				}
				return ""
			})
			for name, test := range tests {
				if !test.wantDeleted && !slices.Contains(left, name) {
					t.Errorf("%s: the CSR was deleted", name)
				}
			}
		}
		t.Run("by Pinnace, on a copy of the data", func(t *testing.T) { check(t, s.startCopy(t, "--controllers=csrcleaner")) })
		t.Run("by kube-controller-manager", func(t *testing.T) {
			require.NoError(t, s.clean(t.Context()))
			check(t, s.config)
		})
	})
}

func (s *server) createBackdated(t *testing.T, o backdatedCSR) string {
	t.Helper()
	client := s.clientAs(t, "")
	requests := client.CertificatesV1().CertificateSigningRequests()
	csr := request{signer: "example.com/old", template: node(), usages: []certificatesv1.KeyUsage{clientAuth}}.create(t, client)
	for _, condition := range o.conditions {
		csr.Status.Conditions = append(csr.Status.Conditions, certificatesv1.CertificateSigningRequestCondition{
			Type: condition, Status: corev1.ConditionTrue, Reason: manualReason,
		})
	}
	csr, err := requests.UpdateApproval(t.Context(), csr.Name, csr, metav1.UpdateOptions{})
	require.NoError(t, err)
	if o.expires != 0 {
		// Like a signer, backdate the certificate by five minutes.
		begin := time.Now().Add(-o.age - 5*time.Minute)
		issued, err := s.serving.IssueServing(servercerts.CertificateConfig{Name: "a", NotBefore: begin, NotAfter: time.Now().Add(o.expires)})
		require.NoError(t, err)
		csr.Status.Certificate = issued.CertPEM
		if _, err := requests.UpdateStatus(t.Context(), csr, metav1.UpdateOptions{}); err != nil {
			t.Fatal(err)
		}
	}
	s.age(t, csr.Name, o.age)
	return csr.Name
}

// startCopy starts Pinnace with a copy of a server's data.
func (s *server) startCopy(t *testing.T, args ...string) *rest.Config {
	t.Helper()
	snapshot, err := s.etcd.Snapshot(t.Context())
	require.NoError(t, err)
	defer func() { _ = snapshot.Close() }()
	file, err := os.Create(filepath.Join(t.TempDir(), "snapshot"))
	require.NoError(t, err)
	_, err = io.Copy(file, snapshot)
	require.NoError(t, errors.Join(err, file.Close()))
	dir := t.TempDir()
	require.NoError(t, etcd.Restore(t.Context(), filepath.Join(dir, "etcd"), file.Name()))
	copied := &envtest.Environment{DataDir: dir, Args: args, StartTimeout: require.Timeout, StopTimeout: require.Timeout}
	config, err := copied.Start(t.Context())
	require.NoError(t, err)
	t.Cleanup(func() {
		if err := copied.Stop(context.WithoutCancel(t.Context())); err != nil {
			t.Error(err)
		}
	})
	return config
}

// age makes a CSR older by editing it in etcd, because the API does not allow that change.
func (s *server) age(t *testing.T, name string, by time.Duration) {
	t.Helper()
	key := "/registry/certificatesigningrequests/" + name
	found, err := s.etcd.Get(t.Context(), key)
	if err != nil || len(found.Kvs) != 1 {
		t.Fatalf("%s: %v, %v", key, found, err)
	}
	codec := protobuf.NewSerializer(scheme.Scheme, scheme.Scheme)
	csr := &certificatesv1.CertificateSigningRequest{}
	if _, _, err := codec.Decode(found.Kvs[0].Value, nil, csr); err != nil {
		t.Fatal(err)
	}
	earlier := func(at *metav1.Time) { at.Time = at.Add(-by) }
	earlier(&csr.CreationTimestamp)
	for i := range csr.Status.Conditions {
		earlier(&csr.Status.Conditions[i].LastUpdateTime)
		earlier(&csr.Status.Conditions[i].LastTransitionTime)
	}
	csr.SetGroupVersionKind(certificatesv1.SchemeGroupVersion.WithKind("CertificateSigningRequest"))
	var aged bytes.Buffer
	require.NoError(t, codec.Encode(csr, &aged))
	if _, err := s.etcd.Put(t.Context(), key, aged.String()); err != nil {
		t.Fatal(err)
	}
}
