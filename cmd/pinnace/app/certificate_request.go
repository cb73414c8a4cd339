// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/pinnace-io/pinnace/internal/pki/cli/enrollment"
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
		Long: `Submit a CSR, wait for its certificate, and write these files:

    NAME.key     the private key, readable only by you
    NAME.crt     the certificate, followed by any intermediate CAs
    NAME-ca.crt  the signer's roots, which the certificate's peers must trust

NAME can include a directory. An existing NAME.key is reused unless you set
--new-key. If NAME.crt exists, its signer and usages are kept unless you set
others. If the wait is interrupted, run the same command again to resume it.

In a cluster, the CSR for a kubernetes.io signer goes to certificates.k8s.io,
and any other to the group that Pinnace serves.`,
		Example: `  pinnace certificate request web --dns=web.example.test --approve

  # Submit a request from openssl, keytool or certreq
  pinnace certificate request tomcat --csr=tomcat.csr

  # Get a client certificate from your own signer
  pinnace certificate request kiosk --common-name=kiosk7 --signer=example.com/device`,
		Args: oneArg,
	}, approvalTimeout, f.run)
	flags, subject := command.Flags(), &f.names.Subject
	flags.StringSliceVar(&f.names.DNS, "dns", nil, "DNS names. Separate them with commas, or repeat the flag.")
	flags.StringSliceVar(&f.names.IPs, "ip", nil, "IP addresses.")
	flags.StringArrayVar(&f.names.URIs, "uri", nil, "A URI, such as a SPIFFE ID. Can be repeated.")
	flags.StringSliceVar(&f.names.Emails, "email", nil, "Email addresses.")
	flags.StringVar(&subject.CommonName, "common-name", "", "The subject's CN. Defaults to the first DNS name.")
	flags.StringArrayVar(&subject.Organization, "organization", nil, "The subject's O, which Kubernetes reads as a group. Can be repeated.")
	flags.StringArrayVar(&subject.OrganizationalUnit, "organizational-unit", nil, "The subject's OU. Can be repeated.")
	flags.StringArrayVar(&subject.Country, "country", nil, "The subject's C, a two-letter code.")
	flags.StringArrayVar(&subject.Province, "province", nil, "The subject's ST.")
	flags.StringArrayVar(&subject.Locality, "locality", nil, "The subject's L.")
	flags.StringSliceVar(&f.usages, "usage", nil,
		"Key usages, such as server-auth,client-auth. Defaults to those in the --csr file, or else those of NAME.crt. "+
			"Without either, it is server-auth for the default signer or with a DNS name or IP address, and otherwise client-auth.")
	flags.StringVar(&f.request.Signer, "signer", "", "The signer to ask. Defaults to the one that issued NAME.crt, or else "+enrollment.DefaultSigner+".")
	durationFlag(flags, &f.request.Duration, "duration", 0, "Lifetime to ask for, such as 30d or 12h. Defaults to the signer's maximum.")
	addApproveFlag(flags, &f.request.Options)
	addKeyFlags(flags, &f.request.Key)
	return command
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
	result, err := request.Run(ctx, c.connect)
	if err != nil {
		return err
	}
	if c.json {
		return printJSON(c.OutOrStdout(), result)
	}
	c.printLine("Issued certificate %s, valid until %s", result.SerialNumber, formatTime(result.NotAfter))
	for _, file := range [][2]string{{"key", result.KeyFile}, {"certificate", result.CertificateFile}, {"CA", result.CAFile}} {
		if file[1] != "" {
			c.printLine("  %-12s %s", file[0], file[1])
		}
	}
	return nil
}
