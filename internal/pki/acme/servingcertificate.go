// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package acme

import (
	"cmp"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/cert"
	"k8s.io/klog/v2"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/lasterror"
	"github.com/pinnace-io/pinnace/internal/pki/acmecred"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/sleep"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// servingCheckPeriod is how often the listener's certificate is checked.
const servingCheckPeriod = 5 * time.Second

var errNoServingCertificate = errors.New("the ACME listener has no certificate")

type servingState struct {
	certificate atomic.Pointer[tls.Certificate]
	problem     atomic.Pointer[error]
	// reported belongs to the goroutine of keepCertificateCurrent.
	reported lasterror.Tracker
	// settled is closed once there is a certificate or a problem, or the first attempts have taken too long.
	settled chan struct{}
}

// storedCertificate lets replicas and restarts share the listener's certificate. It holds no secret: the private key is
// derived from the salt and the CA's sharing key.
type storedCertificate struct {
	Salt  string `json:"salt"`
	Chain []byte `json:"chain"`
}

func (s *Server) getCertificate(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	if certificate := s.serving.certificate.Load(); certificate != nil {
		return certificate, nil
	}
	return nil, errNoServingCertificate
}

// ListenerProblem returns why the listener cannot get its next certificate, or nil.
func (s *Server) ListenerProblem() error { return ptr.Deref(s.serving.problem.Load(), nil) }

func (s *Server) checkListener() error {
	_, err := s.getCertificate(nil)
	return cmp.Or(s.ListenerProblem(), err)
}

// TryAuthority fails if the named CA would have to certify the listener, and cannot.
func (s *Server) TryAuthority(candidate *signing.Signers, authority string) error {
	signer := candidate.Find(s.ServingSigner)
	if s.URL == nil || signer == nil || signer.Authority() != authority {
		return nil
	}
	if err := signer.CheckHost(s.URL.Hostname(), x509.ExtKeyUsageServerAuth); err != nil {
		return fmt.Errorf("the ACME listener needs a certificate for %s, unless you change --acme-serving-signer: %w", s.URL.Hostname(), err)
	}
	return nil
}

// keepCertificateCurrent keeps a certificate whose CA key is only retiring, which gives clients as much time as possible
// to get the new root.
func (s *Server) keepCertificateCurrent(ctx context.Context) {
	const (
		firstDelay = 100 * time.Millisecond
		maxDelay   = 15 * time.Second
		// maxSettleTime keeps a slow issuance, or a slow failure, from holding up connections.
		maxSettleTime = 5 * time.Second
	)
	settle := sync.OnceFunc(func() { close(s.serving.settled) })
	defer settle()
	deadline := time.AfterFunc(maxSettleTime, settle)
	defer deadline.Stop()
	for delay := firstDelay; ; {
		err := s.updateCertificate(ctx)
		pause := servingCheckPeriod
		if err == nil {
			delay = firstDelay
		} else {
			pause, delay = delay, min(2*delay, maxDelay)
			err = fmt.Errorf("%w for %s from signer %s (--acme-serving-signer): %w",
				acmecred.ErrListener, s.URL.Hostname(), s.ServingSigner, err)
		}
		if pause > time.Second && ctx.Err() == nil { // the first attempts of a starting server can fail
			s.setProblem(ctx, err)
			settle()
		}
		if !sleep.For(ctx, pause) {
			return
		}
	}
}

func (s *Server) setProblem(ctx context.Context, err error) {
	if !s.serving.reported.Changed(err) {
		return
	}
	s.serving.problem.Store(&err)
	s.ListenerChanged()
	if err != nil {
		klog.FromContext(ctx).Error(err, "Failed to get a certificate for the ACME listener; will retry")
	}
}

func (s *Server) updateCertificate(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	if !s.isDue() {
		return nil
	}
	if err := s.loadCertificate(ctx); err != nil || !s.isDue() {
		return err
	}
	stored, err := s.requestCertificate(ctx)
	if err != nil {
		return err
	}
	certificate, err := s.open(stored)
	if err != nil {
		return err
	}
	s.serving.certificate.Store(certificate)
	content, err := json.Marshal(stored)
	if err == nil {
		_, err = s.Etcd.Put(ctx, s.ListenerKey, string(content))
	}
	return err
}

// loadCertificate serves the stored certificate if that is usable.
func (s *Server) loadCertificate(ctx context.Context) error {
	if err := s.Revocations.Confirm(ctx); err != nil {
		return err
	}
	response, err := s.Etcd.Get(ctx, s.ListenerKey)
	if err != nil || len(response.Kvs) == 0 {
		return err
	}
	var stored storedCertificate
	_ = json.Unmarshal(response.Kvs[0].Value, &stored) // open fails if this did
	if certificate, err := s.open(stored); err == nil && s.isUsable(certificate.Leaf) {
		s.serving.certificate.Store(certificate)
	}
	return nil
}

func (s *Server) isUsable(certificate *x509.Certificate) bool {
	_, _, trusted := s.Catalog.Issuer(certificate)
	now := s.Clock.Now()
	return trusted && s.Revocations.Lookup(certificate) == nil && now.After(certificate.NotBefore) && now.Before(certificate.NotAfter)
}

func (s *Server) isDue() bool {
	current := s.serving.certificate.Load()
	if current == nil {
		return true
	}
	leaf := current.Leaf
	return !s.isUsable(leaf) || leaf.NotAfter.Sub(s.Clock.Now()) < leaf.NotAfter.Sub(leaf.NotBefore)/3
}

// deriveKey gives another key after a change of the host or the signer, and after a replacement of its CA.
func (s *Server) deriveKey(salt string) (*ecdsa.PrivateKey, error) {
	authority, found := s.authorityOf(s.ServingSigner)
	if !found {
		return nil, errors.New("the server does not run that signer")
	}
	seed, err := acmecred.Derive(authority.Ring.SharingKey, fmt.Sprintf("listener/%s/%s/%s", s.ServingSigner, s.URL.Hostname(), salt))
	if err != nil {
		return nil, err
	}
	return ecdsa.ParseRawPrivateKey(elliptic.P256(), seed)
}

func (s *Server) open(stored storedCertificate) (*tls.Certificate, error) {
	chain, chainErr := cert.ParseCertsPEM(stored.Chain)
	key, keyErr := s.deriveKey(stored.Salt)
	if err := errors.Join(chainErr, keyErr); err != nil {
		return nil, err
	} else if !key.PublicKey.Equal(chain[0].PublicKey) {
		return nil, errors.New("the certificate is for another key")
	}
	certificate := &tls.Certificate{PrivateKey: key, Leaf: chain[0]}
	for _, c := range chain {
		certificate.Certificate = append(certificate.Certificate, c.Raw)
	}
	return certificate, nil
}

// requestCertificate gets the listener's certificate like any other, so it passes the same guards and has a record.
func (s *Server) requestCertificate(ctx context.Context) (storedCertificate, error) {
	stored := storedCertificate{Salt: rand.Text()}
	key, err := s.deriveKey(stored.Salt)
	if err != nil {
		return stored, err
	}
	csr, err := requestFor(s.URL.Hostname(), key)
	if err != nil {
		return stored, err
	}
	issued, err := s.Client.CertificateIssuances().Create(ctx, &pkiv1alpha1.CertificateIssuance{
		Name: acmecred.ListenerRequest,
		Spec: pkiv1alpha1.CertificateIssuanceSpec{
			Request: csr, SignerName: s.ServingSigner,
			Usages: []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, certificatesv1.UsageServerAuth},
		},
	}, metav1.CreateOptions{})
	if err != nil {
		return stored, err
	}
	stored.Chain = issued.Status.Certificate
	return stored, nil
}
