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
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/cli/certfiles"
	"github.com/pinnace-io/pinnace/internal/printable"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

var (
	// errEnded means that a certificate is revoked or has expired, so that no retry can renew it.
	errEnded = errors.New("it can no longer renew itself")
	// errNoGrant means that neither a token nor the signer lets a certificate renew itself.
	errNoGrant = errors.New("the certificate does not renew itself")
	// errNoKey means that the certificate's key is missing. Another process may be replacing the files.
	errNoKey = errors.New("it can no longer renew itself")
)

// connectAsHolder connects with only a certificate's key, and checks that the certificate renews itself. It also
// returns its record.
func (o Options) connectAsHolder(
	ctx context.Context, config *rest.Config, certificate *x509.Certificate, key crypto.Signer,
) (*caclient.Client, *pkiv1alpha1.IssuedCertificate, error) {
	serial := certs.Serial(certificate.SerialNumber)
	client, err := caclient.NewWithCertificate(ctx, config, certificate, key, o.Report)
	switch reason, cause := caclient.RejectionReason(err), caclient.RejectionCause(err); {
	case cause == pkiv1alpha1.CauseRevoked:
		return nil, nil, fmt.Errorf("certificate %s is revoked, so %w", serial, errEnded)
	// Only the server knows whether the signer has a grace period.
	case apierrors.IsUnauthorized(err) && time.Now().After(certificate.NotAfter) && (reason == "" || cause == pkiv1alpha1.CauseExpired):
		return nil, nil, fmt.Errorf("certificate %s expired at %s, so %w",
			serial, printable.Time(certificate.NotAfter), errEnded)
	case reason != "":
		return nil, nil, fmt.Errorf("%s rejected certificate %s: %w", config.Host, serial, err)
	case apierrors.IsUnauthorized(err):
		return nil, nil, fmt.Errorf("%s does not accept certificate %s: %w\n"+
			"its CA may be missing from the server's configuration, or its CA key may have been retired or replaced; "+
			"an administrator can tell with \"%s ca list\"; if the key is gone, the machine must enroll again", config.Host, serial, err, o.Program)
	case apierrors.IsForbidden(err):
		return nil, nil, fmt.Errorf("%w: %w", errNoGrant, cmp.Or(errors.Unwrap(err), err))
	case err != nil:
		return nil, nil, err
	}
	record, err := client.Groups()[0].Record(ctx, certificate)
	switch {
	case errors.Is(err, caclient.ErrNoRecord), err == nil && record.Spec.SelfRenewal == nil:
		return nil, nil, errNoGrant
	case err != nil:
		return nil, nil, err
	}
	return client, record, nil
}

// connectWithKey connects as the holder of the installed certificate, and returns its signer.
func (r *renewer) connectWithKey(ctx context.Context, config *rest.Config, key crypto.Signer, state *renewalState) (signer string, _ error) {
	if err := r.connectIfUnchanged(ctx, config, key, state); err != nil || state.unchanged {
		return r.Files.State(state.chain[0]).SignerName, err
	}
	client, record, err := r.connectAsHolder(ctx, config, state.chain[0], key)
	if err != nil {
		return "", err
	}
	state.client = client
	return record.Spec.SignerName, nil
}

// connect connects as the holder of the certificate if that renews itself, and otherwise with the user's login.
func (r *renewer) connect(ctx context.Context, login Connector, state *renewalState) (err error) {
	server := r.Files.Server()
	saved := caclient.Address{URL: server.URL, Name: server.Name, Roots: server.Roots}
	var config *rest.Config
	hasLogin := true
	if r.Locate != nil {
		if config, hasLogin, err = r.Locate(saved); err != nil {
			return err
		}
	}
	if config == nil {
		if state.client, err = login(ctx); errors.Is(err, caclient.ErrNoConfig) && saved.URL == "" {
			return fmt.Errorf("%w\n%s is not known to renew itself: set --kubeconfig, or enroll again with a token\n"+
				"if it does, but its state file is lost, set --server and --certificate-authority", err, r.Files.Certificate())
		}
		return err
	}
	key, err := certfiles.ReadKey(cmp.Or(r.Key.KeyFile, r.Files.Key()))
	switch {
	case err != nil:
		err = fmt.Errorf("%w: without its key, %w", err, errNoKey)
	case !certfiles.SameKey(key.Public(), state.chain[0].PublicKey):
		err = fmt.Errorf("%s is for another key than %s, so %w", r.Files.Certificate(), r.Files.Key(), errNoKey)
	default:
		_, err = r.connectWithKey(ctx, config, key, state)
	}
	switch {
	case err == nil:
		if hasLogin && saved.URL != "" {
			state.login = login
		}
		return nil
	case !hasLogin && errors.As(err, new(x509.UnknownAuthorityError)):
		return fmt.Errorf("%w\nif the server's CA has changed, renew once with its new root in --certificate-authority", err)
	case !hasLogin:
		return r.adviseEnrollment(err, "certificate enroll --new-key")
	}
	selfErr := err
	state.client, err = login(ctx)
	// Without a saved address, self-renewal was only a guess: a kubeconfig for an authenticating proxy has no credentials either.
	if ctx.Err() == nil && (saved.URL != "" || err != nil) {
		r.warnOnce("trying your kubeconfig, because self-renewal failed: %v", selfErr)
	}
	if errors.As(err, new(x509.UnknownAuthorityError)) {
		return fmt.Errorf("%w\nset --certificate-authority to a file that holds the server's root", err)
	}
	if apierrors.IsUnauthorized(err) && errors.Is(selfErr, errEnded) {
		return errors.Join(err, r.adviseEnrollment(selfErr, "certificate enroll --new-key"))
	}
	return err
}

