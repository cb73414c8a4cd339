// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package enrollment requests and renews certificates, and builds kubeconfigs from them.
//
// It uses a CertificateIssuance if the server accepts one, and otherwise a CSR.
// The name of a CSR is derived from its content. If a command is interrupted and run again, it therefore finds the same CSR.
package enrollment

import (
	"bytes"
	"context"
	"crypto"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/cert"
	csrutil "k8s.io/client-go/util/certificate/csr"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/cli/certfiles"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/csr"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// DefaultSigner is the signer for TLS servers in the default configuration.
const DefaultSigner = "pinnace.dev/serving"

// Options holds the settings that the Request, Renewal and User types share.
type Options struct {
	Signer string
	// Duration is the requested lifetime. Zero means the signer's default.
	Duration time.Duration
	// Approve approves the CSR with the requester's own credentials.
	Approve bool
	// ViaCSR submits a CSR even if the server would accept a CertificateIssuance.
	ViaCSR bool
	// Program is the name of this binary, for messages.
	Program string
	Report  caclient.Reporter

	// warned lists the warnings that warnOnce has reported.
	warned []string
}

func (o Options) warn(format string, args ...any) { o.Report("Warning: "+format, args...) }

func (o *Options) warnOnce(format string, args ...any) {
	if warning := fmt.Sprintf(format, args...); !slices.Contains(o.warned, warning) {
		o.warned = append(o.warned, warning)
		o.warn("%s", warning)
	}
}

// order holds the inputs for requesting one certificate.
type order struct {
	// name is the file name or user name from which the CSR's name is derived.
	name    string
	request *x509.CertificateRequest
	usages  []certificatesv1.KeyUsage
	// previousCert is the certificate to replace, or nil. It is hashed into the CSR name, so that each renewal gets a new CSR.
	previousCert *x509.Certificate
	// isRenewal is true if the user expects the same lifetime as that of previousCert.
	isRenewal bool
	// roots are the signer's root certificates, if known.
	roots         []*x509.Certificate
	intermediates []*x509.Certificate
	// files locates the state file in which the pending CSR is recorded for a later run. If it is empty, nothing is recorded.
	files certfiles.Set
}

func signRequest(template *x509.CertificateRequest, key crypto.Signer) (*x509.CertificateRequest, error) {
	der, err := x509.CreateCertificateRequest(rand.Reader, template, key)
	if err != nil {
		return nil, err
	}
	return x509.ParseCertificateRequest(der)
}

type issued struct {
	// csr is the name of the CSR. It is empty after a CertificateIssuance.
	csr   string
	chain []*x509.Certificate
	// fromEarlierRun is true if the certificate was issued before this run of the command.
	fromEarlierRun bool
	// selfRenewal is true if the certificate is known to renew itself. A CSR does not report that.
	selfRenewal bool
	// duration is the lifetime that later renewals request. Zero means the default of the signer or the grant.
	duration time.Duration
}

// issue requests a certificate, or resumes the CSR of an earlier run.
func (o Options) issue(ctx context.Context, group *caclient.Group, order order) (issued, error) {
	got, err := o.obtain(ctx, group, order)
	if err != nil {
		return issued{}, err
	}
	if !certfiles.SameKey(order.request.PublicKey, got.chain[0].PublicKey) {
		place := "its response"
		if got.csr != "" {
			place = "CSR " + got.csr
		}
		return issued{}, fmt.Errorf("signer %s put a certificate for a different key in %s", o.Signer, place)
	}
	got.duration = o.Duration
	o.warnAboutDifferences(group, order, got.chain[0])
	if got.fromEarlierRun {
		err = o.allowUnknownRevocation(group.CheckRevocation(ctx, got.chain, order.roots))
	}
	return got, err
}

func (o Options) obtain(ctx context.Context, group *caclient.Group, order order) (issued, error) {
	want := o.newCSR(order)
	if group.HasNoLogin() {
		return o.issueWithoutLogin(ctx, group, want)
	}
	got, err := o.fromRecord(ctx, group, order)
	if err != nil || got.chain != nil {
		return got, err
	}
	request, refusal, err := o.findCSR(ctx, group, order, want)
	resumed := request != nil
	// A user who may not read CSRs has none to resume, but may still be allowed to create a CertificateIssuance.
	if !resumed && !o.ViaCSR && (err == nil || apierrors.IsForbidden(err)) {
		direct, err := o.issueDirectly(ctx, group, want)
		if !caclient.IsDeclined(err) {
			if refusal != nil {
				o.Report("Made a new request, because %v", refusal)
			}
			return direct, err
		}
		// The CSR's Event has the same text, but few requesters may read it.
		if cause, found := apierrors.StatusCause(err, pkiv1alpha1.CauseApprovalRequired); found {
			o.Report("The request needs approval: %s", cause.Message)
		}
	}
	if err == nil && !resumed {
		if refusal != nil {
			o.Report("Submitting a new CSR, because %v", refusal)
		}
		// If someone else must approve the CSR, this run may exit before the certificate is issued. Set AwaitedAnnotation so that the
		// server keeps the CSR longer, unless a later run can get the certificate from its IssuedCertificate instead.
		if !o.Approve && (got.fromEarlierRun || order.previousCert == nil || order.files == "" || !group.MayListRecords(ctx)) {
			want.Annotations = map[string]string{csr.AwaitedAnnotation: "true"}
		}
		if request, err = group.CSRs().Create(ctx, want, metav1.CreateOptions{}); apierrors.IsAlreadyExists(err) {
			return o.obtain(ctx, group, order)
		}
	}
	if err != nil {
		return issued{}, err
	}
	o.savePending(ctx, order, request)
	got, err = o.await(ctx, group, request)
	// Submit a new CSR if the resumed one was deleted while this run waited. That is likely if the command runs once a day,
	// because by default the server deletes a pending CSR after 24 hours.
	if resumed && errors.Is(err, caclient.ErrDeleted) {
		o.Report("Submitting a new CSR, because %v", err)
		return o.obtain(ctx, group, order)
	}
	return got, err
}

func (o Options) await(ctx context.Context, group *caclient.Group, csr *certificatesv1.CertificateSigningRequest) (issued, error) {
	got := issued{csr: csr.Name, fromEarlierRun: len(csr.Status.Certificate) > 0}
	if o.Approve {
		approved, err := group.Decide(ctx, csr, caclient.Decision{Type: certificatesv1.CertificateApproved, Reason: "ApprovedByRequester"})
		if apierrors.IsForbidden(err) {
			err = fmt.Errorf("%w\nan approver can run: %s %s", err, o.Program, group.ApproveArguments(csr.Name))
		}
		if err != nil {
			return issued{}, fmt.Errorf("approving CSR %s: %w", csr.Name, err)
		}
		csr = approved
	}
	content, err := group.Wait(ctx, csr, o.Program)
	if err != nil {
		return issued{}, err
	}
	if got.chain, err = cert.ParseCertsPEM(content); err != nil {
		return issued{}, fmt.Errorf("the certificate in CSR %s is invalid: %w", csr.Name, err)
	}
	return got, nil
}

func (o Options) newCSR(order order) *certificatesv1.CertificateSigningRequest {
	csr := &certificatesv1.CertificateSigningRequest{
		Name: o.csrName(order, 0),
		Spec: certificatesv1.CertificateSigningRequestSpec{
			Request:    pem.EncodeToMemory(&pem.Block{Type: cert.CertificateRequestBlockType, Bytes: order.request.Raw}),
			SignerName: o.Signer, Usages: order.usages,
		},
	}
	if order.previousCert == nil {
		csr.Name = objectName(order.name)
	}
	if o.Duration > 0 {
		csr.Spec.ExpirationSeconds = csrutil.DurationToExpirationSeconds(o.Duration)
	}
	return csr
}

// findCSR returns the matching CSR from an earlier run. If there is no usable one, it sets want.Name to an unused name, and returns
// why an earlier CSR was refused, if one was. It skips the names of unusable CSRs, because requesters are not allowed to delete them.
func (o Options) findCSR(ctx context.Context, group *caclient.Group, order order, want *certificatesv1.CertificateSigningRequest) (
	_ *certificatesv1.CertificateSigningRequest, refusal *caclient.RefusedError, _ error,
) {
	for attempt := 0; ; attempt++ {
		name := o.csrName(order, attempt)
		csr, err := group.CSRs().Get(ctx, name, metav1.GetOptions{})
		if apierrors.IsNotFound(err) && attempt == 0 && order.previousCert == nil {
			// Prefer the plain CSR name, without a hash, because it is easier for the approver to type. The hashed name was
			// looked up first, because an earlier run may have used it while the plain name was taken.
			plain, plainErr := group.CSRs().Get(ctx, objectName(order.name), metav1.GetOptions{})
			if plainErr != nil || matchesCSR(plain, want, order.request) {
				name, csr, err = objectName(order.name), plain, plainErr
			}
		}
		if apierrors.IsNotFound(err) {
			want.Name = name
			return nil, refusal, nil
		}
		if err != nil {
			return nil, nil, err
		}
		if matchesCSR(csr, want, order.request) {
			if refusal = caclient.Refusal(csr); refusal == nil && !isOutdated(csr, order.roots) {
				o.Report("Resuming CSR %s", csr.Name)
				return csr, nil, nil
			}
			if refusal != nil && refusal.KeyCompromised {
				return nil, nil, refusal
			}
		}
	}
}

func (o Options) csrName(order order, attempt int) string {
	content := fmt.Appendf(nil, "%x %s %q %d %d", order.request.RawTBSCertificateRequest, o.Signer, order.usages, o.Duration, attempt)
	if order.previousCert != nil {
		content = append(content, order.previousCert.Raw...)
	}
	return objectName(order.name) + "-" + certs.Hash(content)[:8]
}

var unsafeInName = regexp.MustCompile(`[^a-z0-9.]+`)

// objectName returns a name that is valid for a CSR and needs no quotes in a shell.
func objectName(name string) string {
	name = unsafeInName.ReplaceAllString(strings.ToLower(name), "-")
	if name = strings.Trim(name[:min(len(name), 54)], "-."); name == "" {
		return "certificate"
	}
	return name
}

// matchesCSR reports whether a stored CSR has the wanted content. This keeps --approve from approving a different CSR that
// someone created under the expected name.
func matchesCSR(csr, want *certificatesv1.CertificateSigningRequest, request *x509.CertificateRequest) bool {
	stored, err := userfile.CertificateRequest(csr.Spec.Request)
	return err == nil && bytes.Equal(stored.RawTBSCertificateRequest, request.RawTBSCertificateRequest) &&
		csr.Spec.SignerName == want.Spec.SignerName && slices.Equal(csr.Spec.Usages, want.Spec.Usages) &&
		ptr.Equal(csr.Spec.ExpirationSeconds, want.Spec.ExpirationSeconds)
}

// isOutdated reports whether a CSR has a certificate that has expired or is no longer trusted.
func isOutdated(csr *certificatesv1.CertificateSigningRequest, roots []*x509.Certificate) bool {
	chain, err := cert.ParseCertsPEM(csr.Status.Certificate)
	return err == nil && (time.Now().After(chain[0].NotAfter) || isUntrusted(chain, roots))
}

func isUntrusted(chain, roots []*x509.Certificate) bool {
	return len(roots) > 0 && caclient.RootOf(chain, roots) == nil
}
