// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"

	certificatesv1 "k8s.io/api/certificates/v1"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/cli/certfiles"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
)

// Request is the command that requests a certificate and writes its files. If Signer is empty, it uses the signer of the existing
// certificate, or DefaultSigner if there is none.
type Request struct {
	Options
	Files certfiles.Set
	Key   KeySource
	// Extras selects more files to write.
	Extras Extras
	// Template holds the names to request. It is ignored if Key has a RequestFile.
	Template *x509.CertificateRequest
	// Usages are the key usages to request. If empty, they are taken from the request file, or else from the existing
	// certificate. If neither provides them, the usages of a TLS server or client are requested.
	Usages []certificatesv1.KeyUsage
	// Force lets Enroll replace a valid certificate with one that lacks some of its names or usages, or its signer.
	Force bool

	// issuer is the signer of the existing certificate, if that is known.
	issuer string
	// guardsPrevious is true if a token, and not the user, has chosen the names, and Force is not set.
	guardsPrevious bool
}

// Run checks the local files, calls connect, requests the certificate and writes it.
func (r Request) Run(ctx context.Context, connect Connector) (Result, error) {
	key, previous, err := r.readFiles(ctx)
	if err != nil {
		return Result{}, err
	}
	client, err := connect(ctx)
	if err != nil {
		return Result{}, err
	}
	chosen := r.Signer != ""
	if err := r.chooseSigner(ctx, client, key, previous); err != nil {
		return Result{}, err
	}
	group, err := client.GroupFor(r.Signer)
	if err != nil {
		return Result{}, err
	}
	bundles, err := group.AwaitBundle(ctx, r.Signer)
	if err != nil {
		return Result{}, err
	}
	roots := bundles.Roots(r.Signer)
	if len(roots) == 0 {
		if !chosen && r.Signer == DefaultSigner {
			return Result{}, fmt.Errorf("%w\nchoose a signer of %s with --signer, or another server with --kubeconfig",
				bundles.Missing(r.Signer), client.Config.Host)
		}
		// Only warn, because an external signer is not required to publish its root certificates.
		r.Report("Warning: not writing %s, because %v", r.Files.Roots(), bundles.Missing(r.Signer))
	}
	if r.issuer == "" && caclient.RootOf(previous, roots) != nil {
		r.issuer = r.Signer
	}
	if previous == nil {
		err = refuseForeignRoots(r.Files, roots)
	} else {
		key, err = r.checkPrevious(ctx, group, key, previous, roots)
	}
	if err == nil && previous != nil && r.guardsPrevious {
		err = r.refuseLoss(previous[0])
	}
	if err == nil {
		err = r.Files.CanWrite(roots, r.Key.New)
	}
	if err == nil {
		err = r.checkExtras(ctx, client)
	}
	if err != nil {
		return Result{}, err
	}
	if key == nil {
		keyType := r.Key.Type
		if keyType == "" && previous != nil {
			keyType = keyTypeOf(previous[0].PublicKey)
		}
		if key, err = r.Key.generate(ctx, r.Files, keyType); err != nil {
			return Result{}, err
		}
	} else if r.Key.RequestFile+r.Key.KeyFile == "" {
		r.Report("Using the existing key %s", key.path)
	}
	result, err := r.issueAndWrite(ctx, client, group, key, previous, roots)
	if err != nil {
		return result, r.Key.advise(ctx, err, r.Files)
	}
	err = r.updateExtras(ctx, client, &result)
	if previous == nil {
		r.warnIfUnsaved(r.Files.RecordFirstVersion(r.Files.Version("")))
	}
	return result, err
}

// chooseSigner determines which signer to use (r.Signer) and which signer issued the previous certificate (r.issuer).
func (r *Request) chooseSigner(ctx context.Context, client *caclient.Client, key *loadedKey, previous []*x509.Certificate) error {
	// A self-signed certificate is treated as a placeholder. It has no signer to reuse.
	if previous == nil || caclient.RootOf(previous[:1], previous[:1]) != nil {
		usages := r.Usages
		if len(usages) == 0 && key != nil && key.request != nil {
			usages, _ = usagesIn(key.request.Extensions)
		}
		if r.Signer == "" {
			r.Signer = defaultSigner(ctx, client, usages)
		}
		return nil
	}
	issuer, err := findSigner(ctx, client, r.Files, previous)
	if err != nil && (r.Signer == "" || !errors.Is(err, errUnknownSigner)) {
		return err
	}
	if r.Signer == "" && issuer != DefaultSigner {
		r.Report("Keeping signer %s, which issued %s", issuer, r.Files.Certificate())
	}
	r.Signer, r.issuer = cmp.Or(r.Signer, issuer), issuer
	return nil
}

