// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	pkiclient "github.com/pinnace-io/pinnace/internal/pki/client"
	"github.com/pinnace-io/pinnace/internal/printable"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const noCRLInCluster = "Warning: kube-apiserver reads no CRL. " +
	"A certificate that logs in to the cluster keeps working until it expires; remove its user's role bindings."

type revokeFlags struct {
	reason, authority string
	yes               bool
}

func newCertificateRevoke(o Options) *cobra.Command {
	f := &revokeFlags{}
	command := newClientCommand(o, &cobra.Command{
		Use:   "revoke FILE|SERIAL|HOST|csr/NAME",
		Short: "Revoke a certificate",
		Long: `Revoke a certificate. This cannot be undone, and repeating it is not an error.

FILE is a certificate in PEM or DER form, or a kubeconfig with one client
certificate. SERIAL is hexadecimal, as openssl prints it, or decimal. csr/NAME
is the certificate in a CSR that still exists. If a second certificate was
recorded for the same native CSR, it is revoked too.

HOST is a DNS name. The command lists every unrevoked certificate that has exactly
that name, and asks before it revokes them. Write a name without a dot as dns/NAME.

Earlier certificates with the same key and names are revoked as well, and so are
all renewals of one that renews itself. If it is a login, the tokens and ACME
credentials that its user has created stop working, and the command names them.
The reason superseded does none of this.

A standalone server rejects the certificate from then on, its other replicas
within 10 seconds, and the CA lists it in its CRL. Other programs notice only if
they check that CRL. kube-apiserver reads no CRL, so a certificate that logs in
to a cluster keeps working there.

A pod certificate has no record, so give its file. The pod keeps using it, and its
peers check no CRL: delete the pod as well.

--reason=keyCompromise also revokes every other certificate for the same key, and
no signer certifies that key again. The certificate may then be an expired one.
For a login, the command counts the certificates that its user has requested or
enrolled, which stay valid.

To find a user's certificates, run "certificate list --common-name=USER".`,
		Example: `  {program} certificate revoke ada.kubeconfig --reason=keyCompromise

  {program} certificate revoke web.example.test

  {program} certificate revoke "$(openssl x509 -in web.crt -noout -serial)"`,
		Args:              oneArg,
		ValidArgsFunction: cobra.FixedCompletions(nil, cobra.ShellCompDirectiveDefault),
	}, 0, f.run)
	command.Flags().StringVar(&f.reason, "reason", string(pkiv1alpha1.ReasonUnspecified), "Reason for the CRL: "+revocationReasons()+".")
	command.Flags().StringVar(&f.authority, "authority", "", "The CA that issued SERIAL. Needed if the certificate has no record, or several have that serial number.")
	command.Flags().BoolVarP(&f.yes, "yes", "y", false, "Revoke the certificates of a HOST without asking.")
	return command
}

func revocationReasons() string {
	var names []string
	for _, reason := range pkiv1alpha1.RevocationReasons() {
		names = append(names, string(reason))
	}
	return strings.Join(names, ", ")
}

