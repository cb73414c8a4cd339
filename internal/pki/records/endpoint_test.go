// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package records

import (
	"context"
	"crypto/x509"
	"errors"
	"strings"
	"testing"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"
	clienttesting "k8s.io/client-go/testing"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/registry/certificates/certificatesigningrequest"
)

// validatingEndpoint only calls validateUpdate, as the store does before it writes.
type validatingEndpoint struct {
	certificatesigningrequest.StatusEndpoint
	csr, old *certificatesv1.CertificateSigningRequest
}

func (e validatingEndpoint) Update(
	ctx context.Context, _ string, _ rest.UpdatedObjectInfo, _ rest.ValidateObjectFunc, validate rest.ValidateObjectUpdateFunc, _ bool, _ *metav1.UpdateOptions,
) (runtime.Object, bool, error) {
	return e.csr, false, validate(ctx, e.csr, e.old)
}

func TestWithRecording(t *testing.T) {
	issued, failure := userfile.EncodeCertificates(newCA(t).Chain...), errors.New("failure")
	for name, test := range map[string]struct {
		certificate, old              []byte
		signer                        string
		dryRun                        []string
		admissionErr, keyErr, etcdErr error
		wantRecords                   int
		wantError                     string
	}{
		"issued":                           {certificate: issued, signer: user.APIServerUser, wantRecords: 1},
		"no certificate":                   {},
		"issued earlier":                   {certificate: issued, old: issued},
		"dry run":                          {certificate: issued, dryRun: []string{metav1.DryRunAll}},
		"rejected by admission":            {certificate: issued, admissionErr: failure, wantError: "failure"},
		"not a certificate":                {certificate: []byte("text"), wantError: "does not start with a certificate"},
		"record cannot be written":         {certificate: issued, etcdErr: failure, wantError: "could not be recorded"},
		"compromised key, built-in signer": {certificate: issued, signer: user.APIServerUser, keyErr: failure, wantError: "was not stored"},
		"compromised key, external signer": {certificate: issued, signer: "external", keyErr: failure, wantRecords: 1},
	} {
		c, clientset := newClient()
		clientset.PrependReactor("create", "*", func(clienttesting.Action) (bool, runtime.Object, error) {
			return test.etcdErr != nil, nil, test.etcdErr
		})
		status := validatingEndpoint{csr: &certificatesv1.CertificateSigningRequest{}, old: &certificatesv1.CertificateSigningRequest{}}
		status.csr.Status.Certificate, status.old.Status.Certificate = test.certificate, test.old
		_, _, err := WithRecording(status, Recorder{Records: c, CheckKey: func(context.Context, *x509.Certificate) error { return test.keyErr }}).Update(
			request.WithUser(t.Context(), &user.DefaultInfo{Name: test.signer, Groups: []string{user.SystemPrivilegedGroup}}), "", nil, nil,
			func(context.Context, runtime.Object, runtime.Object) error { return test.admissionErr }, false, &metav1.UpdateOptions{DryRun: test.dryRun})
		if (err == nil) != (test.wantError == "") || (err != nil && !strings.Contains(err.Error(), test.wantError)) {
			t.Errorf("%s: got error %v, want %q", name, err, test.wantError)
		}
		if list, err := c.API.List(t.Context(), metav1.ListOptions{}); err != nil || len(list.Items) != test.wantRecords {
			t.Errorf("%s: got %v, %v; want %d records", name, list, err, test.wantRecords)
		}
	}
}

func TestRecordingGrantsSelfRenewal(t *testing.T) {
	ca, masters := newCA(t), []string{user.SystemPrivilegedGroup}
	leaf, err := ca.Issue(&x509.Certificate{NotAfter: ca.NotAfter()}, ca.Signer.Public(), nil)
	require.NoError(t, err)
	for name, test := range map[string]struct {
		certificate  *x509.Certificate
		writer       user.DefaultInfo
		signer       string
		wantRenewals bool
	}{
		"the server":                    {leaf, user.DefaultInfo{Name: user.APIServerUser, Groups: masters}, "renewing", true},
		"a signer that does not allow":  {leaf, user.DefaultInfo{Name: user.APIServerUser, Groups: masters}, "other", false},
		"a CA certificate":              {ca.Certificate(), user.DefaultInfo{Name: user.APIServerUser, Groups: masters}, "renewing", false},
		"an external signer":            {leaf, user.DefaultInfo{Name: "external", Groups: masters}, "renewing", false},
		"a user with the server's name": {leaf, user.DefaultInfo{Name: user.APIServerUser}, "renewing", false},
	} {
		c, _ := newClient()
		status := validatingEndpoint{csr: &certificatesv1.CertificateSigningRequest{}, old: &certificatesv1.CertificateSigningRequest{}}
		status.csr.Spec.SignerName, status.csr.Status.Certificate = test.signer, userfile.EncodeCertificates(test.certificate)
		_, _, err := WithRecording(status, Recorder{
			Records: c, CheckKey: func(context.Context, *x509.Certificate) error { return nil }, SelfRenewal: func(name string) (time.Duration, bool) { return 0, name == "renewing" },
		}).Update(request.WithUser(t.Context(), &test.writer), "", nil, nil, nil, false, &metav1.UpdateOptions{})
		require.NoError(t, err)
		record, err := c.Find(t.Context(), test.certificate)
		require.NoError(t, err)
		if got := record.Spec.SelfRenewal; (got != nil) != test.wantRenewals {
			t.Errorf("%s: spec.selfRenewal is %+v", name, got)
		}
		if record.Spec.IssuedBy == user.APIServerUser && len(test.writer.Groups) == 0 {
			t.Errorf("%s: the record counts as one from the server's own signers", name)
		}
	}
}
