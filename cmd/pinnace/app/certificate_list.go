// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	"github.com/pinnace-io/pinnace/internal/printable"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// maxListedNames is the maximum number of names shown per certificate, so that one row cannot widen the whole table.
const maxListedNames = 3

type listFlags struct {
	filter     caclient.Filter
	state      string
	notRenewed bool
	retiring   bool
	// renewals is set only if a flag needs it, because computing it requires listing all IssuedCertificates a second time.
	renewals map[string]caclient.Renewal
}

func newCertificateList(o Options) *cobra.Command {
	f := &listFlags{}
	command := newClientCommand(o, &cobra.Command{
		Use:   "list",
		Short: "List issued certificates",
		Long: `List the records of the issued certificates, oldest first.
A certificate must match all the filters that you set. The state Retired means
that the server no longer has its CA key, so it must be issued again. With renamed
groups, --api-group=certificates.k8s.io lists only those of native CSRs.

--state=revoked also lists revoked certificates that have no record, such as
those of pods. In JSON, they come last and have no name.

With --expires-within, RENEWED-BY ("renewedBy" in JSON) shows the valid
certificate that has replaced each one: a later one with the same signer, names
and key. One with a new key counts if the same user requested it with
"certificate renew", or in the second half of the old one's lifetime.

If a certificate renews itself, SELF-RENEWAL shows the certificate that it renews
or the token that it came from, and RENEWED-BY follows those records.

The table shows up to three alternative names. JSON output has the whole
records, in the order of their names, each with an added field "state".`,
		Example: `  {program} certificate list --since=7d

  {program} certificate list --state=valid --expires-within=30d --not-renewed --signer=pinnace.dev/serving`,
		Args: noArgs,
	}, 0, f.run)
	flags := command.Flags()
	flags.StringVar(&f.filter.Signer, "signer", "", "Only certificates from this signer, or from a domain such as example.com/*.")
	flags.StringVar(&f.filter.Requester, "requester", "", "Only certificates that this user requested.")
	flags.StringVar(&f.filter.ACME, "acme", "", "Only certificates of the ACME account or credential with this ID.")
	flags.StringVar(&f.filter.Name, "name", "", "Only certificates whose subject or alternative names contain this text.")
	flags.StringVar(&f.filter.CommonName, "common-name", "", "Only certificates with exactly this CN, which is the user name of a login.")
	flags.StringVar(&f.state, "state", "", "Only certificates in this state: valid, expired, revoked or retired.")
	durationFlag(flags, &f.filter.Since, "since", 0, "Only certificates that were issued within this time, such as 7d.")
	durationFlag(flags, &f.filter.ExpiresWithin, "expires-within", 0, "Only unexpired certificates that expire within this time.")
	flags.BoolVar(&f.notRenewed, "not-renewed", false, "Only certificates that no valid certificate has replaced. With --state=retired, a retired replacement counts too.")
	flags.BoolVar(&f.retiring, "retiring", false, "Only certificates from a CA key that no longer signs, and that \"ca retire\" removes.")
	return command
}

// eachRecord is an iterator that calls visit for each IssuedCertificate to print.
type eachRecord func(visit func(*pkiv1alpha1.IssuedCertificate) error) error

func (f *listFlags) run(ctx context.Context, c *clientCommand, _ []string) error {
	for _, state := range []pkiv1alpha1.CertificateState{pkiv1alpha1.StateValid, pkiv1alpha1.StateExpired, pkiv1alpha1.StateRevoked, certrecords.StateRetired} {
		if strings.EqualFold(f.state, string(state)) {
			f.filter.State = state
		}
	}
	if f.state != "" && f.filter.State == "" {
		return usageError{fmt.Errorf("--state must be valid, expired, revoked or retired, not %q", f.state)}
	}
	if f.filter.CommonName == "" && c.Flags().Changed("common-name") { // a script must not revoke everyone's certificates
		return usageError{errors.New("--common-name must not be empty")}
	}
	if f.filter.Signer != "" && !strings.Contains(f.filter.Signer, "/") {
		return usageError{fmt.Errorf("--signer must have the form example.com/name, not %q", f.filter.Signer)}
	}
	client, err := c.connect(ctx)
	if err != nil {
		return err
	}
	pki, err := client.Records()
	if err != nil {
		return err
	}
	f.filter.Native = client.OnlyHostCSRs()
	if f.filter.Issuers, err = caclient.Issuers(ctx, pki); err != nil {
		return err
	}
	if f.retiring && f.filter.Issuers == nil {
		if _, err := caclient.ReadKeys(ctx, pki); err != nil { // Issuers hides a missing permission
			return err
		}
	}
	now := time.Now()
	if f.notRenewed || f.filter.ExpiresWithin > 0 {
		if f.renewals, err = caclient.Renewals(ctx, pki, f.filter, now); err != nil {
			return err
		}
	}
	scan := caclient.EachRecord
	if f.filter.State == pkiv1alpha1.StateRevoked {
		scan = caclient.EachRevoked
	}
	each := func(visit func(*pkiv1alpha1.IssuedCertificate) error) error {
		err := scan(ctx, pki, f.filter, now, func(record *pkiv1alpha1.IssuedCertificate) error {
			if _, renewed := f.renewals[record.Name]; (renewed && f.notRenewed) || (f.retiring && !f.filter.Issuers.OfRecord(record).IsRetiring()) {
				return nil
			}
			return visit(record)
		})
		if errors.Is(err, caclient.ErrRevocationsForbidden) {
			c.report("Warning: revoked certificates without a record are not listed, because %v", err)
			return nil
		}
		return err
	}
	if c.json {
		return f.printRecordsJSON(c.OutOrStdout(), each, now)
	}
	return f.printRecordsTable(c, each, now)
}

