// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/cli/enrollment"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/grantstate"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	"github.com/pinnace-io/pinnace/internal/printable"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

func newCACSR(o Options) *cobra.Command {
	var options caclient.CSROptions
	var keyType enrollment.KeyType
	command := newClientCommand(o, &cobra.Command{
		Use:   "csr NAME",
		Short: "Print a CSR that puts a CA under your own root",
		Long: `Generate the next key of a CA in the server, and print its CSR as PEM. Have your
root sign it as a CA certificate, and then run "ca import". Until then, nothing
changes. If the CA has an externalKey, the CSR is for that key instead.

Running the command again prints a CSR for the same key, until it is imported.`,
		Example: `  {program} ca csr pinnace-serving --subject='CN=Example Issuing CA 1,O=Example' > ca.csr`,
		Args:    oneArg,
	}, authorityTimeout, func(ctx context.Context, c *clientCommand, args []string) error {
		authorities, err := c.authorities(ctx)
		if err != nil {
			return err
		}
		options.KeyType = string(keyType)
		csr, err := authorities.CSR(ctx, args[0], options)
		if err != nil {
			return err
		} else if c.json {
			return printJSON(c.OutOrStdout(), map[string]string{"name": args[0], "pem": string(csr)})
		}
		if _, err := c.OutOrStdout().Write(csr); err != nil {
			return err
		}
		c.report(`Have your root sign this CSR as a CA, and then run "%s ca import %s CERTIFICATE ROOT"`, c.Root().Name(), args[0])
		return nil
	})
	flags := command.Flags()
	flags.StringVar(&options.Subject, "subject", "",
		"Subject, such as 'CN=Issuing CA,O=Example' or '/O=Example/CN=Issuing CA'. Defaults to the last one, or to CN=NAME-ca-NUMBER.")
	flags.Var(&keyType, "key-type", "Type of the key: "+strings.Join(enrollment.KeyTypes(), ", ")+". Defaults to that of the key that signs.")
	flags.BoolVar(&options.NewKey, "new-key", false, "Discard the key of the last CSR. Its certificate can then no longer be imported.")
	return command
}

func newCAImport(o Options) *cobra.Command {
	var publishFor time.Duration
	var allowLogins bool
	command := newClientCommand(o, &cobra.Command{
		Use:   "import NAME FILE...",
		Short: "Add the certificate that your root has issued for a CA",
		Long: `Add the certificate for the CSR of "ca csr", and rotate to its key. The files
must also have each certificate up to the root, unless the CA has those already.
They can be PEM, DER, PKCS #7 or a CA's JSON reply, in any order. Use - for
standard input. The key must first sign a trial certificate for each signer.

The server publishes the root and the key's CRL, and signs with the key after
--publish-for. The previous key stays trusted until its certificates expire.
While the key is pending, running the command again changes that wait.`,
		Example: "  {program} ca import pinnace-serving issuing.crt root.crt\n\n  {program} ca import pinnace-serving chain.p7b --publish-for=0s",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) < 2 || slices.Contains(args, "") {
				return usageError{errors.New("NAME and at least one FILE are required")}
			}
			return nil
		},
	}, authorityTimeout, func(ctx context.Context, c *clientCommand, args []string) error {
		certificates, err := readIssued(c.InOrStdin(), args[1:])
		if err != nil {
			return err
		}
		authorities, err := c.reconnectingAuthorities(ctx)
		if err != nil {
			return err
		}
		var chosen *time.Duration
		if c.Flags().Changed("publish-for") {
			chosen = &publishFor
		}
		authority, chain, err := authorities.Import(ctx, args[0], certificates, chosen, allowLogins)
		if err != nil {
			return err
		} else if c.json {
			return printJSON(c.OutOrStdout(), authority)
		}
		c.printLine("Imported %q into CA %s, under the root %q",
			certrecords.Name(chain[0].RawSubject), authority.Name, certrecords.Name(chain[len(chain)-1].RawSubject))
		printSchedule(c, authority)
		if slices.Contains(caclient.KeyIDs(authority, pkiv1alpha1.KeyPending), certs.KeyID(chain[0])) {
			if time.Now().Before(chain[0].NotBefore) {
				c.report("Warning: the certificate is not valid before %s", printable.Time(chain[0].NotBefore))
			} else {
				c.printLine("To switch now, repeat the command with --publish-for=0s")
			}
		}
		warnAboutACMERoots(ctx, c, authorities, authority)
		if allowLogins {
			reportGrants(ctx, c, authorities, grantstate.GrantsLogins)
		}
		return nil
	})
	command.Flags().BoolVar(&allowLogins, "allow-logins", false,
		"Accept a root that the server trusts for client authentication. The CA's client certificates then become logins.")
	durationFlag(command.Flags(), &publishFor, "publish-for", day,
		"How long clients have to load the root, and the CRL of the new key, before that signs.")
	return command
}

// readIssued returns the distinct certificates in the files.
func readIssued(stdin io.Reader, paths []string) (all []*x509.Certificate, _ error) {
	for _, path := range paths {
		read := func() ([]byte, error) { return userfile.ReadCredential(path) }
		if path == stdioName {
			read = func() ([]byte, error) { return userfile.ReadCredentialFrom("standard input", stdin) }
		}
		content, err := read()
		if err != nil {
			return nil, err
		}
		certificates, err := userfile.IssuedCertificates(content)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		for _, certificate := range certificates {
			if !slices.ContainsFunc(all, certificate.Equal) {
				all = append(all, certificate)
			}
		}
	}
	return all, nil
}
