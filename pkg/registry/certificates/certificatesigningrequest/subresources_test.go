// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificatesigningrequest_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
)

// subresourceTest is an update through /status or /approval. The want field is the expected object. If the update must fail, the
// rejected field lists the expected errors instead.
type subresourceTest struct {
	old, sent, want *certificatesv1.CertificateSigningRequest
	rejected        []string
}

func (tt subresourceTest) run(t *testing.T, subresource string) {
	t.Helper()
	oldCSR, updated := stored(tt.old), stored(tt.sent)

	err := rest.BeforeUpdate(newEndpoint(t, subresource), requestContext(t.Context(), subresource, nil), updated, oldCSR)

	if d := cmp.Diff(tt.rejected, causes(t, err)); d != "" {
		t.Errorf("errors (-want +got):\n%s", d)
	}
	if tt.want != nil {
		if d := cmp.Diff(stored(tt.want), updated); d != "" {
			t.Errorf("object (-want +got):\n%s", d)
		}
	}
	if d := cmp.Diff(stored(tt.old), oldCSR); d != "" {
		t.Errorf("the stored object was changed:\n%s", d)
	}
}

func removed(conditionType string) string {
	return `status.conditions: Forbidden: updates may not remove a condition of type "` + conditionType + `"`
}

func added(conditionType string) string {
	return `status.conditions: Forbidden: updates may not add a condition of type "` + conditionType + `"`
}

// bothApprovals is the error for a CSR that is both Approved and Denied. Declarative validation produces it, replacing
// the hand-written error.
const bothApprovals = `status.conditions: Invalid value: "{conditions[{\"type\": \"Approved\"}], conditions[{\"type\": \"Denied\"}]}": ` +
	"must specify at most one of: `conditions[{\"type\": \"Approved\"}]`, `conditions[{\"type\": \"Denied\"}]`"

func hourAgo() metav1.Time   { return metav1.NewTime(now().Add(-time.Hour)) }
func secondAgo() metav1.Time { return metav1.NewTime(now().Add(-time.Second)) }

func metaNow() metav1.Time { return metav1.NewTime(now()) }

// condition returns an option that adds a True condition with a reason and both timestamps.
func condition(conditionType certificatesv1.RequestConditionType, reason string, updated, transitioned metav1.Time) gen.CSROption {
	return gen.WithCondition(certificatesv1.CertificateSigningRequestCondition{
		Type: conditionType, Status: "True", Reason: reason, LastUpdateTime: updated, LastTransitionTime: transitioned,
	})
}

func untimedCondition(conditionType certificatesv1.RequestConditionType, status corev1.ConditionStatus) gen.CSROption {
	return gen.WithCondition(certificatesv1.CertificateSigningRequestCondition{Type: conditionType, Status: status})
}

