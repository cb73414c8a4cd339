// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"context"
	"crypto/x509"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/util/cert"

	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	"github.com/pinnace-io/pinnace/internal/printable"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const publishingDelay = 2 * time.Second

// Bundles holds the root certificates that the signers of an API group publish in ClusterTrustBundles.
type Bundles struct {
	// roots maps a signer name, or a domain wildcard such as "example.com/*", to its roots.
	roots           map[string][]*x509.Certificate
	resourceVersion string
	// forbidden is the error from listing bundles if the user lacks permission. By default, a cluster allows only service accounts
	// to list the bundles in certificates.k8s.io.
	forbidden error
}

// BundlesOf returns bundles in which one signer has the given roots.
func BundlesOf(signer string, roots []*x509.Certificate) Bundles {
	return Bundles{roots: map[string][]*x509.Certificate{signer: roots}}
}

// Bundles reads the group's ClusterTrustBundles. The result is empty if the server does not serve that kind, or if the user may
// not list it.
func (g *Group) Bundles(ctx context.Context) (Bundles, error) {
	list, err := g.clientset.CertificatesV1().ClusterTrustBundles().List(ctx, metav1.ListOptions{})
	if apierrors.IsNotFound(err) {
		return Bundles{}, nil
	}
	if apierrors.IsForbidden(err) {
		return Bundles{forbidden: err}, nil
	}
	if err != nil {
		return Bundles{}, fmt.Errorf("reading trust bundles: %w", err)
	}
	bundles := Bundles{roots: map[string][]*x509.Certificate{}, resourceVersion: list.ResourceVersion}
	for _, bundle := range list.Items {
		signer := bundle.Spec.SignerName
		if signer == "" {
			continue // a bundle without a signer is not trusted, because anyone who may create bundles can write one
		}
		if strings.HasSuffix(signer, "/"+pkiv1alpha1.WildcardSignerPath) {
			signer = certificates.SignerWildcard(signer)
		}
		// Use a parser that is as lenient as the server's validation. Otherwise one unusual bundle would break the commands for all
		// signers.
		roots, err := cert.ParseCertsPEM([]byte(bundle.Spec.TrustBundle))
		if err != nil {
			return Bundles{}, fmt.Errorf("ClusterTrustBundle %s: %w", bundle.Name, err)
		}
		for _, root := range roots {
			if !slices.ContainsFunc(bundles.roots[signer], root.Equal) {
				bundles.roots[signer] = append(bundles.roots[signer], root)
			}
		}
	}
	return bundles, nil
}

// AwaitBundle is like Bundles, but waits briefly for the signer's roots, which a newly started server may not have published yet.
// It fails if they are missing and the signer's CA reports a problem, such as its suspension.
func (g *Group) AwaitBundle(ctx context.Context, signer string) (Bundles, error) {
	for deadline := time.Now().Add(publishingDelay); ; time.Sleep(publishingDelay / 10) {
		bundles, err := g.Bundles(ctx)
		if err != nil || g.pki == nil || len(bundles.Roots(signer)) > 0 {
			return bundles, err
		}
		if time.Now().After(deadline) {
			return bundles, g.checkAuthority(ctx, signer, bundles)
		}
	}
}

// checkAuthority returns the problem that keeps a signer's CA from publishing its roots, or nil if none is known.
func (g *Group) checkAuthority(ctx context.Context, signer string, bundles Bundles) error {
	authority := g.authorityOf(ctx, signer)
	if bundles.forbidden != nil || authority == nil || !authority.Status.Progressing || authority.Status.Message == "" {
		return nil
	}
	return fmt.Errorf("signer %s is unavailable, because its CA %s reports: %s", signer, authority.Name, printable.Text(authority.Status.Message))
}

// authorityOf returns nil if the signer is external, or if the CAs cannot be read.
func (g *Group) authorityOf(ctx context.Context, signer string) *pkiv1alpha1.CertificateAuthority {
	if g.pki == nil {
		return nil
	}
	authority, _ := Authorities{pki: g.pki}.forSigner(ctx, signer)
	return authority
}

// Serves reports whether a signer has a trust bundle or, like that of a suspended CA, only a CA that names it.
func (g *Group) Serves(ctx context.Context, signer string) bool {
	if bundles, _ := g.Bundles(ctx); slices.Contains(bundles.Signers(), signer) {
		return true
	}
	authority := g.authorityOf(ctx, signer)
	return authority != nil && slices.Contains(authority.Status.SignerNames, signer)
}

// WatchBundles watches for changes that happened after the given bundles were read. It returns nil if listing them had failed.
func (g *Group) WatchBundles(ctx context.Context, bundles Bundles) (watch.Interface, error) {
	if bundles.resourceVersion == "" {
		return nil, nil
	}
	changes, err := g.clientset.CertificatesV1().ClusterTrustBundles().Watch(ctx, metav1.ListOptions{ResourceVersion: bundles.resourceVersion})
	if err != nil {
		return nil, fmt.Errorf("watching trust bundles: %w", err)
	}
	return changes, nil
}

// Roots returns the roots of a signer. If it has none, Roots returns the roots of the wildcard signer for its domain.
func (b Bundles) Roots(signer string) []*x509.Certificate {
	if roots := b.roots[signer]; len(roots) > 0 {
		return roots
	}
	return b.roots[certificates.SignerWildcard(signer)]
}

// Signers returns the sorted names of the signers that have roots.
func (b Bundles) Signers() []string { return slices.Sorted(maps.Keys(b.roots)) }

// Missing returns the error for a signer without roots.
func (b Bundles) Missing(signer string) error {
	if b.forbidden != nil {
		return fmt.Errorf("the trust bundle of signer %s cannot be read: %w", signer, b.forbidden)
	}
	if len(b.roots) == 0 {
		return fmt.Errorf("no trust bundle is published for signer %s, nor for any other", signer)
	}
	return fmt.Errorf("no trust bundle is published for signer %s; these signers have one: %s", signer, strings.Join(b.Signers(), ", "))
}

// RootOf returns the root that signed any certificate in chain, or nil if there is none. It ignores validity periods.
func RootOf(chain, roots []*x509.Certificate) *x509.Certificate {
	for _, certificate := range chain {
		for _, root := range roots {
			if certrecords.Signed(root, certificate) {
				return root
			}
		}
	}
	return nil
}
