// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/big"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/admission"
	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/warning"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/envtest"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// recordPlugin calls a function when admission mutates a new record.
type recordPlugin struct {
	*admission.Handler
	admit func(context.Context, admission.Attributes) error
}

func (p recordPlugin) Admit(ctx context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
	if a.GetResource().Resource != "issuedcertificates" {
		return nil
	}
	return p.admit(ctx, a)
}

func startWithRecordPlugin(t *testing.T, admit func(context.Context, admission.Attributes) error, args ...string) server {
	t.Helper()
	plugin := options.AdmissionPlugin{Name: "Records", New: func(io.Reader) (admission.Interface, error) {
		return recordPlugin{admission.NewHandler(admission.Create), admit}, nil
	}}
	return start(t, &envtest.Environment{Args: args, Options: func(o *options.Options) {
		require.NoError(t, o.Extend(options.Extension{AdmissionPlugins: []options.AdmissionPlugin{plugin}}))
	}})
}

// A server with an audit log creates a CSR's record with a request, and one without calls the store.
func TestDirectRecordsMatchRequests(t *testing.T) {
	t.Parallel()
	type outcome struct{ Admitted, Record, Refusal string }
	accepted, refused := externalCertificate(t, big.NewInt(1), "web.test"), externalCertificate(t, big.NewInt(2))
	observe := func(args ...string) (got outcome) {
		s := startWithRecordPlugin(t, func(ctx context.Context, a admission.Attributes) error {
			record := a.GetObject().(*pkiv1alpha1.IssuedCertificate)
			if record.Spec.SerialNumber == "02" {
				return errors.New("not this one")
			}
			info, _ := request.RequestInfoFrom(ctx)
			record.Annotations = map[string]string{"admitted": fmt.Sprintln(a.GetKind(), a.GetResource(), a.GetName(), a.IsDryRun(),
				a.GetOperationOptions(), a.GetUserInfo().GetName(), a.GetUserInfo().GetGroups(), requestctx.HasServerUser(ctx),
				info.Verb, info.APIGroup, info.APIVersion, info.Resource, info.Subresource, info.Name)}
			warning.AddWarning(ctx, "", "about the record")
			return nil
		}, args...)

		approved, _ := s.approvedCSR(t, externalSigner, "web.test")
		approved.Status.Certificate = accepted
		result := s.kube.CertificatesV1().RESTClient().Put().Resource("certificatesigningrequests").Name(approved.Name).
			SubResource("status").Body(approved).Do(t.Context())
		require.NoError(t, result.Error())
		if warnings := result.Warnings(); len(warnings) > 0 {
			t.Errorf("with %q, the signer got %v", args, warnings)
		}

		record := s.records(t, "spec.serialNumber=01")[0]
		got.Admitted = record.Annotations["admitted"]
		record.UID, record.ResourceVersion, record.CreationTimestamp = "", "", metav1.Time{}
		record.Spec.Request.Name, record.Spec.Request.UID = "", ""
		encoded, err := json.Marshal(record)
		require.NoError(t, err)
		got.Record, got.Refusal = string(encoded), fmt.Sprint(s.storeExternally(t, refused, metav1.UpdateOptions{}))
		return got
	}

	auditLog := filepath.Join(t.TempDir(), "audit.log")
	want := observe("--audit-log-path=" + auditLog)
	if want.Admitted == "" || !strings.Contains(want.Refusal, "not this one") {
		t.Fatalf("the plugin did not run: %+v", want)
	}
	if diff := cmp.Diff(want, observe()); diff != "" {
		t.Errorf("(-request +direct):\n%s", diff)
	}
	require.Eventually(t, func() error {
		for line := range strings.Lines(string(readFile(t, auditLog))) {
			var event auditv1.Event
			if json.Unmarshal([]byte(line), &event) == nil && event.Verb == "create" && event.ObjectRef.Resource == "issuedcertificates" {
				return nil
			}
		}
		return errors.New("the record has no audit event")
	})
}

func TestRecordIsCanceledWithItsRequest(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	canceled := make(chan struct{})
	s := startWithRecordPlugin(t, func(ctx context.Context, _ admission.Attributes) error {
		cancel()
		<-ctx.Done()
		close(canceled)
		return ctx.Err()
	})
	approved, _ := s.approvedCSR(t, externalSigner, "web.test")
	approved.Status.Certificate = externalCertificate(t, big.NewInt(1))
	if _, err := s.kube.CertificatesV1().CertificateSigningRequests().UpdateStatus(ctx, approved, metav1.UpdateOptions{}); err == nil {
		t.Error("the certificate was stored")
	}
	select {
	case <-canceled:
	case <-time.After(ts.Timeout):
		t.Error("the record's admission outlived the request")
	}
}