func TestUpdateThroughStatus(t *testing.T) {
	t.Parallel()
	certificate := gen.WithCertificate(gen.RobotCertificate())
	approved := condition("Approved", "ok", hourAgo(), hourAgo())

	tests := map[string]subresourceTest{
		"the certificate is stored": {
			old: gen.CSR("robot", approved), sent: gen.CSR("robot", approved, certificate), want: gen.CSR("robot", approved, certificate),
		},
		"a denied request gets a certificate too": {
			old:  gen.CSR("robot", condition("Denied", "", hourAgo(), hourAgo())),
			sent: gen.CSR("robot", condition("Denied", "", hourAgo(), hourAgo()), certificate),
			want: gen.CSR("robot", condition("Denied", "", hourAgo(), hourAgo()), certificate),
		},
		"replacing the certificate is rejected": {
			old:      gen.CSR("robot", certificate),
			sent:     gen.CSR("robot", gen.WithCertificate(gen.RobotAuthority())),
			rejected: []string{`status.certificate: Forbidden: updates may not modify existing certificate content`},
		},
		"removing the certificate is rejected": {
			old:      gen.CSR("robot", certificate),
			sent:     gen.CSR("robot"),
			rejected: []string{`status.certificate: Forbidden: updates may not modify existing certificate content`},
		},
		"spec changes are ignored": {
			old: gen.CSR("robot"), sent: gen.CSR("robot", gen.WithSigner("x"), gen.WithUsages()), want: gen.CSR("robot"),
		},
		"metadata is stored": {
			old:  gen.CSR("robot"),
			sent: gen.CSR("robot", func(csr *certificatesv1.CertificateSigningRequest) { csr.Labels = map[string]string{"app": "x"} }),
			want: gen.CSR("robot", func(csr *certificatesv1.CertificateSigningRequest) { csr.Labels = map[string]string{"app": "x"} }),
		},
		"a new condition gets timestamps": {
			old: gen.CSR("robot"), sent: gen.CSR("robot", gen.Failed()), want: gen.CSR("robot", condition("Failed", "", metaNow(), metaNow())),
		},
		"the client's timestamps are kept": {
			old: gen.CSR("robot"), sent: gen.CSR("robot", condition("Failed", "", secondAgo(), hourAgo())), want: gen.CSR("robot", condition("Failed", "", secondAgo(), hourAgo())),
		},
		"an unchanged status keeps lastTransitionTime": {
			old:  gen.CSR("robot", condition("Failed", "a", hourAgo(), hourAgo())),
			sent: gen.CSR("robot", condition("Failed", "b", metav1.Time{}, metav1.Time{})),
			want: gen.CSR("robot", condition("Failed", "b", metaNow(), hourAgo())),
		},
		"the first non-zero lastTransitionTime among duplicates is kept": {
			old:  gen.CSR("robot", condition("Odd", "", hourAgo(), metav1.Time{}), condition("Odd", "", hourAgo(), secondAgo()), condition("Odd", "", hourAgo(), hourAgo())),
			sent: gen.CSR("robot", condition("Odd", "", hourAgo(), metav1.Time{})),
			want: gen.CSR("robot", condition("Odd", "", hourAgo(), secondAgo())),
		},
		"a changed status resets lastTransitionTime": {
			old: gen.CSR("robot", condition("Weird", "", hourAgo(), hourAgo())),
			sent: gen.CSR("robot", gen.WithCondition(certificatesv1.CertificateSigningRequestCondition{
				Type: "Weird", Status: "False", LastUpdateTime: hourAgo(),
			})),
			want: gen.CSR("robot", gen.WithCondition(certificatesv1.CertificateSigningRequestCondition{
				Type: "Weird", Status: "False", LastUpdateTime: hourAgo(), LastTransitionTime: metaNow(),
			})),
		},
		"a custom condition can be added": {
			old:  gen.CSR("robot"),
			sent: gen.CSR("robot", untimedCondition("Weird", "False")),
			want: gen.CSR("robot", gen.WithCondition(certificatesv1.CertificateSigningRequestCondition{
				Type: "Weird", Status: "False", LastUpdateTime: metaNow(), LastTransitionTime: metaNow(),
			})),
		},
		"a custom condition can be removed": {
			old: gen.CSR("robot", untimedCondition("Weird", "False")), sent: gen.CSR("robot"), want: gen.CSR("robot"),
		},
		"a condition without a type is refused": {
			old: gen.CSR("robot"), sent: gen.CSR("robot", untimedCondition("", "True")), rejected: []string{`status.conditions[0].type: Required value`},
		},
		"Failed cannot be removed": {
			old: gen.CSR("robot", gen.Failed()), sent: gen.CSR("robot"), rejected: []string{removed("Failed")},
		},
		"adding Approved is rejected": {
			old: gen.CSR("robot"), sent: gen.CSR("robot", gen.Approved()), rejected: []string{added("Approved")},
		},
		"adding Denied is rejected": {
			old: gen.CSR("robot"), sent: gen.CSR("robot", gen.Denied()), rejected: []string{added("Denied")},
		},
		"changes to the Approved condition are ignored": {
			old: gen.CSR("robot", approved), sent: gen.CSR("robot", condition("Approved", "other", secondAgo(), secondAgo())), want: gen.CSR("robot", approved),
		},
		"conditions can be reordered": {
			old:  gen.CSR("robot", condition("Failed", "", hourAgo(), hourAgo()), approved),
			sent: gen.CSR("robot", gen.Approved(), condition("Failed", "", hourAgo(), hourAgo())),
			want: gen.CSR("robot", approved, condition("Failed", "", hourAgo(), hourAgo())),
		},
		"replacing Approved with Failed is rejected": {
			old: gen.CSR("robot", approved), sent: gen.CSR("robot", gen.Failed()), rejected: []string{removed("Approved")},
		},
		"replacing Approved with Denied returns two errors": {
			old:      gen.CSR("robot", gen.Approved()),
			sent:     gen.CSR("robot", gen.Denied()),
			rejected: []string{removed("Approved"), added("Denied")},
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tt.run(t, "status")
		})
	}
}