// chooseUsages returns the key usages to request. It tells the user if it reuses or changes the usages of the previous
// certificate. The previous argument may be nil.
func (r Request) chooseUsages(request *x509.CertificateRequest, previous *x509.Certificate) []certificatesv1.KeyUsage {
	if len(r.Usages) > 0 {
		return r.Usages
	}
	if usages := requestedUsages(r.Signer, request); usages != nil {
		return usages
	}
	usages := defaultUsages(r.Signer, request)
	if previous == nil {
		return usages
	}
	switch kept := keptUsages(previous, request); {
	case len(kept) == 0, slices.Equal(kept, usages):
	case r.Signer == r.issuer:
		r.Report("Keeping the usages %q of %s; set --usage to change them", kept, r.Files.Certificate())
		return kept
	default:
		r.Report("Warning: %s has the usages %q, but %q are requested from signer %s; set --usage to choose", r.Files.Certificate(), kept, usages, r.Signer)
	}
	return usages
}

func (r Request) readFiles(ctx context.Context) (*loadedKey, []*x509.Certificate, error) {
	if err := r.Key.prepare(ctx, r.Files); err != nil {
		return nil, nil, err
	}
	key, err := r.Key.load(r.Files)
	if err != nil {
		return nil, nil, err
	}
	previous, err := certfiles.ReadCertificates(r.Files.Certificate())
	switch {
	case err == nil && previous[0].IsCA && !datadir.Exists(r.Files.Key()) && r.Key.New:
		return nil, nil, fmt.Errorf("%s would be overwritten, but is a CA certificate: remove it or choose another name", r.Files.Certificate())
	case errors.Is(err, fs.ErrNotExist), r.Key.New:
		return key, previous, nil
	case err != nil:
		return nil, nil, fmt.Errorf("%w\nremove that file or choose another name", err)
	case key == nil || !certfiles.SameKey(key.public(), previous[0].PublicKey):
		return nil, nil, fmt.Errorf("%s already exists and is for a different key: remove it or choose another name", r.Files.Certificate())
	}
	return key, previous, nil
}

// checkPrevious prevents reusing the key of a revoked certificate. It returns the key to use, or nil if one must be generated.
func (r Request) checkPrevious(ctx context.Context, group *caclient.Group, key *loadedKey, previous, roots []*x509.Certificate) (*loadedKey, error) {
	err := r.checkInstalled(ctx, group, r.Files, previous, roots)
	switch {
	case !r.Key.New:
		return key, r.Key.advise(ctx, r.allowUnknownRevocation(err), r.Files)
	case isRevoked(err):
		return r.keyAfterRevocation(ctx, r.Files, previous[0], key)
	case errors.Is(err, caclient.ErrRevocationUnknown):
		return key, nil
	}
	return key, err
}

func (r Request) issueAndWrite(ctx context.Context, client *caclient.Client, group *caclient.Group, key *loadedKey, previous, roots []*x509.Certificate) (Result, error) {
	request, err := key.sign(r.Template)
	if err != nil {
		return Result{}, err
	}
	order := order{name: filepath.Base(string(r.Files)), files: r.Files, request: request, roots: roots}
	if previous != nil {
		order.previousCert, order.intermediates = previous[0], previous[1:]
	}
	order.usages = r.chooseUsages(request, order.previousCert)
	r.warnAboutNames(order)
	got, err := r.issue(ctx, group, order)
	if err != nil {
		if _, refused := errors.AsType[*caclient.RefusedError](err); refused && len(r.Usages) == 0 && !slices.Equal(order.usages, defaultUsages(r.Signer, request)) {
			err = fmt.Errorf("%w\nthe request was for the usages %q; set --usage to ask for others", err, order.usages)
		}
		return Result{}, r.Key.abandonIfRevoked(ctx, err, r.Files)
	}
	chain := got.chain
	if previous != nil && !r.Key.New && got.csr != "" {
		if err := r.recheckRevocation(ctx, group, r.Files, previous, chain, roots); err != nil {
			return Result{}, err
		}
	}
	if roots, err = r.currentRoots(ctx, group, got, roots); err != nil {
		return Result{}, err
	}
	result := Result{Issued: true, SignerName: r.Signer, CSR: got.csr, SelfRenewal: r.renewsItself(ctx, client, group, got, key.private)}
	if err := r.saveServer(ctx, r.Files, client, result.SelfRenewal); err != nil {
		return Result{}, fmt.Errorf("saving the server's address: %w", err)
	}
	// Write the certificate last. Until it is written, running the command again resumes the same CSR or token.
	if result.CAUpdated, err = r.writeRoots(ctx, r.Files, previous, roots); err != nil {
		return Result{}, err
	}
	if err := r.writeCertificate(ctx, r.Files, chain); err != nil {
		return Result{}, err
	}
	r.saveIssued(ctx, r.Files, got, request)
	result.describe(r.Files, r.Key, chain[0], 0)
	return result, nil
}

// Connector connects to the server.
type Connector func(context.Context) (*caclient.Client, error)
