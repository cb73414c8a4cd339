// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/util/sets"
)

const (
	// signingGrace is how long an approved CSR may stay unsigned before it is reported. It allows time for a leader election.
	signingGrace = 15 * time.Second
	// csrSample is the maximum number of CSRs that the check lists, to limit its cost.
	csrSample = 500
)

// signing reports approved CSRs that no signer handles. The check is needed because Pinnace emits no Event for such CSRs when it
// runs without --signers-config.
func signing(ctx context.Context, insp *inspection) ([]Finding, error) {
	// Ignore the error, because earlier checks have already reported it.
	groups, _ := insp.reachable(ctx)
	i := slices.IndexFunc(groups, func(g group) bool { return g.Name == certificatesv1.GroupName })
	if i < 0 {
		return nil, nil
	}
	var csrs certificatesv1.CertificateSigningRequestList
	_, _ = insp.read(ctx, fmt.Sprintf("/apis/%s/certificatesigningrequests?limit=%d", groups[i].servedAs, csrSample), &csrs)
	signers := sets.New[string]()
	for _, csr := range csrs.Items {
		if awaitsSigner(csr.Status, time.Now().Add(insp.clockOffset-signingGrace)) {
			signers.Insert(strconv.Quote(csr.Spec.SignerName))
		}
	}
	if len(signers) == 0 {
		return nil, nil
	}
	remedy := "kube-controller-manager ignores renamed groups"
	if groups[i].native() {
		remedy = "kube-controller-manager serves only the kubernetes.io signers"
	}
	return []Finding{{
		Status: Warning, Message: "approved CSRs for " + summarizeNames(sets.List(signers)) + " have no certificate",
		Remedy: remedy + ": add the signer to Pinnace's --signers-config, or run your own. If it is configured, check the CSR's Events and the signer's log",
	}}, nil
}

func awaitsSigner(status certificatesv1.CertificateSigningRequestStatus, approvedBefore time.Time) bool {
	approved := false
	for _, c := range status.Conditions {
		switch c.Type {
		case certificatesv1.CertificateDenied, certificatesv1.CertificateFailed:
			return false
		case certificatesv1.CertificateApproved:
			approved = c.LastUpdateTime.Time.Before(approvedBefore)
		}
	}
	return approved && len(status.Certificate) == 0
}
