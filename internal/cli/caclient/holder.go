// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"context"
	"crypto"
	"crypto/x509"
	"errors"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/rest"

	pkiclient "github.com/pinnace-io/pinnace/internal/pki/client"
	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// NewWithToken is like New, but authenticates with an enrollment token.
func NewWithToken(ctx context.Context, server Address, token enrollauth.Token, report Reporter) (*Client, error) {
	config := server.Config()
	config.BearerToken = token.Bearer()
	return newWithoutLogin(ctx, config, report)
}

// NewWithCertificate is like New, but authenticates only by proving that it has a certificate's key.
func NewWithCertificate(ctx context.Context, config *rest.Config, certificate *x509.Certificate, key crypto.Signer, report Reporter) (*Client, error) {
	anonymous := rest.AnonymousClientConfig(config)
	anonymous.Transport = config.Transport
	anonymous.Wrap(enrollauth.Server{URL: config.Host}.SelfRenewal(certificate, key))
	return newWithoutLogin(ctx, anonymous, report)
}

func newWithoutLogin(ctx context.Context, config *rest.Config, report Reporter) (*Client, error) {
	client, err := New(ctx, config, "", report)
	if status, ok := errors.AsType[*apierrors.StatusError](err); ok && apierrors.IsUnauthorized(err) {
		return nil, status // the advice that New adds is about logins
	} else if err != nil {
		return nil, err
	}
	for _, group := range client.groups {
		group.noLogin = true
	}
	return client, nil
}

// HasNoLogin reports whether the client has only a token or a certificate's key. It then cannot use CSRs.
func (g *Group) HasNoLogin() bool { return g.noLogin }

// RejectionReason returns the server's reason for a 401 response. It is empty if the server does not recognize the credentials.
func RejectionReason(err error) string {
	status, ok := errors.AsType[*apierrors.StatusError](err)
	if !ok || !apierrors.IsUnauthorized(err) || apierrors.IsUnexpectedServerError(err) || status.ErrStatus.Message == string(metav1.StatusReasonUnauthorized) {
		return ""
	}
	return status.ErrStatus.Message
}

// RejectionCause returns the type of the cause in a 401 response, such as pkiv1alpha1.CauseRevoked, or "".
func RejectionCause(err error) metav1.CauseType {
	status, ok := errors.AsType[*apierrors.StatusError](err)
	if !ok || RejectionReason(err) == "" {
		return ""
	}
	if details := status.ErrStatus.Details; details != nil && len(details.Causes) > 0 {
		return details.Causes[0].Type
	}
	// A server of v0.10 sends no cause. Delete this when the commands no longer support that release.
	switch message := status.ErrStatus.Message; {
	case strings.Contains(message, "revoked"):
		return pkiv1alpha1.CauseRevoked
	case strings.Contains(message, "expired"):
		return pkiv1alpha1.CauseExpired
	case strings.Contains(message, "has no record"):
		return pkiv1alpha1.CauseNoRecord
	}
	return ""
}

// Keys is the state of the keys of all CAs.
type Keys struct {
	list pkiv1alpha1.CertificateAuthorityList
}

// Keys reads the CAs of a group that Pinnace serves.
func (g *Group) Keys(ctx context.Context) (Keys, error) { return ReadKeys(ctx, g.pki) }

// ReadKeys reads the CAs of an installation.
func ReadKeys(ctx context.Context, pki pkiclient.Interface) (Keys, error) {
	list, err := pki.CertificateAuthorities().List(ctx, metav1.ListOptions{})
	if err != nil {
		return Keys{}, fmt.Errorf("reading the CAs: %w", err)
	}
	return Keys{list: *list}, nil
}

// WatchKeys watches for changes that happened after the given keys were read. It returns nil if they were not read.
func (g *Group) WatchKeys(ctx context.Context, keys Keys) (watch.Interface, error) {
	if keys.list.ResourceVersion == "" {
		return nil, nil
	}
	changes, err := g.pki.CertificateAuthorities().Watch(ctx, metav1.ListOptions{ResourceVersion: keys.list.ResourceVersion})
	if err != nil {
		return nil, fmt.Errorf("watching the CAs: %w", err)
	}
	return changes, nil
}

// Issuers returns the keys of all CAs.
func (k Keys) Issuers() certrecords.IssuerSet { return certrecords.IssuersOf(k.list.Items...) }

// IsRetiring reports whether the key that signed a certificate no longer signs, or does so with another key identifier.
func (k Keys) IsRetiring(certificate *x509.Certificate) bool {
	issuers := k.Issuers()
	found := issuers.Find(certrecords.Name(certificate.RawIssuer), func() []byte { return certificate.AuthorityKeyId })
	if len(found) == 0 {
		return len(issuers.FindBySignature(certificate)) > 0
	}
	return found.IsRetiring()
}
