// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pinnace-io/pinnace/internal/certs/x509name"
	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
)

// csrReview is what an approver sees of a CSR. No name is omitted or shortened.
type csrReview struct {
	Name              string    `json:"name"`
	APIGroup          string    `json:"apiGroup"`
	UID               types.UID `json:"uid"`
	SignerName        string    `json:"signerName"`
	Requester         string    `json:"requester"`
	Groups            []string  `json:"groups,omitempty"`
	Subject           string    `json:"subject,omitempty"`
	SubjectAltNames   []string  `json:"subjectAltNames,omitempty"`
	Usages            []string  `json:"usages,omitempty"`
	ExpirationSeconds *int32    `json:"expirationSeconds,omitempty"`
}

// reviewCSR describes a CSR. After an error, the result lacks only the names.
func reviewCSR(group string, csr *certificatesv1.CertificateSigningRequest) (csrReview, error) {
	review := csrReview{
		Name: csr.Name, APIGroup: group, UID: csr.UID, SignerName: csr.Spec.SignerName,
		Requester: csr.Spec.Username, Groups: csr.Spec.Groups, ExpirationSeconds: csr.Spec.ExpirationSeconds,
	}
	for _, usage := range csr.Spec.Usages {
		review.Usages = append(review.Usages, string(usage))
	}
	request, err := certificates.ParseRequest(csr.Spec.Request)
	if err != nil {
		return review, err
	}
	subject, err := x509name.ParseDN(request.RawSubject)
	if err != nil {
		return review, err
	}
	if _, _, err := x509name.ParseSANs(request.Extensions); err != nil { // AltNames would hide this error
		return review, err
	}
	review.Subject, review.SubjectAltNames = subject.String(), certrecords.AltNames(request.Extensions)
	return review, nil
}

// print calls printLine for each line. That function must escape control characters.
func (r csrReview) print(printLine caclient.Reporter) {
	field := func(label, value string) { printLine("  %-10s %s", label, cmp.Or(value, "<none>")) }
	printLine("CSR %s in %s", r.Name, r.APIGroup)
	field("UID", string(r.UID))
	field("Requester", r.Requester)
	field("Groups", joinGroups(r.Groups))
	field("Signer", r.SignerName)
	field("Subject", r.Subject)
	for _, name := range r.SubjectAltNames {
		field("SAN", name)
	}
	field("Usages", strings.Join(r.Usages, ", "))
	field("Lifetime", r.lifetime())
}

func (r csrReview) lifetime() string {
	if r.ExpirationSeconds == nil {
		return "not requested, so the signer's maximum"
	}
	const day = 24 * time.Hour
	requested := time.Duration(*r.ExpirationSeconds) * time.Second
	var text string
	if requested >= day {
		text = fmt.Sprintf("%dd", int64(requested/day))
	}
	if rest := requested % day; rest > 0 {
		text += formatDuration(rest)
	}
	return text + ", within the signer's limits"
}

// joinGroups quotes a group that would look like several.
func joinGroups(groups []string) string {
	var texts []string
	for _, group := range groups {
		if strings.ContainsAny(group, `,"`) {
			group = strconv.Quote(group)
		}
		texts = append(texts, group)
	}
	return strings.Join(texts, ", ")
}