// printRecordsJSON streams the IssuedCertificates as JSON. After an error it leaves the JSON unterminated, so that partial output
// cannot be mistaken for a complete list.
func (f *listFlags) printRecordsJSON(w io.Writer, each eachRecord, now time.Time) error {
	type item struct {
		*pkiv1alpha1.IssuedCertificate
		State     pkiv1alpha1.CertificateState `json:"state"`
		RenewedBy caclient.Renewal             `json:"renewedBy,omitzero"`
	}
	const start = "{\n  \"items\": ["
	out, separator := bufio.NewWriter(w), start
	err := each(func(record *pkiv1alpha1.IssuedCertificate) error {
		record.ManagedFields = nil
		text, err := json.MarshalIndent(item{record, f.filter.Issuers.StateOf(record, now), f.renewals[record.Name]}, "    ", "  ")
		if err == nil {
			_, err = fmt.Fprintf(out, "%s\n    %s", separator, printable.JSON(string(text)))
		}
		separator = ","
		return err
	})
	if err != nil {
		return err
	}
	_, _ = out.WriteString(strings.TrimSuffix(separator, ",") + "\n  ]\n}\n")
	return out.Flush()
}

func (f *listFlags) printRecordsTable(c *clientCommand, each eachRecord, now time.Time) error {
	type row struct {
		issued time.Time
		cells  []string
		// selfRenewal is the last cell. Its column is shown only if some row has a value.
		selfRenewal string
	}
	var rows []row
	showRenewals := f.renewals != nil && !f.notRenewed
	err := each(func(record *pkiv1alpha1.IssuedCertificate) error {
		spec := record.Spec
		if spec.Request.ACMEAccount != "" {
			spec.Requester += " (ACME account " + spec.Request.ACMEAccount + ")"
		}
		var expires string // unknown if only a serial number was revoked
		if !spec.NotAfter.IsZero() {
			expires = printable.Time(spec.NotAfter.Time)
		}
		cells := []string{
			spec.SerialNumber, spec.Subject, joinNames(spec.SubjectAltNames), spec.SignerName, spec.Requester, expires,
			string(f.filter.Issuers.StateOf(record, now)),
		}
		if showRenewals {
			renewal := f.renewals[record.Name]
			if renewal.NewKey {
				renewal.SerialNumber += " (new key)"
			}
			cells = append(cells, renewal.SerialNumber)
		}
		rows = append(rows, row{record.CreationTimestamp.Time, cells, describeSelfRenewal(spec.SelfRenewal)})
		return nil
	})
	if err != nil {
		return err
	}
	if len(rows) == 0 {
		c.report("No certificates found")
		return nil
	}
	slices.SortStableFunc(rows, func(a, b row) int { return a.issued.Compare(b.issued) })
	header := []string{"SERIAL", "SUBJECT", "SANS", "SIGNER", "REQUESTER", "EXPIRES", "STATE"}
	if showRenewals {
		header = append(header, "RENEWED-BY")
	}
	showSelfRenewal := slices.ContainsFunc(rows, func(r row) bool { return r.selfRenewal != "" })
	var lines []string
	for _, row := range slices.Insert(rows, 0, row{cells: header, selfRenewal: "SELF-RENEWAL"}) {
		if showSelfRenewal {
			row.cells = append(row.cells, row.selfRenewal)
		}
		lines = append(lines, tableRow(row.cells...))
	}
	return printTable(c.OutOrStdout(), lines)
}

func describeSelfRenewal(self *pkiv1alpha1.SelfRenewal) string {
	switch {
	case self == nil:
		return ""
	case self.Renews != "":
		return "renews " + self.Renews
	case self.Token != "":
		return "from token " + self.Token
	}
	return "allowed"
}

func joinNames(names []string) string {
	if more := len(names) - maxListedNames; more > 0 {
		names = append(names[:maxListedNames:maxListedNames], fmt.Sprintf("+%d", more))
	}
	return strings.Join(names, ",")
}

func tableRow(cells ...string) string {
	for i, cell := range cells {
		cells[i] = cmp.Or(printable.Text(cell), "<none>")
	}
	return strings.Join(cells, "\t") + "\n"
}

func printTable(w io.Writer, rows []string) error {
	out := bufio.NewWriter(w)
	table := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	for _, row := range rows {
		_, _ = io.WriteString(table, row)
	}
	if err := table.Flush(); err != nil {
		return err
	}
	return out.Flush()
}
