// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor_test

import (
	"strings"
	"testing"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
)

func TestUnsignedCSRs(t *testing.T) {
	t.Parallel()
	approved := func(ago time.Duration) gen.CSROption {
		return gen.WithCondition(certificatesv1.CertificateSigningRequestCondition{
			Type: certificatesv1.CertificateApproved, LastUpdateTime: metav1.NewTime(time.Now().Add(-ago)),
		})
	}
	var list certificatesv1.CertificateSigningRequestList
	for name, options := range map[string][]gen.CSROption{
		"pending": nil,
		"recent":  {approved(-time.Hour)},
		"failed":  {approved(time.Hour), gen.Failed()},
		"issued":  {approved(time.Hour), gen.WithCertificate(gen.RobotCertificate())},
		"waiting": {approved(time.Hour)},
	} {
		list.Items = append(list.Items, *gen.CSR(name, append(options, gen.WithSigner("example.com/"+name))...))
	}
	report := newFakeCluster([]any{availableAPIService("certificates.pinnace.dev")},
		map[string]any{"/apis/certificates.pinnace.dev/v1/certificatesigningrequests?limit=500": list}).report(t)
	if want := `approved CSRs for "example.com/waiting" have no certificate → kube-controller-manager ignores renamed groups`; !strings.Contains(report, want) {
		t.Errorf("the report lacks %q:\n%s", want, report)
	}
}
