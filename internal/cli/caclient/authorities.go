// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"bytes"
	"context"
	"crypto/x509"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	pkiclient "github.com/pinnace-io/pinnace/internal/pki/client"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// Authorities is a client for the CAs of one Pinnace installation.
type Authorities struct {
	// Reconnect, if set, reloads the kubeconfig. Removing a CA key can invalidate the user's credentials. Reconnect lets a method
	// that is waiting for the server continue with new credentials.
	Reconnect func(context.Context) (Authorities, error)

	client *Client
	pki    pkiclient.Interface
	report Reporter
}

// Authorities returns the client for CAs.
func (c *Client) Authorities() (Authorities, error) {
	pki, err := c.PKI()
	return Authorities{client: c, pki: pki, report: c.report}, err
}

// InCluster reports whether the server is a kube-apiserver.
func (a Authorities) InCluster() bool { return a.client.InCluster }

// Roots returns the root certificates of the named signer. A name without a slash is treated as the name of a CA.
func (c *Client) Roots(ctx context.Context, name string) ([]*x509.Certificate, error) {
	if strings.Contains(name, "/") {
		group, err := c.GroupFor(name)
		if err != nil {
			return nil, err
		}
		bundles, err := group.AwaitBundle(ctx, name)
		if err == nil && len(bundles.Roots(name)) == 0 {
			err = bundles.Missing(name)
		}
		return bundles.Roots(name), err
	}
	authorities, err := c.Authorities()
	if err != nil {
		return nil, err
	}
	authority, err := authorities.Get(ctx, name)
	if err != nil {
		return nil, err
	}
	return rootsOf(authority)
}

func rootsOf(authority *pkiv1alpha1.CertificateAuthority) ([]*x509.Certificate, error) {
	var content []byte
	for _, key := range authority.Status.Keys {
		if !bytes.Contains(content, []byte(key.Root)) { // intermediates can share a root
			content = append(content, key.Root+"\n"...)
		}
	}
	roots, _, err := userfile.Certificates(content)
	if err != nil {
		return nil, fmt.Errorf("CA %s has no usable root: %w", authority.Name, err)
	}
	return roots, nil
}

// List returns all CAs.
func (a Authorities) List(ctx context.Context) (*pkiv1alpha1.CertificateAuthorityList, error) {
	return a.pki.CertificateAuthorities().List(ctx, metav1.ListOptions{})
}

// Get returns the named CA. If it does not exist, the error lists the CAs that do.
func (a Authorities) Get(ctx context.Context, name string) (*pkiv1alpha1.CertificateAuthority, error) {
	authority, err := a.pki.CertificateAuthorities().Get(ctx, name, metav1.GetOptions{})
	return authority, a.explainNotFound(ctx, name, err)
}

func (a Authorities) explainNotFound(ctx context.Context, name string, err error) error {
	// client-go rejects a name with a slash. Such a name is usually a signer name.
	if err == nil || (!apierrors.IsNotFound(err) && !strings.Contains(name, "/")) {
		return err
	}
	list, listErr := a.List(ctx)
	if listErr != nil || len(list.Items) == 0 {
		return err
	}
	var names []string
	for _, authority := range list.Items {
		if slices.Contains(authority.Status.SignerNames, name) {
			return fmt.Errorf("%s is a signer; its CA is %s", name, authority.Name)
		}
		names = append(names, authority.Name)
	}
	return fmt.Errorf("CA %q not found; the CAs are: %s", name, strings.Join(names, ", "))
}

// CRL returns the PEM CRLs of a CA's keys.
func (a Authorities) CRL(ctx context.Context, name string) ([]byte, error) {
	result := a.pki.RESTClient().Get().Resource("certificateauthorities").Name(name).SubResource("crl").Do(ctx)
	// Call Error first, because Raw does not decode the server's error message.
	if err := result.Error(); err != nil {
		return nil, a.explainNotFound(ctx, name, err)
	}
	return result.Raw()
}

// KeyIDs returns the IDs of the CA's keys that are in the given phase.
func KeyIDs(authority *pkiv1alpha1.CertificateAuthority, phase pkiv1alpha1.KeyPhase) []string {
	var ids []string
	for _, key := range authority.Status.Keys {
		if key.Phase == phase {
			ids = append(ids, key.ID)
		}
	}
	return ids
}

// UsesSigner reports whether a CA signs for a signer name.
func UsesSigner(authority *pkiv1alpha1.CertificateAuthority, signer string) bool {
	return slices.Contains(authority.Status.SignerNames, signer) || slices.Contains(authority.Status.SignerNames, certificates.SignerWildcard(signer))
}