func (f *revokeFlags) run(ctx context.Context, c *clientCommand, args []string) error {
	reasons := pkiv1alpha1.RevocationReasons()
	i := slices.IndexFunc(reasons, func(reason pkiv1alpha1.RevocationReason) bool {
		return strings.EqualFold(string(reason), strings.ReplaceAll(f.reason, "-", ""))
	})
	if i < 0 {
		return usageError{fmt.Errorf("--reason must be one of %s, not %q", revocationReasons(), f.reason)}
	}
	if name, isHost := caclient.HostName(args[0]); isHost && f.authority == "" {
		return f.revokeHost(ctx, c, name, reasons[i])
	}
	var spec pkiv1alpha1.CertificateRevocationSpec
	var csr string
	var err error
	if group, name, found := splitResource(csrPrefix, args[0]); found && !datadir.Exists(args[0]) {
		c.group, csr = group, name
	} else if spec, err = caclient.RevocationTarget(args[0]); errors.Is(err, caclient.ErrNoTarget) {
		return adviseOnNames(c, err)
	} else if err != nil {
		return err
	}
	if spec.SerialNumber == "" && f.authority != "" {
		return usageError{errors.New("--authority applies only to a serial number: a certificate names its issuer")}
	}
	spec.Reason, spec.Authority = reasons[i], f.authority
	client, err := c.connect(ctx)
	if err != nil {
		return err
	}
	if csr != "" {
		if spec.Certificate, err = client.CertificateOf(ctx, csr); err != nil {
			return err
		}
	}
	pki, err := client.Records()
	if err != nil {
		return err
	}
	if client.InCluster {
		warnAboutCluster(ctx, c, pki, spec)
	}
	revocation, created, err := caclient.Revoke(ctx, pki, spec)
	// A name such as "ada" is also a hexadecimal number.
	if errors.As(err, new(caclient.UnknownSerialError)) && !certs.IsRecordName(spec.SerialNumber) {
		return adviseOnNames(c, fmt.Errorf("%q is neither a file nor the serial number of a record; "+
			"a certificate without a record needs its file, or --authority", args[0]))
	} else if err != nil {
		return err
	}
	if spec.Reason == pkiv1alpha1.ReasonKeyCompromise {
		defer warnAboutRequested(ctx, c, pki, caclient.UserOf(revocation)) // after the result, because it reads all records
	}
	serial, _, _ := strings.Cut(revocation.Name, ".")
	serial = cmp.Or(revocation.Status.SerialNumber, serial)
	if client.InCluster {
		if err := revokeDuplicates(ctx, c, pki, serial, spec.Reason); err != nil {
			return fmt.Errorf("certificate %s is revoked, but another one for its CSR may not be; repeat the command: %w", serial, err)
		}
	}
	// Check whether the certificate is unknown, meaning that it has no IssuedCertificate. Only in that case does the name of the
	// CertificateRevocation contain the CA's name.
	unknown := f.authority != "" && strings.Contains(revocation.Name+".", "."+f.authority+".")
	if unknown {
		c.report("Warning: no known certificate has this serial number. If it is mistyped or a fingerprint, the certificate is still valid; revoke its file to be sure.")
	}
	if record, err := pki.IssuedCertificates().Get(ctx, serial, metav1.GetOptions{}); err == nil {
		warnAboutAccount(c, record)
	}
	if c.json {
		return printJSON(c.OutOrStdout(), revocation)
	}
	name := serial
	if subject := revocation.Status.Subject; subject != "" {
		name += " (" + subject + ")"
	}
	if unknown {
		c.printLine("Serial number %s is on the CRL of CA %s", name, f.authority)
		return nil
	}
	if !created {
		c.printLine("Certificate %s is already revoked", name)
		if stored := revocation.Spec.Reason; stored != "" && stored != spec.Reason && c.Flags().Changed("reason") {
			c.report("Warning: the reason stays %s, because a revocation cannot be changed", stored)
		}
		return nil
	}
	c.printLine("Revoked certificate %s", name)
	if revocation.Status.AdminKeyID != "" && !client.InCluster {
		c.report("The server now also rejects every other certificate for this administrator's key.")
	}
	return nil
}

// warnAboutCluster says who in a cluster does not notice the revocation.
func warnAboutCluster(ctx context.Context, c *clientCommand, pki pkiclient.Interface, spec pkiv1alpha1.CertificateRevocationSpec) {
	if pod := caclient.AsPodCertificate(ctx, pki, spec.Certificate); pod != nil {
		c.report("Warning: a pod certificate names no CRL, so peers do not check for its revocation, and accept it until %s.", printable.Time(pod.NotAfter))
		c.report("Delete the pod, which keeps using the certificate. To find it, run: kubectl get pods --namespace=%s --field-selector=spec.serviceAccountName=%s",
			pod.Namespace, pod.ServiceAccount)
		return
	}
	c.report(noCRLInCluster)
	if spec.Authority != "" {
		c.report("If this is a pod certificate, delete the pod: it keeps using the certificate, and peers do not check for its revocation.")
	}
}

func revokeDuplicates(ctx context.Context, c *clientCommand, pki pkiclient.Interface, serial string, reason pkiv1alpha1.RevocationReason) error {
	duplicates, err := caclient.Duplicates(ctx, pki, serial)
	if apierrors.IsForbidden(err) {
		c.report("Warning: cannot check whether a second certificate was recorded for the same CSR: %v", err)
		return nil
	}
	for _, record := range duplicates {
		spec := pkiv1alpha1.CertificateRevocationSpec{SerialNumber: record.Spec.SerialNumber, Reason: reason}
		if _, _, err := caclient.Revoke(ctx, pki, spec); err != nil {
			return err
		}
		c.report("Also revoked certificate %s, which was recorded for the same CSR", spec.SerialNumber)
	}
	return err
}
