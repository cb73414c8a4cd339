// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/pinnace-io/pinnace/internal/cli/certfiles"
	"github.com/pinnace-io/pinnace/internal/cli/enrollment"
)

// approvalTimeout is the default time to wait for a CSR, long enough for a person to approve it.
const approvalTimeout = 15 * time.Minute

func newCertificate(o Options) *cobra.Command {
	command := newCommandGroup("certificate", "Request, approve, renew, list and revoke certificates",
		newCertificateRequest(o), newCertificateEnroll(), newCertificateApprove(o), newCertificateDeny(o), newCertificateRenew(o),
		newCertificateList(o), withResourcePrefix(certificatePrefix, newCertificateRevoke(o)),
		newCertificateResumeRenewals(o))
	command.Aliases = []string{"cert"}
	command.SuggestFor = []string{"csr"}
	return command
}

func addApprovalFlags(flags *pflag.FlagSet, options *enrollment.Options) {
	flags.BoolVar(&options.Approve, "approve", false, "Also approve the request, which needs permission to approve for its signer.")
	flags.BoolVar(&options.ViaCSR, "via-csr", false, "Submit a CSR even if the server can issue the certificate at once.")
}

func addKeyTypeFlag(flags *pflag.FlagSet, keyType *enrollment.KeyType) {
	flags.Var(keyType, "key-type", "Type of a generated key: "+strings.Join(enrollment.KeyTypes(), ", ")+". Defaults to that of the key it replaces, or ecdsa-p256.")
}

func addKeyFlags(flags *pflag.FlagSet, key *enrollment.KeySource) {
	flags.StringVar(&key.RequestFile, "csr", "", "Submit this PKCS #10 request, in PEM or DER form. No private key is needed.")
	flags.StringVar(&key.KeyFile, "key", "", "Use this private key instead of NAME.key.")
	markPaths(flags, "csr", "key")
	flags.BoolVar(&key.New, "new-key", false, "Generate a new key, and replace NAME.key together with the certificate. The file keeps its permissions.")
	addKeyTypeFlag(flags, &key.Type)
}

func validateKeyFlags(key enrollment.KeySource) error {
	switch {
	case key.RequestFile != "" && key.KeyFile != "":
		return errors.New("--csr and --key cannot be combined")
	case key.RequestFile+key.KeyFile != "" && (key.New || key.Type != ""):
		return errors.New("--new-key and --key-type cannot be combined with --csr or --key")
	}
	return nil
}

// completeOptions validates the enrollment options and fills in their Program and Report fields.
func (c *clientCommand) completeOptions(options *enrollment.Options) error {
	options.Program, options.Report = c.Root().Name(), c.report
	if d := options.Duration; d != 0 && (d < enrollment.MinDuration || d > enrollment.MaxDuration) {
		return fmt.Errorf("--duration must be between 10m and 68 years, not %s", formatDuration(d))
	}
	if options.Signer != "" && !strings.Contains(options.Signer, "/") {
		return fmt.Errorf("--signer must have the form example.com/name, not %q", options.Signer)
	}
	return nil
}

// filesOf returns the certificate files that a command's NAME argument refers to. A ".crt" suffix on the name is ignored.
func filesOf(name string) (certfiles.Set, error) {
	name = strings.TrimSuffix(name, ".crt")
	if base := filepath.Base(name); strings.HasSuffix(name, "/") || base == "." || base == ".." {
		return "", fmt.Errorf("NAME must end in a file name, such as %s", filepath.Join(name, "web"))
	}
	return certfiles.Set(name), nil
}
