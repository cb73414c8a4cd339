// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"cmp"
	"context"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	certificatesv1 "k8s.io/api/certificates/v1"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/cli/enrollment"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/printable"
)

const maxTokenTTL = 30 * day

type tokenFlags struct {
	request        enrollment.TokenRequest
	names          enrollment.Names
	usages, groups []string
	login, server  string
	bootstrap      bootstrapFlags
}

func newTokenCreate(o Options) *cobra.Command {
	f := &tokenFlags{}
	command := newClientCommand(o, &cobra.Command{
		Use:   "create",
		Short: "Create a token, and print the command with which a machine enrolls",
		Long: `Create a token for one certificate, and print a command to paste on the machine
that needs it. The command holds the token, the server's address and the
fingerprint of its root. It is shown only once. The server must be standalone.

The token works once, and only for these names and this signer. Creating it
approves the certificate, and needs permission to approve for the signer. If the
signer would refuse the certificate, no token is created.

The certificate then renews itself, without a kubeconfig or another approval,
until it is revoked or expires. The command warns if a name already has a valid
certificate. It passes --pem and the other flags for extra files to the machine.`,
		Example: `  {program} token create --dns=web.example.test --path=/etc/nginx/tls/web

  # A TLS client certificate, which grants no login
  {program} token create --common-name=kiosk7 --usage=client-auth

  # A kubeconfig
  {program} token create --login=ada --group=dev`,
		Args: noArgs,
	}, 0, f.run)
	flags := command.Flags()
	addNameFlags(flags, &f.names)
	flags.StringSliceVar(&f.usages, "usage", nil,
		"Key usages, such as server-auth,client-auth. Defaults to server-auth for the default signer or with a DNS name or IP address, and otherwise client-auth.")
	flags.StringVar(&f.request.Signer, "signer", "", "The certificate's signer. Defaults to "+enrollment.DefaultSigner+", to "+signers.ClientSignerName+
		" with --usage=client-auth, to "+signers.PeerSignerName+" with --usage=server-auth,client-auth, and to "+
		certificatesv1.KubeAPIServerClientSignerName+" with --login.")
	durationFlag(flags, &f.request.Duration, "duration", 0, "Lifetime of the certificate, such as 30d or 12h. Defaults to the signer's maximum.")
	durationFlag(flags, &f.request.TTL, "ttl", time.Hour, "Lifetime of the token. An enrollment token lasts at most 30d.")
	addKeyTypeFlag(flags, &f.request.KeyType)
	flags.BoolVar(&f.request.SelfRenewal, "self-renewal", true, "Let the certificate renew itself.")
	flags.StringVar(&f.login, "login", "", "Give the machine a kubeconfig for this user, instead of certificate files.")
	flags.StringSliceVar(&f.groups, "group", nil, "With --login, the user's groups.")
	flags.StringVar(&f.request.Path, "path", "", "Where the machine writes its files: the NAME or FILE in the printed command. Defaults to the certificate's first name.")
	flags.StringVar(&f.server, "server-address", "", "The URL at which the machine reaches the server. Defaults to that in your kubeconfig.")
	f.request.Extras.AddFlags(flags)
	f.bootstrap.addFlags(flags)
	return command
}

func (f *tokenFlags) run(ctx context.Context, c *clientCommand, _ []string) error {
	if f.bootstrap.selected() {
		return f.bootstrap.create(ctx, c, f.request.TTL)
	}
	request, err := f.complete(c)
	if err != nil {
		return usageError{err}
	}
	client, err := c.connect(ctx)
	if err != nil {
		return err
	}
	if err := restrictOutput(c.OutOrStdout()); err != nil {
		return err
	}
	token, err := request.Run(ctx, client)
	if err != nil {
		return err
	}
	if c.json {
		return printJSON(c.OutOrStdout(), token)
	}
	c.report("Created token %s for signer %s. Run this once on the machine, before %s:", token.Name, token.SignerName, printable.Time(token.ExpirationTime))
	_, err = fmt.Fprintln(c.OutOrStdout(), token.Command)
	return err
}

func (f *tokenFlags) complete(c *clientCommand) (request enrollment.TokenRequest, err error) {
	request, request.Kubeconfig = f.request, f.login != ""
	errs := []error{c.completeOptions(&request.Options)}
	request.Usages, err = enrollment.ParseUsages(f.usages)
	errs = append(errs, err)
	request.Template, err = f.template()
	errs = append(errs, err)
	if request.Kubeconfig {
		request.Signer = cmp.Or(request.Signer, certificatesv1.KubeAPIServerClientSignerName)
		errs = append(errs, checkLoginNames(f.login, f.groups), checkLoginSigner(request.Signer))
	} else if request.Path != "" {
		_, err = filesOf(request.Path)
		errs = append(errs, err)
	}
	if printable.Text(request.Path) != request.Path {
		errs = append(errs, fmt.Errorf("--path %q has a control character", request.Path))
	}
	if request.TTL < time.Second || request.TTL > maxTokenTTL {
		errs = append(errs, fmt.Errorf("--ttl must be between 1s and 30d, not %s", formatDuration(request.TTL)))
	}
	if f.server != "" {
		if request.Server, err = caclient.ParseServer(f.server); err != nil {
			errs = append(errs, fmt.Errorf("--server-address %w", err))
		}
	}
	return request, errors.Join(errs...)
}

func (f *tokenFlags) template() (*x509.CertificateRequest, error) {
	for i, group := range f.groups {
		f.groups[i] = strings.TrimSpace(group)
	}
	switch {
	case f.login == "" && len(f.groups) > 0:
		return nil, errors.New("--group requires --login")
	case f.login == "" && f.names.IsEmpty():
		return nil, errors.New("the certificate needs a name: set --dns, --ip, --uri, --email, --common-name or --login")
	case f.login == "":
		return f.names.Template()
	case !f.names.IsEmpty() || len(f.usages) > 0:
		return nil, errors.New("--login cannot be combined with other names or --usage")
	case slices.Contains(f.groups, ""):
		return nil, errors.New("--group must not be empty")
	}
	return &x509.CertificateRequest{Subject: pkix.Name{CommonName: f.login, Organization: f.groups}}, nil
}
