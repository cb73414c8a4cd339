// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"crypto/ecdh"
	cryptorand "crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/cli/enrollment"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/acmecred"
	"github.com/pinnace-io/pinnace/internal/printable"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

type acmeCreateFlags struct {
	spec           pkiv1alpha1.ACMECredentialSpec
	client, issuer string
	duration, ttl  time.Duration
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
credential is suspended if you lose the permission to approve for the signer, or
one of your logins is revoked.`,
		Example: `  {program} acme create web.example.test --client=caddy

  {program} acme create .svc.example.test --client=cert-manager --reusable`,
		Args: someArgs,
	}, 0, f.run)
	flags := command.Flags()
	flags.StringVar(&f.client, "client", "", "Print settings for this client: "+acmeClientNames()+". Defaults to the plain values.")
	flags.StringVar(&f.spec.SignerName, "signer", enrollment.DefaultSigner, "The certificates' signer. Its CA must not grant logins.")
	flags.StringVar(&f.issuer, "issuer", "private", "Name of the Issuer for cert-manager. Each credential in a namespace needs its own.")
	flags.BoolVar(&f.spec.Reusable, "reusable", false, "Allow any number of accounts instead of one.")
	durationFlag(flags, &f.duration, "duration", 0, "Lifetime of the certificates, such as 30d. Defaults to the signer's maximum.")
	durationFlag(flags, &f.ttl, "ttl", 7*day, "How long the credential can create accounts. They keep working after that.")
	return command
}

func acmeClientNames() string { return strings.Join(slices.Sorted(maps.Keys(acmeClients())), ", ") }

// parseACMEArguments checks --client, and returns the names in the form of a credential.
func parseACMEArguments(client string, args []string) (names []string, _ error) {
	var errs []error
	if client != "" && acmeClients()[client] == nil {
		errs = append(errs, fmt.Errorf("--client must be one of %s, not %q", acmeClientNames(), client))
	}
	for _, name := range args {
		name = strings.ToLower(strings.TrimSuffix(name, "."))
		if err := acmecred.ValidatePattern(name); err != nil {
			errs = append(errs, fmt.Errorf("NAME %q %w", name, err))
		}
		names = append(names, name)
	}
	return names, errors.Join(errs...)
}

func (f *acmeCreateFlags) complete(c *clientCommand, names []string) error {
	errs := []error{c.completeOptions(&enrollment.Options{Signer: f.spec.SignerName, Duration: f.duration})}
	if f.ttl < time.Second {
		errs = append(errs, errors.New("--ttl must be at least 1s"))
	}
	if len(validation.IsDNS1035Label(f.issuer)) > 0 {
		errs = append(errs, fmt.Errorf("--issuer must be a lowercase DNS label that starts with a letter, not %q", f.issuer))
	}
	var err error
	f.spec.Names, err = parseACMEArguments(f.client, names)
	errs = append(errs, err)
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
	if err := settings.tryDirectory(ctx); err != nil {
		c.report("Warning: %v", err)
	}
	if c.json {
		return printJSON(c.OutOrStdout(), settings)
	}
	c.report("Created credential %s for signer %s. Use it before %s:", settings.KeyID, f.spec.SignerName, printable.Time(f.spec.ExpirationTime.Time))
	settings.issuer = f.issuer
	return settings.print(c, f.client)
}

// tryDirectory connects as a client would. The name of a Service resolves only in its cluster.
func (s acmeSettings) tryDirectory(ctx context.Context) error {
	const timeout = 3 * time.Second
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, s.DirectoryURL, nil)
	if err != nil || strings.Contains(request.URL.Hostname()+".", ".svc.") {
		return err
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(s.Roots))
	transport := &http.Transport{Proxy: http.ProxyFromEnvironment, DisableKeepAlives: true, TLSClientConfig: &tls.Config{RootCAs: roots}}
	response, err := (&http.Client{Transport: transport, Timeout: timeout}).Do(request)
	if errors.As(err, new(*tls.CertificateVerificationError)) {
		return fmt.Errorf("the roots in these settings do not verify %s; if a proxy ends TLS there, give clients the root of its certificate instead: %w",
			request.URL.Host, errors.Unwrap(err))
	} else if err != nil {
		return fmt.Errorf("this host cannot reach the ACME directory, so check that clients can: %w", err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s responds with status %d; check --acme-url, and any proxy", s.DirectoryURL, response.StatusCode)
	}
	return nil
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
	wanted := &pkiv1alpha1.ACMECredential{Name: rand.String(12), Spec: spec}
	credential := &pkiv1alpha1.ACMECredential{}
	// The warnings of the dry run would appear twice.
	err = pki.RESTClient().Post().Resource("acmecredentials").Param("dryRun", metav1.DryRunAll).WarningHandler(rest.NoWarnings{}).
		Body(wanted).Do(ctx).Into(credential)
	if apierrors.IsNotFound(err) {
		return s, fmt.Errorf("%s does not serve ACME credentials: upgrade it", client.Config.Host)
	} else if err != nil {
		return s, err
	} else if credential.Status.DirectoryURL == "" {
		return s, errors.New("the server does not serve ACME: start it with --acme-url, or set the chart's value acme.enabled")
	}
	if s, err = settingsOf(ctx, client, credential); err != nil {
		return s, err
	}
	if credential, err = pki.ACMECredentials().Create(ctx, wanted, metav1.CreateOptions{}); err != nil {
		return s, err
	}
	secret, err := acmecred.Secret(key, credential.Status.ServerKey, credential.UID)
	s.Secret = base64.RawURLEncoding.EncodeToString(secret)
	return s, err
}

// settingsOf returns the settings for a credential, without its secret.
func settingsOf(ctx context.Context, client *caclient.Client, credential *pkiv1alpha1.ACMECredential) (s acmeSettings, _ error) {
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
	return acmeSettings{
		DirectoryURL: credential.Status.DirectoryURL, KeyID: credential.Name, Names: credential.Spec.Names,
		Roots:           string(userfile.EncodeCertificates(bundles.Roots(signer)...)),
		certificateName: certificateNameOf(credential), lifetime: time.Duration(credential.Status.CertificateSeconds) * time.Second,
	}, nil
}
