// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"crypto/ecdh"
	cryptorand "crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/rand"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/cli/enrollment"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/acmecred"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

type acmeCreateFlags struct {
	spec          pkiv1alpha1.ACMECredentialSpec
	client        string
	duration, ttl time.Duration
}

func newACMECreate(o Options) *cobra.Command {
	f := &acmeCreateFlags{}
	command := newClientCommand(o, &cobra.Command{
		Use:   "create NAME...",
		Short: "Create a credential, and print the settings for an ACME client",
		Long: `Create a credential with which an ACME client gets certificates for certain names,
without a challenge. The output has the secret, which is shown only once.

NAME is a DNS name, *.DOMAIN for one more label or that wildcard, .DOMAIN for any
name in the domain, an IP address, or a network such as 10.0.0.0/8.

Each certificate is requested and approved as you, with your present groups. The
credential yields no more if you lose the permission to approve for the signer, or
your login is revoked.`,
		Example: `  pinnace acme create web.example.test --client=caddy

  pinnace acme create .svc.example.test --client=cert-manager --reusable`,
		Args: someArgs,
	}, 0, f.run)
	flags := command.Flags()
	flags.StringVar(&f.client, "client", "", "Print settings for this client: "+acmeClientNames()+". Defaults to the plain values.")
	flags.StringVar(&f.spec.SignerName, "signer", enrollment.DefaultSigner, "The certificates' signer. Its CA must not grant logins.")
	flags.BoolVar(&f.spec.Reusable, "reusable", false, "Allow any number of accounts instead of one.")
	durationFlag(flags, &f.duration, "duration", 0, "Lifetime of the certificates, such as 30d. Defaults to the signer's maximum.")
	durationFlag(flags, &f.ttl, "ttl", 7*day, "How long the credential can create accounts. They keep working after that.")
	return command
}

func acmeClientNames() string { return strings.Join(slices.Sorted(maps.Keys(acmeClients())), ", ") }

func (f *acmeCreateFlags) complete(c *clientCommand, names []string) error {
	errs := []error{c.completeOptions(&enrollment.Options{Signer: f.spec.SignerName, Duration: f.duration})}
	if f.client != "" && acmeClients()[f.client] == nil {
		errs = append(errs, fmt.Errorf("--client must be one of %s, not %q", acmeClientNames(), f.client))
	}
	if f.ttl < time.Second {
		errs = append(errs, errors.New("--ttl must be at least 1s"))
	}
	for _, name := range names {
		name = strings.ToLower(strings.TrimSuffix(name, "."))
		if err := acmecred.ValidatePattern(name); err != nil {
			errs = append(errs, fmt.Errorf("NAME %q %w", name, err))
		}
		f.spec.Names = append(f.spec.Names, name)
	}
	if f.duration > 0 {
		f.spec.ExpirationSeconds = new(int32(f.duration.Seconds()))
	}
	f.spec.ExpirationTime = metav1.NewTime(time.Now().Add(f.ttl + time.Second - 1).Truncate(time.Second))
	return errors.Join(errs...)
}

func (f *acmeCreateFlags) run(ctx context.Context, c *clientCommand, names []string) error {
	if err := f.complete(c, names); err != nil {
		return usageError{err}
	}
	client, err := c.connect(ctx)
	if err != nil {
		return err
	}
	if err := restrictOutput(c.OutOrStdout()); err != nil {
		return err
	}
	settings, err := createACMECredential(ctx, client, f.spec)
	if err != nil {
		return err
	}
	if c.json {
		return printJSON(c.OutOrStdout(), settings)
	}
	c.report("Created credential %s for signer %s. Use it before %s:", settings.KeyID, f.spec.SignerName, formatTime(f.spec.ExpirationTime.Time))
	format := acmeSettings.plain
	if f.client != "" {
		format = acmeClients()[f.client]
		if name := settings.example(); !slices.Contains(settings.Names, name) && strings.Contains(format(settings), name) {
			c.report("Replace the example name %s with yours.", name)
		}
	}
	_, err = fmt.Fprint(c.OutOrStdout(), format(settings))
	return err
}

// createACMECredential reads the roots first, so that a failure leaves no credential behind.
func createACMECredential(ctx context.Context, client *caclient.Client, spec pkiv1alpha1.ACMECredentialSpec) (s acmeSettings, _ error) {
	pki, err := client.PKI()
	if err != nil {
		return s, err
	}
	key, err := ecdh.X25519().GenerateKey(cryptorand.Reader)
	if err != nil {
		return s, err
	}
	spec.CreatorKey = key.PublicKey().Bytes()
	wanted := &pkiv1alpha1.ACMECredential{ObjectMeta: metav1.ObjectMeta{Name: rand.String(12)}, Spec: spec}
	dryRun := wanted.DeepCopy()
	dryRun.Spec.ExpirationSeconds = nil // a warning about it would appear twice
	credential, err := pki.ACMECredentials().Create(ctx, dryRun, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
	if apierrors.IsNotFound(err) {
		return s, fmt.Errorf("%s does not serve ACME credentials: upgrade it", client.Config.Host)
	} else if err != nil {
		return s, err
	} else if credential.Status.DirectoryURL == "" {
		return s, errors.New("the server does not serve ACME: start it with --acme-url, or set the chart's value acme.enabled")
	}
	signer := credential.Status.ServingSignerName
	group, err := client.GroupFor(signer)
	if err != nil {
		return s, err
	}
	bundles, err := group.AwaitBundle(ctx, signer)
	if err != nil {
		return s, err
	} else if len(bundles.Roots(signer)) == 0 {
		return s, fmt.Errorf("the ACME listener has no certificate, so check --acme-serving-signer: %w", bundles.Missing(signer))
	}
	if credential, err = pki.ACMECredentials().Create(ctx, wanted, metav1.CreateOptions{}); err != nil {
		return s, err
	}
	secret, err := acmecred.Secret(key, credential.Status.ServerKey, credential.UID)
	return acmeSettings{
		DirectoryURL: credential.Status.DirectoryURL, KeyID: credential.Name, Secret: base64.RawURLEncoding.EncodeToString(secret),
		Names: spec.Names, Roots: string(userfile.EncodeCertificates(bundles.Roots(signer)...)),
	}, err
}
