// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/cli/certfiles"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
)

const defaultCRLInterval = time.Minute

// Extras holds the flags that select extra files. A flag that is not set keeps the choice of an earlier run.
type Extras struct {
	flags       *pflag.FlagSet
	values      certfiles.Extras
	crlInterval time.Duration
}

// AddFlags adds the flags that select the files.
func (e *Extras) AddFlags(flags *pflag.FlagSet) {
	const kept = " Later runs keep it current."
	e.flags = flags
	flags.BoolVar(&e.values.PEM, "pem", false, "Also write NAME.pem, with the certificate and the key, as HAProxy needs."+kept)
	flags.StringVar(&e.values.PasswordFile, "pkcs12-password-file", "",
		"Also write NAME.p12, a PKCS #12 keystore whose password is the first line of this file."+kept)
	_ = cobra.MarkFlagFilename(flags, "pkcs12-password-file") // fails only for an unknown flag
	flags.StringVar(&e.values.Alias, "pkcs12-alias", "",
		"The alias of the key in NAME.p12. By default, the file keeps its alias, which Java shows as 1 in a new file.")
	flags.BoolVar(&e.values.TrustStore, "truststore", false,
		"Also write NAME-ca.p12 and, with --peer-signer, NAME-peers.p12: the roots as trust stores for Java. "+
			"Requires --pkcs12-password-file. Later runs keep them current.")
	flags.BoolVar(&e.values.CRL, "crl", false, "Also write NAME-ca.crl, with the CRLs of the signer's CA."+kept)
	flags.StringSliceVar(&e.values.PeerSigners, "peer-signer", nil,
		"Also write NAME-peers.crt and NAME-peers.crl, with the roots and CRLs of these signers, to verify clients. Later runs keep them current.")
}

// AddWatchFlags adds the flags that only Watch uses.
func (e *Extras) AddWatchFlags(flags *pflag.FlagSet) {
	flags.DurationVar(&e.crlInterval, "crl-interval", defaultCRLInterval, "How often --watch checks for new CRLs, between 1s and 5m.")
}

// arguments returns the flags that are set, for a command that another machine runs.
func (e Extras) arguments() (words []string, _ error) {
	if _, err := e.applyTo(certfiles.Extras{}); err != nil {
		return nil, err
	}
	for _, name := range []string{"pem", "pkcs12-password-file", "pkcs12-alias", "truststore", "crl", "peer-signer"} {
		if !e.isSet(name) {
			continue
		}
		value := e.flags.Lookup(name).Value.String()
		if name == "peer-signer" {
			value = strings.Join(e.values.PeerSigners, ",")
		}
		if strings.ContainsFunc(value, unicode.IsControl) {
			return nil, fmt.Errorf("--%s %q has a control character", name, value)
		}
		if word := "--" + name; e.flags.Lookup(name).NoOptDefVal == value && value != "" {
			words = append(words, word)
		} else {
			words = append(words, word+"="+value)
		}
	}
	return words, nil
}

func (e Extras) isSet(flag string) bool { return e.flags != nil && e.flags.Changed(flag) }

// applyTo returns the saved selection, changed by the flags that are set.
func (e Extras) applyTo(extras certfiles.Extras) (_ certfiles.Extras, err error) {
	if e.isSet("crl-interval") && (e.crlInterval < time.Second || e.crlInterval > recheckPeriod) {
		return extras, fmt.Errorf("--crl-interval must be between 1s and 5m, not %s", e.crlInterval)
	}
	if e.isSet("pem") {
		extras.PEM = e.values.PEM
	}
	if e.isSet("crl") {
		extras.CRL = e.values.CRL
	}
	if e.isSet("peer-signer") {
		extras.PeerSigners = slices.Compact(slices.Sorted(slices.Values(e.values.PeerSigners)))
	}
	for _, signer := range extras.PeerSigners {
		if !strings.Contains(signer, "/") {
			return extras, fmt.Errorf("--peer-signer must have the form example.com/name, not %q", signer)
		}
	}
	if e.isSet("pkcs12-password-file") {
		extras.PasswordFile = e.values.PasswordFile
		if extras.PasswordFile != "" {
			extras.PasswordFile, err = filepath.Abs(extras.PasswordFile)
		}
	}
	if e.isSet("truststore") {
		extras.TrustStore = e.values.TrustStore
		if extras.TrustStore && extras.PasswordFile == "" {
			return extras, errors.New("--truststore requires --pkcs12-password-file")
		}
	}
	extras.TrustStore = extras.TrustStore && extras.PasswordFile != ""
	if e.isSet("pkcs12-alias") {
		extras.Alias = e.values.Alias
		if extras.Alias != "" && extras.PasswordFile == "" {
			return extras, errors.New("--pkcs12-alias requires --pkcs12-password-file")
		}
		if strings.ContainsFunc(extras.Alias, func(r rune) bool { return r < ' ' || r > '~' }) {
			return extras, fmt.Errorf("--pkcs12-alias must be printable ASCII, not %q", extras.Alias)
		}
	}
	return extras, err
}

// ExtraFile is a file that Extras has selected.
type ExtraFile struct {
	Kind string `json:"kind"`
	Path string `json:"path"`
	// Updated reports whether the file was written, other than together with the certificate.
	Updated bool `json:"updated"`
}

// ExtrasUpdated reports whether any extra file was updated.
func (r Result) ExtrasUpdated() bool {
	return slices.ContainsFunc(r.ExtraFiles, func(file ExtraFile) bool { return file.Updated })
}

