// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package issuance

import (
	"context"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/authorization/authorizerfactory"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	issuancestorage "github.com/pinnace-io/pinnace/internal/pki/registry/pki/certificateissuance/storage"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	typed "github.com/pinnace-io/pinnace/pkg/generated/clientset/typed/pki/v1alpha1"
)

// world stands in for etcd, the revocations and a grant. Its hook lets a test change them while a request is in flight.
type world struct {
	rest.Creater
	keyID                                    string
	phase                                    pkiv1alpha1.KeyPhase
	compromised                              bool
	readErr, writeErr, confirmErr, commitErr error
	afterWrite                               func()
	// deniedAt is the subresource at which mutating admission denies the CSR.
	deniedAt string

	writes, records, commits int
	stored                   *pkiv1alpha1.IssuedCertificate
}

func (w *world) Get(context.Context, string, *metav1.GetOptions) (runtime.Object, error) {
	ca := &pkiv1alpha1.CertificateAuthority{}
	if w.phase != "" {
		ca.Status.Keys = []pkiv1alpha1.AuthorityKey{{ID: w.keyID, Phase: w.phase}}
	}
	return ca, w.readErr
}

func (w *world) Create(_ context.Context, obj runtime.Object, _ rest.ValidateObjectFunc, _ *metav1.CreateOptions) (runtime.Object, error) {
	if w.writeErr != nil {
		return nil, w.writeErr
	}
	w.writes, w.records, w.stored = w.writes+1, w.records+1, obj.(*pkiv1alpha1.IssuedCertificate)
	w.afterWrite()
	return obj, nil
}

// recordsAPI finds and deletes the record that the world has stored.
type recordsAPI struct {
	typed.IssuedCertificateInterface
	*world
}

func (r recordsAPI) Create(context.Context, *pkiv1alpha1.IssuedCertificate, metav1.CreateOptions) (*pkiv1alpha1.IssuedCertificate, error) {
	return nil, errors.New("records must be written to the store")
}

func (r recordsAPI) Get(ctx context.Context, _ string, _ metav1.GetOptions) (*pkiv1alpha1.IssuedCertificate, error) {
	return r.stored, ctx.Err()
}

func (r recordsAPI) Delete(ctx context.Context, _ string, _ metav1.DeleteOptions) error {
	if ctx.Err() == nil {
		r.records--
	}
	return ctx.Err()
}

func (*world) Handles(operation admission.Operation) bool { return operation == admission.Update }

func (w *world) Admit(_ context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
	if a.GetSubresource() == w.deniedAt {
		a.GetObject().(*certificatesv1.CertificateSigningRequest).Status.Conditions[0].Type = certificatesv1.CertificateDenied
	}
	return nil
}

func (w *world) checkKey(ctx context.Context, _ *x509.Certificate) error {
	if w.compromised {
		return &signing.Refusal{Reason: signing.KeyCompromisedReason}
	}
	return errors.Join(w.confirmErr, ctx.Err())
}

func (w *world) Find(context.Context) (Grant, error)                    { return w, nil }
func (*world) Requester() pkiv1alpha1.Requester                         { return pkiv1alpha1.Requester{Username: "creator"} }
func (*world) Approved() bool                                           { return true }
func (*world) LimitLifetime(_ context.Context, requested *int32) *int32 { return requested }
func (*world) Complete(Signed) error                                    { return nil }

func (*world) Previous(context.Context, *pkiv1alpha1.CertificateIssuance) (*pkiv1alpha1.IssuedCertificate, []byte, error) {
	return nil, nil, nil
}

func (*world) Check(context.Context, certificatesv1.CertificateSigningRequestSpec) error { return nil }

func (w *world) Commit(context.Context, *pkiv1alpha1.IssuedCertificate) error {
	w.commits++
	return w.commitErr
}