func TestUpdateThroughApproval(t *testing.T) {
	t.Parallel()
	certificate := gen.WithCertificate(gen.RobotCertificate())

	tests := map[string]subresourceTest{
		"Approved gets timestamps": {
			old: gen.CSR("robot"), sent: gen.CSR("robot", gen.Approved()), want: gen.CSR("robot", condition("Approved", "", metaNow(), metaNow())),
		},
		"Denied gets timestamps": {
			old: gen.CSR("robot"), sent: gen.CSR("robot", gen.Denied()), want: gen.CSR("robot", condition("Denied", "", metaNow(), metaNow())),
		},
		"a new reason keeps lastTransitionTime": {
			old:  gen.CSR("robot", condition("Approved", "a", hourAgo(), hourAgo())),
			sent: gen.CSR("robot", condition("Approved", "b", metav1.Time{}, metav1.Time{})),
			want: gen.CSR("robot", condition("Approved", "b", metaNow(), hourAgo())),
		},
		"Failed can be added": {
			old: gen.CSR("robot"), sent: gen.CSR("robot", gen.Failed()), want: gen.CSR("robot", condition("Failed", "", metaNow(), metaNow())),
		},
		"a certificate is dropped": {
			old:  gen.CSR("robot"),
			sent: gen.CSR("robot", gen.Approved(), certificate),
			want: gen.CSR("robot", condition("Approved", "", metaNow(), metaNow())),
		},
		"an omitted certificate is preserved": {
			old:  gen.CSR("robot", certificate),
			sent: gen.CSR("robot", gen.Denied()),
			want: gen.CSR("robot", condition("Denied", "", metaNow(), metaNow()), certificate),
		},
		"spec changes are ignored": {
			old:  gen.CSR("robot"),
			sent: gen.CSR("robot", gen.WithSigner("x"), gen.WithRequest(nil), gen.Approved()),
			want: gen.CSR("robot", condition("Approved", "", metaNow(), metaNow())),
		},
		"metadata is stored": {
			old:  gen.CSR("robot"),
			sent: gen.CSR("robot", func(csr *certificatesv1.CertificateSigningRequest) { csr.Labels = map[string]string{"app": "x"} }),
			want: gen.CSR("robot", func(csr *certificatesv1.CertificateSigningRequest) { csr.Labels = map[string]string{"app": "x"} }),
		},
		"a condition without a status is refused": {
			old: gen.CSR("robot"), sent: gen.CSR("robot", untimedCondition("Approved", "")), rejected: []string{`status.conditions[0].status: Required value`},
		},
		"Approved=False is rejected": {
			old: gen.CSR("robot"), sent: gen.CSR("robot", untimedCondition("Approved", "False")),
			rejected: []string{`status.conditions[0].status: Unsupported value: "False": supported values: "True"`},
		},
		"lowercase true is rejected": {
			old: gen.CSR("robot"), sent: gen.CSR("robot", untimedCondition("Approved", "true")),
			rejected: []string{`status.conditions[0].status: Unsupported value: "true": supported values: "True"`},
		},
		"duplicate Approved is rejected": {
			old: gen.CSR("robot"), sent: gen.CSR("robot", gen.Approved(), gen.Approved()),
			rejected: []string{`status.conditions[1].type: Duplicate value: "Approved"`},
		},
		"approved and denied at once": {
			old: gen.CSR("robot"), sent: gen.CSR("robot", gen.Approved(), gen.Denied()), rejected: []string{bothApprovals},
		},
		"denied after approved": {
			old: gen.CSR("robot", gen.Approved()), sent: gen.CSR("robot", gen.Approved(), gen.Denied()), rejected: []string{bothApprovals},
		},
		"approved after denied": {
			old: gen.CSR("robot", gen.Denied()), sent: gen.CSR("robot", gen.Denied(), gen.Approved()), rejected: []string{bothApprovals},
		},
		"approved in place of denied": {
			old: gen.CSR("robot", gen.Denied()), sent: gen.CSR("robot", gen.Approved()), rejected: []string{removed("Denied")},
		},
		"removing all conditions is rejected": {
			old: gen.CSR("robot", gen.Approved(), gen.Failed()), sent: gen.CSR("robot"), rejected: []string{removed("Approved"), removed("Failed")},
		},
		"replacing Approved with Failed is rejected": {
			old: gen.CSR("robot", gen.Approved()), sent: gen.CSR("robot", gen.Failed()), rejected: []string{removed("Approved")},
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tt.run(t, "approval")
		})
	}
}

// If two approvers race, the slower one cannot overwrite the first decision. The store rejects a stale
// resourceVersion, and validation rejects an unconditional update.
func TestApproversRace(t *testing.T) {
	t.Parallel()
	alreadyDenied := gen.CSR("robot", condition("Denied", "", hourAgo(), hourAgo()))

	subresourceTest{old: alreadyDenied, sent: gen.CSR("robot", gen.Approved()), rejected: []string{removed("Denied")}}.run(t, "approval")
}