// extrasWriter writes the extra files of a request or a renewal. It saves a choice only once that has proved usable, so that a
// mistyped flag does not break later runs.
type extrasWriter struct {
	flags  Extras
	files  certfiles.Set
	key    KeySource
	signer string
	warn   certfiles.Warn
	// If unattended is true, a problem with a keystore that was selected earlier does not stop the run before the certificate is renewed.
	unattended bool
	// hasCRLs is true if the files with CRLs and the peers' roots are known to be current.
	hasCRLs bool
}

func (w extrasWriter) keyPath() string { return cmp.Or(w.key.KeyFile, w.files.Key()) }

func (w extrasWriter) selectKeystores(ctx context.Context) (certfiles.Extras, error) {
	saved := w.files.Extras()
	extras, err := w.flags.applyTo(saved)
	unchanged := extras.PEM == saved.PEM && extras.PasswordFile == saved.PasswordFile && extras.Alias == saved.Alias
	if err != nil || (unchanged && w.unattended) {
		return extras, err
	}
	if (extras.PEM || extras.PasswordFile != "") && w.key.RequestFile != "" && !datadir.Exists(w.keyPath()) {
		return extras, fmt.Errorf("--pem and --pkcs12-password-file need the private key, but there is only --csr and no %s", w.keyPath())
	}
	if err := w.files.CheckKeystores(extras, w.keyPath()); err != nil || unchanged {
		return extras, err
	}
	return extras, w.files.UpdateExtras(ctx, func(saved *certfiles.Extras) {
		saved.PEM, saved.PasswordFile, saved.Alias = extras.PEM, extras.PasswordFile, extras.Alias
	})
}

// update brings all extra files up to date, and lists them in result. A failure of one does not stop the others.
func (w extrasWriter) update(ctx context.Context, client *caclient.Client, result *Result) error {
	extras, err := w.flags.applyTo(w.files.Extras())
	if err != nil {
		return err
	}
	keystores, keystoresErr := w.files.UpdateKeystores(ctx, w.keyPath(), w.warn)
	crl, crlErr := w.updateCRL(ctx, client, extras.CRL)
	peers, peersErr := w.updatePeers(ctx, client, extras.PeerSigners)
	trust, trustErr := w.updateTrustStores(ctx, extras)

	updated, earlier := slices.Concat(keystores, crl, peers, trust), result.ExtraFiles
	result.ExtraFiles = nil
	for _, file := range w.files.ExtraFiles(extras) {
		flag, _, _ := strings.Cut(file.Off, "=")
		switch path := file.Path; {
		case !datadir.Exists(path):
		case file.Selected:
			changed := slices.Contains(updated, path) || slices.Contains(earlier, ExtraFile{file.Kind, path, true})
			result.ExtraFiles = append(result.ExtraFiles, ExtraFile{file.Kind, path, changed})
		case !w.flags.isSet(flag) && filepath.Clean(path) != filepath.Clean(w.keyPath()):
			// The selection may have been lost with the state file.
			w.warn("%s is not kept current: set --%s once, remove the file, or ignore it with --%s",
				path, flag, file.Off)
		}
	}
	return errors.Join(keystoresErr, crlErr, peersErr, trustErr)
}

func (w extrasWriter) updateTrustStores(ctx context.Context, extras certfiles.Extras) (updated []string, err error) {
	if extras.TrustStore {
		updated, err = w.files.UpdateTrustStores(ctx, extras, w.warn)
	}
	if err == nil && extras.TrustStore != w.files.Extras().TrustStore {
		err = w.files.UpdateExtras(ctx, func(saved *certfiles.Extras) { saved.TrustStore = extras.TrustStore })
	}
	return updated, err
}

func (w extrasWriter) updateCRL(ctx context.Context, client *caclient.Client, selected bool) (updated []string, err error) {
	if selected && !w.hasCRLs {
		update, err := w.fetchCRLs(ctx, client, w.signer)
		if err != nil {
			return nil, fmt.Errorf("cannot update %s: %w", w.files.CRL(), err)
		}
		if updated, err = w.files.UpdateCRL(ctx, update); err != nil {
			return updated, err
		}
	}
	if selected != w.files.Extras().CRL {
		err = w.files.UpdateExtras(ctx, func(saved *certfiles.Extras) { saved.CRL = selected })
	}
	return updated, err
}

func (w extrasWriter) updatePeers(ctx context.Context, client *caclient.Client, signers []string) (updated []string, err error) {
	if len(signers) > 0 && !w.hasCRLs {
		update, err := w.fetchCRLs(ctx, client, signers...)
		if err != nil {
			return nil, fmt.Errorf("cannot update %s: %w", w.files.PeerCRL(), err)
		}
		if updated, err = w.files.UpdatePeers(ctx, update); err != nil {
			return updated, err
		}
	}
	if !slices.Equal(signers, w.files.Extras().PeerSigners) {
		err = w.files.UpdateExtras(ctx, func(saved *certfiles.Extras) { saved.PeerSigners = signers })
	}
	return updated, err
}

func (w extrasWriter) fetchCRLs(ctx context.Context, client *caclient.Client, signers ...string) (certfiles.CRLUpdate, error) {
	update := certfiles.CRLUpdate{Warn: w.warn}
	for _, signer := range signers {
		trust, err := client.SignerCRLs(ctx, signer)
		if err != nil {
			return update, err
		}
		isKnown := func(root *x509.Certificate) bool { return slices.ContainsFunc(update.Roots, root.Equal) }
		update.Roots, update.CRLs = append(update.Roots, slices.DeleteFunc(trust.Roots, isKnown)...), append(update.CRLs, trust.CRLs...)
		update.Intermediates = append(update.Intermediates, trust.Intermediates...)
	}
	return update, nil
}
