// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package csr

import (
	"context"
	"encoding/base64"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"

	"go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/uuid"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

// etcdVariable names the environment variable that holds the external server's etcd endpoint. Tests use the endpoint to store
// objects that the API would reject.
const etcdVariable = "PINNACE_TEST_ETCD"

func serverOverEtcd(t *testing.T) (*rest.Config, *clientv3.Client) {
	t.Helper()
	if ts.External() {
		endpoint := os.Getenv(etcdVariable)
		if endpoint == "" {
			t.Skipf("%s is set, and %s does not name the etcd of that server", ts.KubeconfigEnv, etcdVariable)
		}
		client, err := clientv3.New(clientv3.Config{Endpoints: []string{endpoint}, Logger: zap.NewNop()})
		require.NoError(t, err)
		t.Cleanup(func() { _ = client.Close() })
		return ts.Config(), client
	}
	etcd := ts.StartEtcd(t)
	environment := &envtest.Environment{Args: []string{"--etcd-servers=" + etcd.Endpoints()[0]}}
	config, err := environment.Start(t.Context())
	require.NoError(t, err)
	t.Cleanup(func() {
		if err := environment.Stop(context.WithoutCancel(t.Context())); err != nil {
			t.Error(err)
		}
	})
	return config, etcd
}

// Stored objects may violate current validation. Updates tolerate some existing violations, while others block every update.
func TestCSRRatcheting(t *testing.T) {
	t.Parallel()
	config, etcd := serverOverEtcd(t)
	moment := metav1.Now().Rfc3339Copy() // use the current time, so that the cleaner does not delete the CSRs
	conditions := func(forms ...string) gen.CSROption {
		return func(csr *certificatesv1.CertificateSigningRequest) {
			for _, form := range forms {
				kind, status, _ := strings.Cut(form, "=")
				csr.Status.Conditions = append(csr.Status.Conditions, certificatesv1.CertificateSigningRequestCondition{
					Type: certificatesv1.RequestConditionType(kind), Status: corev1.ConditionStatus(status),
					LastUpdateTime: moment, LastTransitionTime: moment,
				})
			}
		}
	}
	const added = `status.conditions: Forbidden: updates may not add a condition of type "Approved"`

	tests := map[string]struct {
		stored gen.CSROption
		// label lists the errors for a label update through any endpoint. It is empty if the violation is tolerated.
		label []string
		// change is a merge patch that modifies the invalid field through the given endpoint. The refused field lists the
		// expected errors.
		endpoint string
		change   map[string]any
		refused  []string
	}{
		"the legacy signer": {stored: gen.WithSigner("kubernetes.io/legacy-unknown")},
		"an unknown usage":  {stored: gen.WithUsages("frob")},
		"a usage twice":     {stored: gen.WithUsages("any", "any")},
		"an unknown usage, twice, and an empty one": {stored: gen.WithUsages("x", "x", "")},
		"no usages": {stored: gen.WithUsages(), label: []string{"spec.usages: Required value"}},
		"no signer": {stored: gen.WithSigner(""), label: []string{"spec.signerName: Required value"}},
		"an invalid signer": {
			stored: gen.WithSigner("robot"),
			label:  []string{"spec.signerName: Invalid value: \"robot\": must be a fully qualified domain and path of the form 'example.com/signer-name'"},
		},
		"too short a duration": {
			stored: gen.WithExpirationSeconds(1),
			label:  []string{"spec.expirationSeconds: Invalid value: 1: may not specify a duration less than 600 seconds (10 minutes)"},
		},
		"an invalid request": {
			stored: gen.WithRequest([]byte("text")),
			label:  []string{`spec.request: Invalid value: "` + base64.StdEncoding.EncodeToString([]byte("text")) + `": PEM block type must be CERTIFICATE REQUEST`},
		},
		"an unknown usage is tolerated only if the rest is valid": {
			stored: func(csr *certificatesv1.CertificateSigningRequest) {
				gen.WithUsages("frob")(csr)
				gen.WithExpirationSeconds(1)(csr)
			},
			label: []string{"spec.expirationSeconds: Invalid value: 1: may not specify a duration less than 600 seconds (10 minutes)"},
		},
		"approved and denied": {
			stored: conditions("Approved=True", "Denied=True"), endpoint: "approval", change: ts.WithConditions(ts.Condition("Approved", "reason", "x"), ts.Condition("Denied")),
		},
		"approved and denied, one removed": {
			stored: conditions("Approved=True", "Denied=True"), endpoint: "approval", change: ts.WithConditions(ts.Condition("Approved")),
			refused: []string{`status.conditions: Forbidden: updates may not remove a condition of type "Denied"`},
		},
		"a type twice": {
			stored: conditions("Weird=True", "Weird=False"), endpoint: "status", change: ts.WithConditions(ts.Condition("Weird"), ts.Condition("Weird"), ts.Condition("Weird=False")),
		},
		"a type twice, and approval through status": {
			stored: conditions("Weird=True", "Weird=False"), endpoint: "status", change: ts.WithConditions(ts.Condition("Weird"), ts.Condition("Weird"), ts.Condition("Approved")),
			refused: []string{added},
		},
		"an empty type": {
			stored: conditions("=True"), endpoint: "approval", change: ts.WithConditions(ts.Condition(""), ts.Condition("Approved")),
		},
		"an empty type, and adding another": {
			stored: conditions("=True"), endpoint: "approval", change: ts.WithConditions(ts.Condition(""), ts.Condition("")),
			refused: []string{`status.conditions[1].type: Duplicate value: ""`},
		},
		"no status": {stored: conditions("Weird="), label: []string{"status.conditions[0].status: Required value"}},
		"an invalid status": {
			stored: conditions("Weird=Maybe"),
			label:  []string{`status.conditions[0].status: Unsupported value: "Maybe": supported values: "False", "True", "Unknown"`},
		},
		"an approval that is False": {
			stored: conditions("Approved=False"), label: []string{`status.conditions[0].status: Unsupported value: "False": supported values: "True"`},
		},
		"an invalid certificate": {
			stored: gen.WithCertificate([]byte("text")), endpoint: "status", change: ts.WithCertificate([]byte("other text")),
			refused: []string{"status.certificate: Forbidden: updates may not modify existing certificate content"},
		},
		"an invalid certificate, replaced by a valid one": {
			stored: gen.WithCertificate([]byte("text")), endpoint: "status", change: ts.WithCertificate(gen.RobotCertificate()),
			refused: []string{"status.certificate: Forbidden: updates may not modify existing certificate content"},
		},
	}
	for about, test := range tests {
		t.Run(about, func(t *testing.T) {
			t.Parallel()
			csr := gen.CSR(ts.UniqueName("csr"), test.stored)
			storeCSR(t, etcd, csr)
			for endpoint, subresource := range endpoints {
				a := ts.Send(t, ts.Request{
					Config: config, Method: http.MethodPatch, Path: ts.CSRPath(csr.Name, subresource...), ContentType: ts.MergePatch,
					Body: withLabel("label", strings.ReplaceAll(endpoint, " ", "-")),
				})
				if test.label != nil {
					ts.WantCSRInvalid(t, a, csr.Name, test.label...)
				} else if a.Code != http.StatusOK {
					t.Errorf("updating a label through %s: got %d: %s", endpoint, a.Code, a.Raw)
				}
			}
			if test.change == nil {
				return
			}
			a := ts.Send(t, ts.Request{
				Config: config, Method: http.MethodPatch, Path: ts.CSRPath(csr.Name, test.endpoint), ContentType: ts.MergePatch, Body: test.change,
			})
			if test.refused != nil {
				ts.WantCSRInvalid(t, a, csr.Name, test.refused...)
			} else if a.Code != http.StatusOK {
				t.Errorf("changing the invalid field through %s: got %d: %s", test.endpoint, a.Code, a.Raw)
			}
		})
	}

	// /status fills in missing timestamps, which counts as modifying the approval. Writes to /status therefore fail until a write to
	// /approval has set the timestamps.
	t.Run("an approval without timestamps", func(t *testing.T) {
		t.Parallel()
		csr := gen.CSR(ts.UniqueName("csr"), gen.Approved())
		storeCSR(t, etcd, csr)
		label := func(value string, subresource ...string) ts.Response {
			return ts.Send(t, ts.Request{
				Config: config, Method: http.MethodPatch, Path: ts.CSRPath(csr.Name, subresource...), ContentType: ts.MergePatch, Body: withLabel("a", value),
			})
		}
		if a := label("1"); a.Code != http.StatusOK {
			t.Errorf("updating a label: got %d: %s", a.Code, a.Raw)
		}
		a := label("2", "status")
		a.Object["message"] = regexp.MustCompile(`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ`).ReplaceAllString(a.Message(), "TIME")
		ts.WantStatus(t, a, csr.Name, ts.StatusSummary{
			Code: http.StatusUnprocessableEntity, Reason: "Invalid",
			Message: `CertificateSigningRequest.certificates.k8s.io "$NAME" is invalid: status.conditions: Forbidden: ` +
				"updates may not modify a condition of type \"Approved\"\n@@ -4,7 +4,7 @@\n   \"Status\": \"True\",\n   \"Reason\": \"\",\n   \"Message\": \"\",\n" +
				"-  \"LastUpdateTime\": null,\n-  \"LastTransitionTime\": null\n+  \"LastUpdateTime\": \"TIME\",\n+  \"LastTransitionTime\": \"TIME\"\n  }\n ]\n",
		})
		if a := label("3", "approval"); a.Code != http.StatusOK {
			t.Errorf("updating a label through /approval: got %d: %s", a.Code, a.Raw)
		}
		if a := label("4", "status"); a.Code != http.StatusOK || a.Text("metadata.labels.a") != "4" {
			t.Errorf("updating a label through /status after a write to /approval: got %d: %s", a.Code, a.Raw)
		}
	})
}

func storeCSR(t *testing.T, etcd *clientv3.Client, csr *certificatesv1.CertificateSigningRequest) {
	t.Helper()
	csr.UID, csr.CreationTimestamp = uuid.NewUUID(), metav1.Now()
	key := "/registry/certificatesigningrequests/" + csr.Name
	if _, err := etcd.Put(t.Context(), key, string(csrProtobuf(t, csr))); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if _, err := etcd.Delete(context.WithoutCancel(t.Context()), key); err != nil {
			t.Error(err)
		}
	})
}
