// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	authenticationclient "k8s.io/client-go/kubernetes/typed/authentication/v1"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
)

// ServerRoots returns the current root certificates of a standalone server's own CA. The result is empty if that CA did not issue
// the serving certificate, or if the user may not read the roots.
func (c *Client) ServerRoots(ctx context.Context) ([]*x509.Certificate, error) {
	if c.InCluster {
		return nil, nil
	}
	roots, err := c.Roots(ctx, keyring.OwnAuthority)
	if err != nil {
		// Fall back to the trust bundle of the kube-apiserver-client signer, which every user can read. Other signers' bundles
		// are not safe to use, because less trusted users may be able to write them.
		bundles, err := c.groups[0].Bundles(ctx)
		if err != nil {
			return nil, err
		}
		roots = bundles.Roots(certificatesv1.KubeAPIServerClientSignerName)
	}
	chain, err := c.ServingChain(ctx)
	if err != nil || RootOf(chain, roots) == nil {
		return nil, err
	}
	return roots, nil
}

// ServingChain returns the certificates that the server presents.
func (c *Client) ServingChain(ctx context.Context) ([]*x509.Certificate, error) {
	client, err := rest.HTTPClientFor(c.Config)
	if err != nil {
		return nil, err
	}
	server, _, err := rest.DefaultServerUrlFor(c.Config)
	if err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, server.JoinPath("version").String(), nil)
	if err != nil {
		return nil, err
	}
	response, err := client.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.TLS == nil {
		return nil, nil
	}
	return response.TLS.PeerCertificates, nil
}

// ErrLoginRejected means that a client certificate does not authenticate its user.
var ErrLoginRejected = errors.New("the server does not accept it")

// CheckLogin checks that a PEM certificate and key authenticate as user. It retries briefly, in case a replica has not loaded a new CA
// key yet.
func (c *Client) CheckLogin(ctx context.Context, user string, certificate, key []byte) error {
	config := rest.AnonymousClientConfig(c.Config)
	config.CertData, config.KeyData = certificate, key
	client, err := authenticationclient.NewForConfig(config)
	if err != nil {
		return err
	}
	for deadline := time.Now().Add(publishingDelay); ; time.Sleep(publishingDelay / 4) {
		review, err := client.SelfSubjectReviews().Create(ctx, &authenticationv1.SelfSubjectReview{}, metav1.CreateOptions{})
		switch {
		case err == nil && review.Status.UserInfo.Username != user:
			return fmt.Errorf("%w, and authenticates the request as %q", ErrLoginRejected, review.Status.UserInfo.Username)
		case !apierrors.IsUnauthorized(err):
			return err
		case time.Now().After(deadline):
			return ErrLoginRejected
		}
	}
}
