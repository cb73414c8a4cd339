// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"context"
	"crypto"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/datadir"
	"github.com/pinnace-io/pinnace/internal/pki/certid"
	"github.com/pinnace-io/pinnace/internal/pki/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/pki/cli/certfiles"
	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/apis/signers"
)

// Credentials are what a new machine knows: a token, and how to recognize its server.
type Credentials struct {
	Token        enrollauth.Token
	Server       caclient.Address
	Fingerprints []string
}

// tokenSession is a connection that a token has authenticated.
type tokenSession struct {
	client   *caclient.Client
	token    *pkiv1alpha1.EnrollmentToken
	template *x509.CertificateRequest
	// yielded is the token's certificate, if the token has been used.
	yielded *x509.Certificate
}

// openSession verifies the server, and only then sends it the token. It sets the signer and the lifetime to those of the token.
func (o *Options) openSession(ctx context.Context, credentials Credentials) (s tokenSession, _ error) {
	server, err := credentials.Server.Discover(ctx, credentials.Fingerprints)
	if err != nil {
		return s, fmt.Errorf("%w\nthe token was not sent", err)
	}
	name := credentials.Token.Name
	if s.client, err = caclient.NewWithToken(ctx, server, credentials.Token, o.Report); err != nil {
		return s, o.explainTokenError(err, name)
	}
	pki, err := s.client.PKI()
	if err != nil {
		return s, err
	}
	if s.token, err = pki.EnrollmentTokens().Get(ctx, name, metav1.GetOptions{}); err != nil {
		return s, o.explainTokenError(err, name)
	}
	if serial := s.token.Status.SerialNumber; serial != "" {
		// Without the record the token counts as used, and cannot be resumed.
		if record, err := pki.IssuedCertificates().Get(ctx, serial, metav1.GetOptions{}); err == nil {
			s.yielded, _ = x509.ParseCertificate(record.Spec.Certificate)
		} else if !apierrors.IsNotFound(err) {
			return s, o.explainTokenError(err, name)
		}
	}
	spec := s.token.Spec
	o.Signer, o.Duration = spec.SignerName, time.Duration(ptr.Deref(spec.ExpirationSeconds, 0))*time.Second
	if s.template, err = enrollauth.RequestTemplate(spec.Subject, spec.SubjectAltNames); err != nil {
		return s, fmt.Errorf("the names of token %s: %w", name, err)
	}
	return s, nil
}

func (o Options) explainTokenError(err error, name string) error {
	if !apierrors.IsUnauthorized(err) {
		return err
	}
	if caclient.RejectionReason(err) == "" {
		err = fmt.Errorf("the server does not know token %s: it was deleted, has expired, or is mistyped", name)
	}
	return fmt.Errorf("%w\nget a new token with \"%s token create\"", err, o.Program)
}

// refuseUsed fails if the token has been used, unless that was for the given key. The response was then lost, and the server
// returns the same certificate again. The key may be nil.
func (o Options) refuseUsed(s tokenSession, key crypto.PublicKey) error {
	status := s.token.Status
	if status.UseTime == nil || s.yielded != nil && certfiles.SameKey(key, s.yielded.PublicKey) {
		return nil
	}
	return fmt.Errorf("token %s was already used at %s, for certificate %s\nif that was not you, have the certificate revoked; get a new token with \"%s token create\"",
		s.token.Name, status.UseTime.UTC().Format(time.RFC3339), status.SerialNumber, o.Program)
}

// Enroll is like Run, but uses a token, which determines the signer, the names, the usages and the lifetime.
func (r Request) Enroll(ctx context.Context, credentials Credentials) (Result, error) {
	key, previous, err := r.readFiles(ctx)
	if err == nil {
		// Renewals depend on the state file, so check it before the token is used up.
		err = r.Files.CanSetServer()
	}
	if err != nil {
		return Result{}, err
	}
	session, err := r.openSession(ctx, credentials)
	if err != nil {
		return Result{}, err
	}
	if yielded := session.yielded; yielded != nil && previous != nil &&
		certfiles.SameKey(previous[0].PublicKey, yielded.PublicKey) && !previous[0].NotBefore.Before(yielded.NotBefore) {
		return Result{}, fmt.Errorf("token %s was already used, for %s: to renew that, use \"%s certificate renew\"", session.token.Name, r.Files.Certificate(), r.Program)
	}
	var public crypto.PublicKey
	if key != nil {
		public = key.public()
	}
	if err := r.refuseUsed(session, public); err != nil {
		return Result{}, err
	}
	r.Template, r.Usages = session.template, session.token.Spec.Usages
	result, err := r.Run(ctx, func(context.Context) (*caclient.Client, error) { return session.client, nil })
	if extras := r.Files.Extras(); result.Issued && !result.SelfRenewal && (extras.CRL || len(extras.PeerSigners) > 0) {
		r.Report("Warning: the CRLs expire within a day, and refreshing them needs a kubeconfig, because the certificate does not renew itself")
	}
	return result, r.explainTokenError(err, session.token.Name)
}

// Enroll uses a token to get a client certificate, and writes a kubeconfig with it to a new file. The token determines the user.
func (u User) Enroll(ctx context.Context, credentials Credentials, path string) (result Result, _ error) {
	refuseExisting := func(content []byte) error {
		if content == nil {
			return nil
		}
		return fmt.Errorf("%s already exists: remove it or choose another name", path)
	}
	content, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		err = certfiles.CanEdit(path)
	}
	if err := errors.Join(err, refuseExisting(content)); err != nil {
		return result, err
	}
	session, err := u.openSession(ctx, credentials)
	if err != nil {
		return result, err
	}
	spec := session.token.Spec
	if !slices.Contains(spec.Usages, certificatesv1.UsageClientAuth) || spec.SignerName == signers.ClientSignerName {
		return result, fmt.Errorf("the certificate of token %s cannot log in: use \"%s certificate enroll\"", session.token.Name, u.Program)
	}
	// Keep the key next to the kubeconfig until that is written, so that the same command can recover from a lost response.
	keys := certfiles.Set(filepath.Join(filepath.Dir(path), "."+filepath.Base(path)))
	var key *loadedKey
	var public crypto.PublicKey
	if datadir.Exists(keys.Key()) {
		if key, err = (KeySource{}).load(keys); err != nil {
			return result, err
		}
		public = key.public()
	}
	if err := u.refuseUsed(session, public); err != nil {
		return result, err
	}
	if key == nil {
		if key, err = (KeySource{}).generate(ctx, keys, u.KeyType); err != nil {
			return result, err
		}
	}
	request, err := key.sign(session.template)
	if err != nil {
		return result, err
	}
	u.Name = request.Subject.CommonName
	err = u.issueKubeconfig(ctx, session.client, key, order{name: u.Name, request: request, usages: spec.Usages}, func(config *clientcmdapi.Config, certificate *x509.Certificate) error {
		result = Result{Issued: true, SignerName: u.Signer, SelfRenewal: spec.SelfRenewal}
		result.describeKubeconfig(path, certificate, 0)
		return certfiles.Edit(ctx, path, func(content []byte) ([]byte, error) {
			if err := refuseExisting(content); err != nil {
				return nil, err
			}
			return clientcmd.Write(*config)
		})
	})
	return result, u.explainTokenError(err, session.token.Name)
}

func (r *Result) describeKubeconfig(path string, certificate *x509.Certificate, renewBefore time.Duration) {
	r.SerialNumber, r.NotAfter, r.RenewAfter = certid.Serial(certificate.SerialNumber), certificate.NotAfter, dueAt(certificate, renewBefore)
	r.CertificateFile = path
}
