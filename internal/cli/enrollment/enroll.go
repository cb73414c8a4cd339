// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"cmp"
	"context"
	"crypto"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/cli/certfiles"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/printable"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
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
	// enrolled is true if the installed certificate is valid, and is the token's or a renewal of it. Only client and
	// renewsItself are then certain to be set.
	enrolled, renewsItself bool
}

// openSession verifies the server, and only then sends it the token. It sets the signer and the lifetime to those of the token.
// installed is the existing certificate chain, and key its key. Both may be nil.
func (o *Options) openSession(
	ctx context.Context, credentials Credentials, installed []*x509.Certificate, key crypto.Signer,
) (tokenSession, error) {
	server, err := credentials.Server.Discover(ctx, credentials.Fingerprints)
	if err != nil {
		return tokenSession{}, fmt.Errorf("%w\nthe token was not sent", err)
	}
	name := credentials.Token.Name
	s, err := o.readToken(ctx, server, credentials.Token)
	isUsed := err == nil && s.token.Status.UseTime != nil
	isSpent := isUsed || apierrors.IsUnauthorized(err)
	if installed == nil || !isSpent {
		return s, o.explainTokenError(err, name)
	}
	// The certificate's record names the token even after the token has been deleted.
	if key != nil && time.Now().Before(installed[0].NotAfter) {
		client, record, holderErr := o.connectAsHolder(ctx, server.Config(), installed[0], key)
		if holderErr == nil && record.Spec.SelfRenewal.Token == name {
			o.Signer = record.Spec.SignerName
			return tokenSession{client: client, enrolled: true, renewsItself: true}, nil
		} else if err != nil && isTemporary(holderErr) {
			return s, holderErr
		}
	}
	if leaf, first := installed[0], s.yielded; err == nil && first != nil &&
		(leaf.Equal(first) || isRenewalOf(leaf, first)) {
		err = o.allowUnknownRevocation(s.client.Groups()[0].CheckRevocation(ctx, installed, nil))
		if isRevoked(err) || time.Now().After(leaf.NotAfter) {
			err = apierrors.NewUnauthorized("token " + name + " was already used, and its certificate is revoked or has expired")
		}
		s.enrolled, s.renewsItself = true, s.token.Spec.SelfRenewal
	}
	return s, o.explainTokenError(err, name)
}

