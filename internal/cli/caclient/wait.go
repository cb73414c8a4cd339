// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/go-logr/logr"
	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	csrutil "k8s.io/client-go/util/certificate/csr"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/pki/csr"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
)

const (
	// firstPoll is the initial polling interval. No progress is printed during this interval, so a fast operation prints nothing.
	firstPoll = time.Second
	maxPoll   = 30 * time.Second
)

// ErrDeleted means that a CSR was deleted during the wait for its certificate.
var ErrDeleted = errors.New("was deleted before it got a certificate")

// RefusedError means that a CSR was denied, or that its signer refused it.
type RefusedError struct {
	// KeyCompromised is true if the key is marked as compromised, so the signer refuses every CSR that uses it.
	KeyCompromised bool

	message string
}

func (e *RefusedError) Error() string { return e.message }

// Refusal returns the reason why a CSR will never get a certificate, or nil.
func Refusal(csr *certificatesv1.CertificateSigningRequest) *RefusedError {
	for _, condition := range csr.Status.Conditions {
		reason := strings.Join(strings.Fields(cmp.Or(condition.Message, condition.Reason, "no reason given")), " ")
		switch condition.Type {
		case certificatesv1.CertificateDenied:
			return &RefusedError{message: fmt.Sprintf("CSR %s was denied: %s", csr.Name, reason)}
		case certificatesv1.CertificateFailed:
			return &RefusedError{
				KeyCompromised: condition.Reason == signing.KeyCompromisedReason,
				message:        fmt.Sprintf("signer %s refused CSR %s: %s", csr.Spec.SignerName, csr.Name, reason),
			}
		}
	}
	return nil
}

// Wait returns the PEM certificate of a CSR once it is issued. It keeps waiting across server restarts. The program argument is
// the name of this binary, which appears in the instructions for approving the CSR.
func (g *Group) Wait(ctx context.Context, csr *certificatesv1.CertificateSigningRequest, program string) ([]byte, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	// WaitForCertificate returns as soon as the certificate is issued, but does not report progress or errors such as Forbidden. The
	// loop below polls the CSR to report them.
	name, uid, finished := csr.Name, csr.UID, make(chan struct{}, 1)
	go func() {
		_, _ = csrutil.WaitForCertificate(klog.NewContext(ctx, logr.Discard()), g.clientset, name, uid)
		finished <- struct{}{}
	}()
	var reported, obstacle string
	var signer signerProbe
	for delay := firstPoll; ; delay = min(2*delay, maxPoll) {
		if refusal := Refusal(csr); refusal != nil {
			return nil, refusal
		}
		if len(csr.Status.Certificate) > 0 {
			return csr.Status.Certificate, nil
		}
		select {
		case <-finished:
		case <-time.After(delay):
		case <-ctx.Done():
		}
		current, err := g.CSRs().Get(ctx, name, metav1.GetOptions{})
		var status string
		switch {
		case ctx.Err() != nil:
			return nil, fmt.Errorf("%w while waiting for %s%s", context.Cause(ctx), awaited(csr, signer), obstacle)
		case apierrors.IsNotFound(err), err == nil && current.UID != uid:
			return nil, fmt.Errorf("CSR %s %w", name, ErrDeleted)
		case apierrors.IsUnauthorized(err), apierrors.IsForbidden(err):
			return nil, fmt.Errorf("reading CSR %s: %w", name, err)
		case err != nil:
			status = fmt.Sprintf("Waiting for the server: %v", err)
		default:
			csr = current
			signer.update(ctx, g, csr)
			if found := g.obstacle(ctx, csr) + signer.sentence(); ctx.Err() == nil {
				obstacle = found
			}
			status = g.progress(csr, signer, program) + obstacle
		}
		if status != "" && status != reported {
			g.report("%s", status)
			reported, delay = status, firstPoll
		}
	}
}

func (g *Group) progress(request *certificatesv1.CertificateSigningRequest, signer signerProbe, program string) string {
	switch state, _ := csr.StateOf(request); {
	case state == csr.Pending && signer.unavailable == "":
		return fmt.Sprintf("Waiting for %s. To approve it, run: %s %s", awaited(request, signer), program, g.ApproveArguments(request.Name))
	case state == csr.Pending, state == csr.Unissued:
		return "Waiting for " + awaited(request, signer)
	}
	return ""
}

// obstacle returns a sentence, to append to a message, on why this server does not sign an approved CSR. It is empty if no cause is known.
func (g *Group) obstacle(ctx context.Context, request *certificatesv1.CertificateSigningRequest) string {
	if state, _ := csr.StateOf(request); state != csr.Unissued || g.pki == nil {
		return ""
	}
	authority, err := Authorities{pki: g.pki}.forSigner(ctx, request.Spec.SignerName)
	switch {
	case errors.Is(err, errExternalSigner):
		return ". The server has no such signer: add it to the signers configuration (--signers-config), or run an external signer"
	case err == nil && authority.Status.Message != "":
		return fmt.Sprintf(". CA %s reports: %s", authority.Name, authority.Status.Message)
	}
	return ""
}

func awaited(request *certificatesv1.CertificateSigningRequest, signer signerProbe) string {
	switch state, _ := csr.StateOf(request); {
	case state != csr.Pending:
		return fmt.Sprintf("signer %s to sign the approved CSR %s", request.Spec.SignerName, request.Name)
	case signer.unavailable != "":
		return fmt.Sprintf("signer %s to become available for CSR %s", request.Spec.SignerName, request.Name)
	}
	return "approval of CSR " + request.Name
}
