// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package csr

import (
	"bytes"
	"context"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"math/big"
	"slices"
	"strings"
	"testing"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/certificate/csr"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func clientset(t *testing.T) *kubernetes.Clientset {
	t.Helper()
	client, err := kubernetes.NewForConfig(ts.Config())
	require.NoError(t, err)
	return client
}

func TestCSRLifecycle(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), ts.Timeout)
	defer cancel()
	client := clientset(t)
	key := ts.ECDSAKey(t, elliptic.P256())
	request := requestFor(t, key)
	usages := []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, certificatesv1.UsageClientAuth}
	signer, hour := "example.com/"+ts.UniqueName("signer"), time.Hour

	name, uid, err := csr.RequestCertificate(client, request, ts.UniqueName("csr"), signer, &hour, usages, key)
	require.NoError(t, err)
	// Repeating the request with the same name reuses the CSR.
	if again, sameUID, err := csr.RequestCertificate(client, request, name, signer, &hour, usages, key); err != nil || again != name || sameUID != uid {
		t.Fatalf("repeated request: %s %s, %v; want %s %s", again, sameUID, err, name, uid)
	}
	waited := make(chan []byte, 1)
	failed := make(chan error, 1)
	go func() {
		certificate, err := csr.WaitForCertificate(ctx, client, name, uid)
		waited <- certificate
		failed <- err
	}()

	object, err := client.CertificatesV1().CertificateSigningRequests().Get(ctx, name, metav1.GetOptions{})
	require.NoError(t, err)
	if *object.Spec.ExpirationSeconds != 3600 || !slices.Equal(object.Spec.Usages, usages) || object.Spec.SignerName != signer {
		t.Errorf("spec %v", object.Spec)
	}
	object.Status.Conditions = []certificatesv1.CertificateSigningRequestCondition{{
		Type: certificatesv1.CertificateApproved, Status: corev1.ConditionTrue, Reason: "Policy", Message: "a test said so",
	}}
	object, err = client.CertificatesV1().CertificateSigningRequests().UpdateApproval(ctx, name, object, metav1.UpdateOptions{})
	require.NoError(t, err)
	object.Status.Certificate = sign(t, object.Spec.Request)
	if _, err = client.CertificatesV1().CertificateSigningRequests().UpdateStatus(ctx, object, metav1.UpdateOptions{}); err != nil {
		t.Fatal(err)
	}
	certificate, err := <-waited, <-failed
	if err != nil || !bytes.Equal(certificate, object.Status.Certificate) {
		t.Fatalf("waiting for the certificate: got error %v and certificate %q", err, certificate)
	}
	block, _ := pem.Decode(certificate)
	parsed, err := x509.ParseCertificate(block.Bytes)
	require.NoError(t, err)
	if parsed.Subject.CommonName != "robot-17" || !key.PublicKey.Equal(parsed.PublicKey) {
		t.Errorf("certificate for %s, another key: %t", parsed.Subject, !key.PublicKey.Equal(parsed.PublicKey))
	}
}

func sign(t *testing.T, request []byte) []byte {
	t.Helper()
	block, _ := pem.Decode(request)
	parsed, err := x509.ParseCertificateRequest(block.Bytes)
	require.NoError(t, err)
	template := &x509.Certificate{
		SerialNumber: big.NewInt(7), Subject: parsed.Subject, NotBefore: time.Now().Add(-time.Minute), NotAfter: time.Now().Add(time.Hour),
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, parsed.PublicKey, ts.ECDSAKey(t, elliptic.P256()))
	require.NoError(t, err)
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
}

func TestCSRWaitForDenial(t *testing.T) {
	t.Parallel()
	for kind, want := range map[string]string{
		"Denied": "certificate signing request is denied, reason: Because, message: text",
		"Failed": "certificate signing request failed, reason: Because, message: text",
	} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			ctx, cancel := context.WithTimeout(t.Context(), ts.Timeout)
			defer cancel()
			name, created := ts.CreateCSR(t)
			client, failed := clientset(t), make(chan error, 1)
			go func() {
				_, err := csr.WaitForCertificate(ctx, client, name, types.UID(created.Text("metadata.uid")))
				failed <- err
			}()
			ts.SetConditions(t, name, ts.Condition(kind, "reason", "Because", "message", "text"))
			if err := <-failed; err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("got the error %v, want %s", err, want)
			}
		})
	}
}

// An informer with a signerName selector syncs immediately, even with no objects, and sees later changes.
func TestCSRInformer(t *testing.T) {
	t.Parallel()
	client := clientset(t)
	for about, before := range map[string]int{"nothing there": 0, "two there": 2} {
		t.Run(about, func(t *testing.T) {
			t.Parallel()
			signer := "example.com/" + ts.UniqueName("signer")
			for range before {
				ts.CreateCSR(t, gen.WithSigner(signer))
			}
			factory := informers.NewSharedInformerFactoryWithOptions(client, 0, informers.WithTweakListOptions(func(options *metav1.ListOptions) {
				options.FieldSelector = fields.OneTermEqualSelector("spec.signerName", signer).String()
			}))
			informer := factory.Certificates().V1().CertificateSigningRequests()
			seen := make(chan string, 10)
			if _, err := informer.Informer().AddEventHandler(cache.ResourceEventHandlerFuncs{
				AddFunc:    func(obj any) { seen <- "added " + obj.(metav1.Object).GetName() },
				UpdateFunc: func(_, obj any) { seen <- "updated " + obj.(metav1.Object).GetName() },
				DeleteFunc: func(obj any) { seen <- "deleted " + obj.(metav1.Object).GetName() },
			}); err != nil {
				t.Fatal(err)
			}
			ctx, cancel := context.WithTimeout(t.Context(), ts.Timeout)
			defer cancel()
			factory.Start(ctx.Done())
			if !cache.WaitForCacheSync(ctx.Done(), informer.Informer().HasSynced) {
				t.Fatal("the informer did not sync")
			}
			if got := len(informer.Informer().GetStore().List()); got != before {
				t.Errorf("%d objects in the store, want %d", got, before)
			}
			expect := func(want string) {
				t.Helper()
				for {
					select {
					case got := <-seen:
						if got == want {
							return
						}
					case <-ctx.Done():
						t.Fatalf("the informer did not report %q", want)
					}
				}
			}
			name, _ := ts.CreateCSR(t, gen.WithSigner(signer))
			expect("added " + name)
			ts.Approve(t, name)
			expect("updated " + name)
			require.NoError(t, client.CertificatesV1().CertificateSigningRequests().Delete(ctx, name, metav1.DeleteOptions{}))
			expect("deleted " + name)
			if _, err := client.CertificatesV1().CertificateSigningRequests().Get(ctx, name, metav1.GetOptions{}); !apierrors.IsNotFound(err) {
				t.Errorf("got %v, want not found", err)
			}
		})
	}
}
