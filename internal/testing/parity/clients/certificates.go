// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package clients

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"math/big"
	"os"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/util/certificate"

	"github.com/pinnace-io/pinnace/internal/certs"
)

func (s *script) signer() string { return "example.com/" + s.namespace }

func subject() pkix.Name {
	return pkix.Name{Organization: []string{"dev-team"}, CommonName: "robot-17"}
}

func (s *script) newRequest(name string) (*certificatesv1.CertificateSigningRequest, error) {
	key, err := certs.GenerateKey()
	if err != nil {
		return nil, err
	}
	der, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{Subject: subject()}, key)
	if err != nil {
		return nil, err
	}
	return &certificatesv1.CertificateSigningRequest{
		Name: name,
		Spec: certificatesv1.CertificateSigningRequestSpec{
			Request:    pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: der}),
			SignerName: s.signer(),
			Usages:     []certificatesv1.KeyUsage{certificatesv1.UsageClientAuth},
		},
	}, nil
}

type testCA struct {
	certs.CA
	issuedCount int64
}

func newTestCA() (*testCA, error) {
	key, err := certs.GenerateKey()
	if err != nil {
		return nil, err
	}
	ca, err := certs.NewRoot(certs.DefaultRoot("throwaway", time.Now(), 0), key)
	return &testCA{CA: ca}, err
}

// sign issues a certificate that is valid from now-age to now+timeLeft. A large age makes the client rotate the certificate.
func (ca *testCA) sign(request []byte, age, timeLeft time.Duration) ([]byte, error) {
	block, _ := pem.Decode(request)
	if block == nil {
		return nil, errors.New("the request is not PEM")
	}
	parsed, err := x509.ParseCertificateRequest(block.Bytes)
	if err != nil {
		return nil, err
	}
	ca.issuedCount++
	template := &x509.Certificate{SerialNumber: big.NewInt(ca.issuedCount), Subject: parsed.Subject, DNSNames: parsed.DNSNames,
		NotBefore: time.Now().Add(-age), NotAfter: time.Now().Add(timeLeft),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}}
	issued, err := ca.Sign(template, parsed.PublicKey)
	if err != nil {
		return nil, err
	}
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: issued.Raw}), nil
}

// certificateManager runs client-go's certificate manager. The script first issues a certificate that is about to expire. It then
// issues the replacement that the manager requests.
func (s *script) certificateManager(ctx context.Context) (err error) {
	client, err := s.clientset(runtime.ContentTypeJSON)
	if err != nil {
		return err
	}
	ca, err := newTestCA()
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "clients-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	store, err := certificate.NewFileStore("robot", dir, dir, "", "")
	if err != nil {
		return err
	}
	life := time.Hour
	manager, err := certificate.NewManager(&certificate.Config{
		ClientsetFn:                  func(*tls.Certificate) (kubernetes.Interface, error) { return client, nil },
		Template:                     &x509.CertificateRequest{Subject: subject()},
		SignerName:                   s.signer(),
		RequestedCertificateLifetime: &life,
		Usages:                       []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, certificatesv1.UsageClientAuth},
		CertificateStore:             store,
		Name:                         "robot",
		Ctx:                          &ctx,
	})
	if err != nil {
		return err
	}
	// The second certificate is not due for rotation, so the manager sends no further requests before Stop.
	manager.Start()
	defer manager.Stop()
	if err := s.issueForManager(ctx, client, ca, 10*time.Hour); err != nil {
		return err
	}
	if err := s.issueForManager(ctx, client, ca, 0); err != nil {
		return err
	}
	current, err := awaitSerial(ctx, manager, ca.issuedCount)
	if err != nil {
		return err
	}
	s.logf("the manager has certificate %v of %s, issued by %s", current.Leaf.SerialNumber, current.Leaf.Subject, current.Leaf.Issuer)
	stored, err := store.Current()
	if err != nil {
		return err
	}
	s.logf("and it is stored: %t", stored.Leaf.Equal(current.Leaf))
	return client.CertificatesV1().CertificateSigningRequests().DeleteCollection(ctx, metav1.DeleteOptions{},
		metav1.ListOptions{FieldSelector: "spec.signerName=" + s.signer()})
}

// issueForManager waits for the manager's CSR, approves it, and issues a certificate that is backdated by age.
func (s *script) issueForManager(ctx context.Context, client kubernetes.Interface, ca *testCA, age time.Duration) error {
	requests := client.CertificatesV1().CertificateSigningRequests()
	request, err := s.awaitRequest(ctx, client)
	if err != nil {
		return err
	}
	s.logResult("manager's CSR", request, nil)
	request.Status.Conditions = append(request.Status.Conditions, certificatesv1.CertificateSigningRequestCondition{
		Type: certificatesv1.CertificateApproved, Status: corev1.ConditionTrue, Reason: "Tested", Message: "by a script"})
	if request, err = requests.UpdateApproval(ctx, request.Name, request, metav1.UpdateOptions{}); err != nil {
		return err
	}
	if request.Status.Certificate, err = ca.sign(request.Spec.Request, age, 10*time.Minute); err != nil {
		return err
	}
	request, err = requests.UpdateStatus(ctx, request, metav1.UpdateOptions{})
	s.logResult("issued CSR", request, err)
	return err
}

func (s *script) awaitRequest(ctx context.Context, client kubernetes.Interface) (*certificatesv1.CertificateSigningRequest, error) {
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	w, err := client.CertificatesV1().CertificateSigningRequests().Watch(ctx, metav1.ListOptions{FieldSelector: "spec.signerName=" + s.signer()})
	if err != nil {
		return nil, err
	}
	defer w.Stop()
	for event := range w.ResultChan() {
		request, ok := event.Object.(*certificatesv1.CertificateSigningRequest)
		if !ok {
			return nil, fmt.Errorf("unexpected watch event %s %v", event.Type, event.Object)
		}
		if event.Type == watch.Added && len(request.Status.Conditions) == 0 {
			return request, nil
		}
	}
	return nil, errors.New("the watch ended without a pending CSR")
}

func awaitSerial(ctx context.Context, manager certificate.Manager, serial int64) (*tls.Certificate, error) {
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	for {
		if current := manager.Current(); current != nil && current.Leaf.SerialNumber.Int64() == serial {
			return current, nil
		}
		select {
		case <-ctx.Done():
			return nil, errors.New("timed out waiting for the manager to load the certificate")
		case <-time.After(20 * time.Millisecond):
		}
	}
}
