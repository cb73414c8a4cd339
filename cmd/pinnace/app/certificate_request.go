// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"errors"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/pinnace-io/pinnace/internal/cli/enrollment"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/printable"
)

type requestFlags struct {
	request enrollment.Request
	names   enrollment.Names
	usages  []string
}

func newCertificateRequest(o Options) *cobra.Command {
	f := &requestFlags{}
	command := newClientCommand(o, &cobra.Command{
		Use:   "request NAME",
		Short: "Get a certificate and write its files",
		Long: `Request a certificate, and write these files:

    NAME.key     the private key, readable only by you
    NAME.crt     the certificate, followed by any intermediate CAs
    NAME-ca.crt  the signer's roots, which the certificate's peers must trust

NAME can include a directory. An existing NAME.key is reused unless you set
--new-key. If NAME.crt exists, its signer and usages are kept unless you set
others.

With --approve, or if an approval rule matches, the server's own signers issue
the certificate at once, without a CSR. Otherwise the command submits a CSR and
waits. If the wait is interrupted, run the same command again to resume it.

In a cluster, the CSR for a kubernetes.io signer goes to certificates.k8s.io,
and any other to the group that {Program} serves.`,
		Example: `  {program} certificate request web --dns=web.example.test --approve

  # Submit a request from openssl, keytool or certreq
  {program} certificate request tomcat --csr=tomcat.csr

  # Get a client certificate from your own signer
  {program} certificate request kiosk --common-name=kiosk7 --signer=example.com/device`,
		Args: oneArg,
	}, approvalTimeout, f.run)
	flags := command.Flags()
	addNameFlags(flags, &f.names)
	flags.StringSliceVar(&f.usages, "usage", nil,
		"Key usages, such as server-auth,client-auth. Defaults to those in the --csr file, or else those of NAME.crt. "+
			"Without either, it is server-auth for the default signer or with a DNS name or IP address, and otherwise client-auth.")
	flags.StringVar(&f.request.Signer, "signer", "", "The signer to ask. Defaults to the one that issued NAME.crt, or else "+enrollment.DefaultSigner+
		", or "+signers.ClientSignerName+" if the only usage is client-auth, or "+signers.PeerSignerName+" if it has both.")
	durationFlag(flags, &f.request.Duration, "duration", 0, "Lifetime to ask for, such as 30d or 12h. Defaults to the signer's maximum.")
	addApprovalFlags(flags, &f.request.Options)
	addKeyFlags(flags, &f.request.Key)
	f.request.Extras.AddFlags(flags)
	return command
}

func addNameFlags(flags *pflag.FlagSet, names *enrollment.Names) {
	subject := &names.Subject
	flags.StringSliceVar(&names.DNS, "dns", nil, "DNS names. Separate them with commas, or repeat the flag.")
	flags.StringSliceVar(&names.IPs, "ip", nil, "IP addresses.")
	flags.StringArrayVar(&names.URIs, "uri", nil, "A URI, such as a SPIFFE ID. Can be repeated.")
	flags.StringSliceVar(&names.Emails, "email", nil, "Email addresses.")
	flags.StringVar(&subject.CommonName, "common-name", "", "The subject's CN. Defaults to the first DNS name.")
	flags.StringArrayVar(&subject.Organization, "organization", nil, "The subject's O, which Kubernetes reads as a group. Can be repeated.")
	flags.StringArrayVar(&subject.OrganizationalUnit, "organizational-unit", nil, "The subject's OU. Can be repeated.")
	flags.StringArrayVar(&subject.Country, "country", nil, "The subject's C, a two-letter code.")
	flags.StringArrayVar(&subject.Province, "province", nil, "The subject's ST.")
	flags.StringArrayVar(&subject.Locality, "locality", nil, "The subject's L.")
}

func (f *requestFlags) run(ctx context.Context, c *clientCommand, args []string) error {
	request := f.request
	var filesErr, namesErr, usagesErr error
	request.Files, filesErr = filesOf(args[0])
	request.Usages, usagesErr = enrollment.ParseUsages(f.usages)
	switch hasCSR := request.Key.RequestFile != ""; {
	case hasCSR && !f.names.IsEmpty():
		namesErr = errors.New("--csr cannot be combined with names: they are part of the signed request")
	case !hasCSR && f.names.IsEmpty():
		namesErr = errors.New("the certificate needs a name: set --dns, --ip, --uri, --email or --common-name, or submit a request with --csr")
	case !hasCSR:
		request.Template, namesErr = f.names.Template()
	}
	if err := errors.Join(filesErr, namesErr, usagesErr, validateKeyFlags(request.Key), c.completeOptions(&request.Options)); err != nil {
		return usageError{err}
	}
	result, err := c.retryIfTimeoutIsSet(ctx, func() (enrollment.Result, error) { return request.Run(ctx, c.connect) })
	return errors.Join(err, printIssued(c, result))
}

// printIssued prints the result if a certificate is installed, which can be so even after an error.
func printIssued(c *clientCommand, result enrollment.Result) error {
	if result.CertificateFile == "" {
		return nil
	}
	if c.json {
		return printJSON(c.OutOrStdout(), result)
	}
	printCertificate(c, result)
	for _, file := range [][2]string{{"key", result.KeyFile}, {"certificate", result.CertificateFile}, {"CA", result.CAFile}} {
		if file[1] != "" {
			c.printLine("  %-12s %s", file[0], file[1])
		}
	}
	for _, file := range result.ExtraFiles {
		c.printLine("  %-12s %s", file.Kind, file.Path)
	}
	command := "certificate renew"
	if result.KeyFile != strings.TrimSuffix(result.CertificateFile, ".crt")+".key" {
		command += " --key=FILE"
	}
	printSelfRenewal(c, result, command)
	return nil
}

func printCertificate(c *clientCommand, result enrollment.Result) {
	action := "Issued"
	if !result.Issued {
		action = "Already enrolled with"
	}
	c.printLine("%s certificate %s, valid until %s", action, result.SerialNumber, printable.Time(result.NotAfter))
}

func printSelfRenewal(c *clientCommand, result enrollment.Result, command string) {
	if result.SelfRenewal {
		c.printLine(`It renews itself if you run "%s %s" regularly, or with --watch`, c.Root().Name(), command)
	}
}