// adviseEnrollment adds advice to an error of connectAsHolder, if only a new token helps. command uses that token.
func (r *renewer) adviseEnrollment(err error, command string) error {
	if !errors.Is(err, errEnded) && !errors.Is(err, errNoKey) && !hasNoRecord(err) {
		return err
	}
	advice := fmt.Sprintf(`get a new token with "%s token create", and use it with "%[1]s %s"`, r.Program, command)
	if r.kubeconfig != "" {
		advice += " after removing " + r.kubeconfig
	}
	return fmt.Errorf("%w\nto replace the certificate, %s", err, advice)
}

func hasNoRecord(err error) bool {
	return caclient.RejectionCause(err) == pkiv1alpha1.CauseNoRecord
}

// issueRenewal requests the successor of the installed certificate. It prefers self-renewal, which needs no approval.
func (r *renewer) issueRenewal(ctx context.Context, state *renewalState, order order) (issued, error) {
	// Repeat the earlier request, not its result, so that one shortened certificate does not shorten all later ones.
	options := r.Options
	requested := r.Files.State(state.chain[0]).Duration
	order.isRenewal = true
	if state.group.HasNoLogin() {
		longer := r.Duration > lifetimeOf(state.chain[0])
		if r.ViaCSR && state.login == nil {
			return issued{}, fmt.Errorf("%w: --via-csr needs one", caclient.ErrNoConfig)
		}
		needsLogin := r.ViaCSR || longer
		if state.login == nil || !needsLogin {
			options.Duration = cmp.Or(r.Duration, ptr.Deref(requested, 0)) // the default is the lifetime of the first grant
			got, err := options.issue(ctx, state.group, order)
			if state.login == nil || !apierrors.IsForbidden(err) {
				return got, err
			}
			r.warnOnce("trying your kubeconfig, because self-renewal failed: %v", err)
		}
		var err error
		if state.client, err = state.login(ctx); err != nil {
			return issued{}, err
		}
		if state.group, err = state.client.GroupFor(r.Signer); err != nil {
			return issued{}, err
		}
	}
	options.Duration = cmp.Or(r.Duration, ptr.Deref(requested, requestedLifetime(state.chain, order.roots)))
	return options.issue(ctx, state.group, order)
}

// renewsItself reports whether a new certificate renews itself. The key may be nil.
func (o Options) renewsItself(ctx context.Context, client *caclient.Client, group *caclient.Group, got issued, key crypto.Signer) bool {
	if got.csr == "" || client.InCluster {
		return got.selfRenewal
	}
	// Only the record shows this for a CSR. A user who may not read records can read this one as the certificate's holder.
	record, err := group.Record(ctx, got.chain[0])
	if err == nil {
		return record.Spec.SelfRenewal != nil
	}
	if _, err := caclient.AddressOf(client.Config); err != nil || key == nil {
		return false
	}
	_, _, err = o.connectAsHolder(ctx, client.Config, got.chain[0], key)
	if err != nil && !errors.Is(err, errNoGrant) && !errors.Is(err, errEnded) && !apierrors.IsUnauthorized(err) {
		o.Report("Warning: the next renewal needs a kubeconfig, because it is not known whether the certificate renews itself: %v", err)
	}
	return err == nil
}

// saveServer saves the server's address and current roots if the certificate renews itself, and otherwise clears them.
func (o Options) saveServer(ctx context.Context, files certfiles.Set, client *caclient.Client, selfRenewal bool) error {
	if !selfRenewal {
		if files.Server().URL != "" {
			o.Report("Warning: unlike the previous certificate, the new one does not renew itself")
			o.warnIfUnsaved(files.SetServer(ctx, certfiles.Server{}))
		}
		return nil
	}
	address, err := caclient.AddressOf(client.Config)
	if err != nil {
		o.Report("Warning: not saving the server's address for self-renewal, because %v", err)
		return nil
	}
	if address, err = client.Refresh(ctx, address); err != nil {
		o.Report("Warning: %v", err)
	}
	// The proxy is not saved, because its URL can hold a password.
	return files.SetServer(ctx, certfiles.Server{URL: address.URL, Name: address.Name, Roots: address.Roots})
}
