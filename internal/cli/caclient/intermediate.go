// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"context"
	"crypto/x509"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// CSROptions are the parameters of the subresource "csr".
type CSROptions struct {
	Subject, KeyType string
	NewKey           bool
}

// CSR returns a PEM CSR for the next key of a CA.
func (a *Authorities) CSR(ctx context.Context, name string, o CSROptions) ([]byte, error) {
	return a.post(ctx, name, "csr", func(request *rest.Request) {
		request.Param("subject", o.Subject).Param("keyType", o.KeyType).Param("newKey", fmt.Sprint(o.NewKey))
	})
}

// Import sends the certificate for a CSR and its issuers, and waits until the root is published. If the key is to sign
// at once, it waits for that too. It returns the CA and the stored chain.
func (a *Authorities) Import(ctx context.Context, name string, certificates []*x509.Certificate, publishFor *time.Duration, allowLogins bool,
) (*pkiv1alpha1.CertificateAuthority, []*x509.Certificate, error) {
	response, err := a.post(ctx, name, "import", func(request *rest.Request) {
		if publishFor != nil {
			request.Param("publishFor", publishFor.String())
		}
		if allowLogins {
			request.Param("allowLogins", "true")
		}
		request.SetHeader("Content-Type", "application/x-pem-file").Body(userfile.EncodeCertificates(certificates...))
	})
	if err != nil {
		return nil, nil, err
	}
	chain, _, err := userfile.Certificates(response)
	if err != nil {
		return nil, nil, fmt.Errorf("reading the response: %w", err)
	}
	// The leader may be another replica, which this makes look now.
	authority, err := a.touch(ctx, name)
	if apierrors.IsForbidden(err) {
		authority, err = a.Get(ctx, name)
	}
	if err != nil {
		return nil, nil, fmt.Errorf(`the certificate is stored, but its effect is unknown; check "pinnace ca list": %w`, err)
	}
	atOnce := publishFor != nil && *publishFor == 0 && !chain[0].NotBefore.After(time.Now())
	authority, err = a.await(ctx, authority, "put the certificate to use", func(authority *pkiv1alpha1.CertificateAuthority) bool {
		return !authority.Status.Progressing && slices.ContainsFunc(authority.Status.Keys, func(key pkiv1alpha1.AuthorityKey) bool {
			return key.ID == certs.KeyID(chain[0]) && slices.EqualFunc(certrecords.ChainOf(key), chain, (*x509.Certificate).Equal) &&
				(key.Phase == pkiv1alpha1.KeyActive || (!atOnce && key.NextPhaseTime != nil))
		})
	})
	return authority, chain, err
}

func (a *Authorities) post(ctx context.Context, name, subresource string, complete func(*rest.Request)) ([]byte, error) {
	request := a.pki.RESTClient().Post().Resource("certificateauthorities").Name(name).SubResource(subresource)
	complete(request)
	result := request.Do(ctx)
	// Call Error first, because Raw does not decode the server's error message.
	if err := result.Error(); err != nil {
		if _, getErr := a.Get(ctx, name); getErr == nil && apierrors.IsNotFound(err) {
			return nil, fmt.Errorf("this version of the server cannot put a CA under another root: %w", err)
		}
		return nil, a.explainNotFound(ctx, name, err)
	}
	return result.Raw()
}

// IsIntermediate reports whether another CA has certified a key.
func IsIntermediate(key pkiv1alpha1.AuthorityKey) bool {
	chain := certrecords.ChainOf(key)
	return len(chain) > 0 && (certs.KeyID(chain[0]) != key.ID || certs.CA{Chain: chain}.IsIntermediate())
}
