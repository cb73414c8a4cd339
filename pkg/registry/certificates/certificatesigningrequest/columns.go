// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificatesigningrequest

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	certificatesv1beta1 "k8s.io/api/certificates/v1beta1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/duration"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/certs/x509name"
	"github.com/pinnace-io/pinnace/internal/printable"
	"github.com/pinnace-io/pinnace/pkg/registry/table"
)

const none = "<none>"

// invalid is the cell text for a subject or SANs that cannot be parsed.
const invalid = "<invalid>"

// Every table has the wide cells, even if kubectl does not print them, so a request must not be able to make them large or costly.
const (
	maxSubjectBytes        = 256
	maxDecodedSubjectBytes = 2048
	maxSANs                = 8
	maxSANBytes            = 128
)

// Columns prints CSRs with kube-apiserver's columns. Wide output adds the requested subject and SANs, and the
// certificate's expiry.
type Columns struct {
	clock clock.PassiveClock
	// The wide cells are cached, because even decoding the base64 of a request takes longer than all the other cells.
	wide *cellCache
}

type wideCells struct{ subject, names, notAfter string }

// NewColumns returns columns that compute ages from the given clock.
func NewColumns(clk clock.PassiveClock) Columns {
	return Columns{clock: clk, wide: newCellCache()}
}

// Definitions implements table.Columns. The column descriptions match kube-apiserver's. kube-apiserver takes them from the
// v1beta1 API, and uses the description of spec.request for the Requestor column.
func (Columns) Definitions() []metav1.TableColumnDefinition {
	meta := metav1.ObjectMeta{}.SwaggerDoc()
	spec := certificatesv1beta1.CertificateSigningRequestSpec{}.SwaggerDoc()
	status := certificatesv1beta1.CertificateSigningRequestStatus{}.SwaggerDoc()
	return []metav1.TableColumnDefinition{
		{Name: "Name", Type: "string", Format: "name", Description: meta["name"]},
		{Name: "Age", Type: "string", Description: meta["creationTimestamp"]},
		{Name: "SignerName", Type: "string", Description: spec["signerName"]},
		{Name: "Requestor", Type: "string", Description: spec["request"]},
		{Name: "RequestedDuration", Type: "string", Description: spec["expirationSeconds"]},
		{Name: "Condition", Type: "string", Description: status["conditions"]},
		{Name: "Subject", Type: "string", Priority: 1, Description: "The requested subject in RFC 4514 form."},
		{Name: "SANs", Type: "string", Priority: 1, Description: "The first subject alternative names of the request."},
		{Name: "Not-After", Type: "string", Priority: 1, Description: "The expiry of the issued certificate."},
	}
}

// Cells implements table.Columns.
func (c Columns) Cells(csr *certificatesv1.CertificateSigningRequest) []any {
	signer, requested := none, none
	if csr.Spec.SignerName != "" {
		signer = csr.Spec.SignerName
	}
	if seconds := csr.Spec.ExpirationSeconds; seconds != nil {
		requested = duration.HumanDuration(time.Duration(*seconds) * time.Second)
	}
	wide := c.wide.get(csr.Spec.Request, csr.Status.Certificate)
	return []any{
		csr.Name, table.Age(c.clock, csr.CreationTimestamp), signer, csr.Spec.Username, requested, summary(&csr.Status),
		wide.subject, wide.names, wide.notAfter,
	}
}

func wideCellsOf(request, chain []byte) wideCells {
	subject, names := requestedNames(request)
	return wideCells{subject: subject, names: names, notAfter: notAfter(chain)}
}

// requestedNames returns the subject and SANs of a PEM-encoded PKCS #10 request.
func requestedNames(request []byte) (subject, names string) {
	rawSubject, extensions, ok := peekRequest(request)
	if !ok {
		return none, none // possible only if the CSR was stored without validation of spec.request
	}
	names = invalid
	if sans, total, err := x509name.FirstSANs(extensions, maxSANs); err == nil {
		names = sansCell(sans, total)
	}
	return cmp.Or(subjectCell(rawSubject), none), cmp.Or(names, none)
}

func subjectCell(der []byte) string {
	if len(der) > maxDecodedSubjectBytes {
		return fmt.Sprintf("<%d bytes, not shown>", len(der))
	}
	dn, err := x509name.ParseDN(der)
	if err != nil {
		return invalid
	}
	subject := dn.String()
	if len(subject) <= maxSubjectBytes {
		return subject
	}
	shown := strings.ToValidUTF8(subject[:maxSubjectBytes], "")
	return fmt.Sprintf("%s +%d more bytes", shown, len(subject)-len(shown))
}

// sansCell lists the first of total names. It shows only whole names, because a part of one can look like another.
func sansCell(sans []x509name.SAN, total int) string {
	var texts []string
	room := maxSANBytes
	for _, san := range sans {
		text := san.String()
		room -= len(text)
		if room < 0 {
			break
		}
		texts = append(texts, text)
	}
	if omitted := total - len(texts); omitted > 0 {
		texts = append(texts, fmt.Sprintf("+%d more", omitted))
	}
	return strings.Join(texts, ",")
}

// notAfter returns the expiry of the first certificate in a chain.
func notAfter(chain []byte) string {
	expiry, ok := peekNotAfter(chain)
	if !ok {
		return none
	}
	return printable.Time(expiry)
}

// summary returns the text of the Condition column. It starts with Denied, Approved or Pending, in that order of precedence.
// Failed and Issued are appended if they apply. The status field of each condition is ignored.
func summary(status *certificatesv1.CertificateSigningRequestStatus) string {
	has := func(conditionType certificatesv1.RequestConditionType) bool {
		return len(indices(status.Conditions, conditionType)) > 0
	}
	text := "Pending"
	switch {
	case has(certificatesv1.CertificateDenied):
		text = "Denied"
	case has(certificatesv1.CertificateApproved):
		text = "Approved"
	}
	if has(certificatesv1.CertificateFailed) {
		text += ",Failed"
	}
	if len(status.Certificate) > 0 {
		text += ",Issued"
	}
	return text
}
