// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package acme

import (
	"context"
	"crypto"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/warning"
	"k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/pki/acmecred"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// tryNames finds the names of a credential that would get no certificate, except for the known ones. Only an exact name
// that the CA excludes is an error: a pattern allows other names, and the signer's rules can depend on the client's CSR.
func (s *Server) tryNames(ctx context.Context, credential *pkiv1alpha1.ACMECredential, known []string) (errs field.ErrorList) {
	signer, creator := s.FindSigner(credential.Spec.SignerName), credential.Status.Creator
	key, err := certs.GenerateKey()
	if signer == nil || err != nil {
		return nil
	}
	csr := &certificatesv1.CertificateSigningRequest{Spec: certificatesv1.CertificateSigningRequestSpec{
		SignerName: credential.Spec.SignerName, Usages: usagesOf(signer), ExpirationSeconds: credential.Spec.ExpirationSeconds,
		Username: creator.Username, UID: creator.UID, Groups: creator.Groups, Extra: creator.Extra,
	}}
	for i, pattern := range credential.Spec.Names {
		if slices.Contains(known, pattern) {
			continue
		}
		name := acmecred.Example(pattern)
		if csr.Spec.Request, err = requestFor(name, key); err == nil {
			_, err = signer.DryRun(csr)
		}
		switch {
		case err == nil:
		case name == pattern && errors.As(err, new(*signing.Refusal)) && signer.CheckHost(name) != nil:
			errs = append(errs, field.Invalid(field.NewPath("spec", "names").Index(i), pattern, err.Error()))
		default:
			warning.AddWarning(ctx, "", fmt.Sprintf("signer %s refused a trial request for %s: %v", credential.Spec.SignerName, name, err))
		}
	}
	return errs
}

// requestFor returns a PEM CSR for one DNS name or IP address.
func requestFor(name string, key crypto.Signer) ([]byte, error) {
	if address := net.ParseIP(name); address != nil {
		return cert.MakeCSR(key, &pkix.Name{}, nil, []net.IP{address})
	}
	return cert.MakeCSR(key, &pkix.Name{}, []string{name}, nil)
}

// warnAboutListener tells the creator of a credential why no client could use it.
func (s *Server) warnAboutListener(ctx context.Context) {
	if err := s.ListenerProblem(); err != nil {
		warning.AddWarning(ctx, "", err.Error())
	}
	address, listens := s.address.(*net.TCPAddr)
	if !listens || !address.IP.IsLoopback() {
		return
	}
	if host := s.URL.Hostname(); !strings.HasSuffix("."+host, ".localhost") && !net.ParseIP(host).IsLoopback() {
		warning.AddWarning(ctx, "", fmt.Sprintf("the ACME listener is on the loopback address %s, so other hosts cannot reach it as %s; "+
			"set --bind-address or --acme-address", address, s.URL.Host))
	}
}