func (o *Options) readToken(
	ctx context.Context, server caclient.Address, token enrollauth.Token,
) (s tokenSession, err error) {
	name := token.Name
	if s.client, err = caclient.NewWithToken(ctx, server, token, o.Report); err != nil {
		return s, err
	}
	pki, err := s.client.PKI()
	if err != nil {
		return s, err
	}
	if s.token, err = pki.EnrollmentTokens().Get(ctx, name, metav1.GetOptions{}); err != nil {
		return s, err
	}
	if serial := s.token.Status.SerialNumber; serial != "" {
		// Without the record the token counts as used, and cannot be resumed.
		if record, err := pki.IssuedCertificates().Get(ctx, serial, metav1.GetOptions{}); err == nil {
			s.yielded, _ = certs.ParseStored(record.Spec.Certificate)
		} else if !apierrors.IsNotFound(err) {
			return s, err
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

func isRenewalOf(certificate, first *x509.Certificate) bool {
	return certfiles.SameKey(certificate.PublicKey, first.PublicKey) && certificate.NotBefore.After(first.NotBefore)
}

// refuseUsed fails if the token has been used, unless that was for the given key. The response was then lost, and the server
// returns the same certificate again. The key may be nil.
func (o Options) refuseUsed(s tokenSession, key crypto.PublicKey) error {
	status := s.token.Status
	usedForThisKey := s.yielded != nil && certfiles.SameKey(key, s.yielded.PublicKey)
	if status.UseTime == nil || usedForThisKey {
		return nil
	}
	return fmt.Errorf("token %s was already used at %s, for certificate %s\nif that was not you, have the certificate revoked; get a new token with \"%s token create\"",
		s.token.Name, printable.Time(status.UseTime.Time), status.SerialNumber, o.Program)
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
	installedKey, _ := certfiles.ReadKey(cmp.Or(r.Key.KeyFile, r.Files.Key()))
	session, err := r.openSession(ctx, credentials, previous, installedKey)
	if err != nil {
		return Result{}, err
	}
	connect := func(context.Context) (*caclient.Client, error) { return session.client, nil }
	files := fileTarget{&renewer{Options: r.Options, Files: r.Files, Key: r.Key, Extras: r.Extras}, connect}
	files.Key.New = false
	if session.enrolled {
		// Complete the other files, in case the earlier run was interrupted, but do not renew.
		files.schedule.holdUntil = previous[0].NotAfter
		result, err := files.run(ctx, files)
		result.SelfRenewal = session.renewsItself
		if result.SelfRenewal {
			err = errors.Join(err, r.saveServer(ctx, r.Files, session.client, true))
		}
		return result, err
	}
	var public crypto.PublicKey
	if key != nil {
		public = key.public()
	}
	if err := r.refuseUsed(session, public); err != nil {
		return Result{}, err
	}
	r.Template, r.Usages = session.template, session.token.Spec.Usages
	r.guardsPrevious = !r.Force && session.yielded == nil
	// With this record, even the first renewal needs no other request.
	state := renewalState{client: session.client, check: files.startCheck(ctx, session.client, "")}
	result, err := r.Run(ctx, connect)
	if err == nil {
		files.recordSync(ctx, files, state, result)
	}
	if extras := r.Files.Extras(); result.Issued && !result.SelfRenewal && (extras.CRL || len(extras.PeerSigners) > 0) {
		r.Report("Warning: the CRLs expire, by default within a day, and refreshing them needs a kubeconfig, because the certificate does not renew itself")
	}
	return result, r.explainTokenError(err, session.token.Name)
}

// refuseLoss fails if the token's certificate would replace a valid one without being able to do its job.
func (r Request) refuseLoss(installed *x509.Certificate) error {
	isPlaceholder := caclient.RootOf([]*x509.Certificate{installed}, []*x509.Certificate{installed}) != nil
	if isPlaceholder || time.Now().After(installed.NotAfter) || !r.Files.State(installed).RevocationTime.IsZero() {
		return nil
	}
	lost := lostIn(installed, r.Template, r.Usages)
	if r.issuer != r.Signer {
		lost = append(lost, "issuer "+installed.Issuer.String())
	}
	if len(lost) == 0 {
		return nil
	}
	return fmt.Errorf("%s is valid, and has what the token's certificate would lack: %s\n"+
		"the token was not used: choose another name, or set --force to replace it",
		r.Files.Certificate(), strings.Join(lost, ", "))
}

// Enroll uses a token to get a client certificate, and writes a kubeconfig with it to a new file. The token determines the user.
func (u User) Enroll(ctx context.Context, credentials Credentials, path string) (result Result, _ error) {
	refuseExisting := func(content []byte) error {
		if content == nil {
			return nil
		}
		return fmt.Errorf("%s already exists: remove it or choose another name", path)
	}
	content, err := userfile.ReadCredential(path)
	if errors.Is(err, fs.ErrNotExist) {
		err = certfiles.CanEdit(path)
	}
	file := (&KubeconfigRenewal{Path: path}).newTarget()
	existing, invalid := file.readFiles(ctx)
	if invalid != nil {
		existing, err = renewalState{key: &loadedKey{}}, errors.Join(err, refuseExisting(content))
	}
	if err != nil {
		return result, err
	}
	session, err := u.openSession(ctx, credentials, existing.chain, existing.key.private)
	if err != nil {
		return result, err
	}
	if session.enrolled {
		result = Result{SignerName: u.Signer, SelfRenewal: session.renewsItself}
		result.describeKubeconfig(path, existing.chain[0], 0)
		return result, nil
	}
	if err := refuseExisting(content); err != nil {
		return result, err
	}
	spec := session.token.Spec
	if !slices.Contains(spec.Usages, certificatesv1.UsageClientAuth) ||
		spec.SignerName == signers.ClientSignerName || spec.SignerName == signers.PeerSignerName {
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
	if err != nil {
		return Result{}, u.explainTokenError(err, session.token.Name)
	}
	if _, err := file.readFiles(ctx); err == nil {
		u.warnIfUnsaved(file.Files.RecordFirstVersion(file.version()))
	}
	return result, nil
}

func (r *Result) describeKubeconfig(path string, certificate *x509.Certificate, renewBefore time.Duration) {
	r.SerialNumber, r.NotAfter, r.RenewAfter = certs.Serial(certificate.SerialNumber), certificate.NotAfter, dueAt(certificate, renewBefore)
	r.CertificateFile = path
}