func TestFailsClosed(t *testing.T) {
	failure := errors.New("failure")
	const (
		unavailable = http.StatusServiceUnavailable
		forbidden   = http.StatusForbidden
	)
	full := &apierrors.StatusError{ErrStatus: metav1.Status{Code: http.StatusInsufficientStorage}}
	type change = func(w *world, disconnect func())
	for name, test := range map[string]struct {
		before, afterWrite          change
		code, wantWrite, wantCommit int
	}{
		"issued":                         {wantWrite: 1, wantCommit: 1},
		"switched a moment ago":          {before: func(w *world, _ func()) { w.phase = pkiv1alpha1.KeyPending }, wantWrite: 1, wantCommit: 1},
		"key is not published":           {before: func(w *world, _ func()) { w.phase = "" }, code: unavailable},
		"key is retiring":                {before: func(w *world, _ func()) { w.phase = pkiv1alpha1.KeyRetiring }, code: unavailable},
		"admission undoes the approval":  {before: func(w *world, _ func()) { w.deniedAt = "approval" }, code: forbidden},
		"admission changes the status":   {before: func(w *world, _ func()) { w.deniedAt = "status" }, code: forbidden},
		"CA is unreadable":               {before: func(w *world, _ func()) { w.readErr = failure }, code: unavailable},
		"database is full":               {before: func(w *world, _ func()) { w.writeErr = full }, code: http.StatusInsufficientStorage},
		"store fails":                    {before: func(w *world, _ func()) { w.writeErr = apierrors.NewNotFound(schema.GroupResource{}, "") }, code: unavailable},
		"revocations are stale":          {before: func(w *world, _ func()) { w.confirmErr = failure }, code: unavailable, wantWrite: 1},
		"token was used":                 {before: func(w *world, _ func()) { w.commitErr = apierrors.NewUnauthorized("") }, code: http.StatusUnauthorized, wantWrite: 1, wantCommit: 1},
		"token may have been used":       {before: func(w *world, _ func()) { w.commitErr = certrecords.ErrOutcomeUnknown }, code: unavailable, wantWrite: 1, wantCommit: 1},
		"CA key is retired meanwhile":    {afterWrite: func(w *world, _ func()) { w.phase = "" }, code: unavailable, wantWrite: 1},
		"key is compromised meanwhile":   {afterWrite: func(w *world, _ func()) { w.compromised = true }, code: forbidden, wantWrite: 1},
		"client disconnects after write": {afterWrite: func(_ *world, disconnect func()) { disconnect() }, code: unavailable, wantWrite: 1},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, disconnect := context.WithCancel(request.WithUser(t.Context(), &user.DefaultInfo{Name: "holder"}))
				defer disconnect()
				loaded, err := signing.New(ctx, &signers.Configuration{
					TypeMeta:    signers.Standalone().TypeMeta,
					Authorities: []signers.Authority{{Name: "web"}},
					Signers: []signers.Signer{{
						SignerName: "example.com/web", Authority: "web", Rules: []signers.Rule{{Name: "creator", Expression: "request.username == 'creator'"}},
					}},
				}, signing.Options{Dir: t.TempDir()})
				require.NoError(t, err)
				w := &world{keyID: loaded.Find("example.com/web").KeyID(), phase: pkiv1alpha1.KeyActive}
				apply := func(c change) {
					if c != nil {
						c(w, disconnect)
					}
				}
				w.afterWrite = func() { apply(test.afterWrite) }
				apply(test.before)
				endpoint := Config{
					Authorizer: authorizerfactory.NewAlwaysDenyAuthorizer(), Authorities: w, RecordStore: w, Grants: w, Admission: Admission{Chain: w},
					Recorder: certrecords.Recorder{Records: certrecords.Client{API: recordsAPI{world: w}}, CheckKey: w.checkKey},
					Signers:  &Signers{Current: func() *signing.Signers { return loaded }, Refresh: func(context.Context) error { return nil }},
				}.Endpoint(issuancestorage.NewREST(issuancestorage.Config{}))

				response, err := endpoint.(rest.Creater).Create(ctx, newRequest(t), nil, &metav1.CreateOptions{})
				code, wantRecords := 0, 1
				if err != nil {
					code, wantRecords = int(err.(apierrors.APIStatus).Status().Code), 0 // the handler does not unwrap either
				} else if len(response.(*pkiv1alpha1.CertificateIssuance).Status.Certificate) == 0 {
					t.Error("the response has no certificate")
				}
				if errors.Is(w.commitErr, certrecords.ErrOutcomeUnknown) {
					wantRecords = 1
				}
				if code != test.code || w.writes != test.wantWrite || w.commits != test.wantCommit || w.records != wantRecords {
					t.Errorf("got %d (%v), %d writes, %d commits and %d records", code, err, w.writes, w.commits, w.records)
				}
			})
		})
	}
}

// The server has no signers, so a request that the authorizer lets pass ends in SignerNotServed.
func TestAuthorizerOfCSRs(t *testing.T) {
	for _, test := range []struct {
		decision authorizer.Decision
		err      error
		want     string
	}{
		{authorizer.DecisionAllow, nil, "does not run signer"},
		{authorizer.DecisionNoOpinion, nil, "does not run signer"},
		{authorizer.DecisionDeny, nil, "is denied the creation of CSRs: not today"},
		{authorizer.DecisionNoOpinion, errors.New("unreachable"), "unreachable"},
	} {
		endpoint := Config{Authorizer: authorizer.AuthorizerFunc(func(context.Context, authorizer.Attributes) (authorizer.Decision, string, error) {
			return test.decision, "not today", test.err
		})}.Endpoint(issuancestorage.NewREST(issuancestorage.Config{})).(rest.Creater)
		_, err := endpoint.Create(request.WithUser(t.Context(), requestctx.ServerUser()), newRequest(t), nil, &metav1.CreateOptions{})
		if err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%v: got %v, want %q", test.decision, err, test.want)
		}
	}
}

func newRequest(t *testing.T) *pkiv1alpha1.CertificateIssuance {
	t.Helper()
	key, err := certs.KeyType{Algorithm: x509.ECDSA, Bits: 256}.Generate()
	require.NoError(t, err)
	csr, err := cert.MakeCSR(key, &pkix.Name{}, []string{"web.test"}, nil)
	require.NoError(t, err)
	return &pkiv1alpha1.CertificateIssuance{Spec: pkiv1alpha1.CertificateIssuanceSpec{
		Request: csr, SignerName: "example.com/web", Usages: []certificatesv1.KeyUsage{certificatesv1.UsageServerAuth},
	}}
}

func TestMayApproveReportsAuthorizerErrors(t *testing.T) {
	for _, failure := range []error{nil, errors.New("unreachable")} {
		lacks, err := MayApprove(t.Context(), authorizer.AuthorizerFunc(func(context.Context, authorizer.Attributes) (authorizer.Decision, string, error) {
			return authorizer.DecisionNoOpinion, "", failure
		}), &user.DefaultInfo{Name: "ann"}, certificatesv1.GroupName, "example.com/web")
		if lacks == "" || !errors.Is(err, failure) {
			t.Errorf("got %q and %v, want a missing permission and %v", lacks, err, failure)
		}
	}
}
