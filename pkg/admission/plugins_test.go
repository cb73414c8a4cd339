// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package admission_test

import (
	"context"
	"crypto/x509/pkix"
	"errors"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/initializer"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	pinnaceadmission "github.com/pinnace-io/pinnace/pkg/admission"
	"github.com/pinnace-io/pinnace/pkg/admission/certificateapproval"
	"github.com/pinnace-io/pinnace/pkg/admission/certificatesigning"
	"github.com/pinnace-io/pinnace/pkg/admission/certificatesubjectrestriction"
	"github.com/pinnace-io/pinnace/pkg/admission/clustertrustbundleattest"
)

func TestOrderNamesEveryPlugin(t *testing.T) {
	t.Parallel()
	ordered := pinnaceadmission.Order()
	slices.Sort(ordered)
	if diff := cmp.Diff(pinnaceadmission.Plugins().Registered(), ordered); diff != "" {
		t.Errorf("plugins (-registered +ordered):\n%s", diff)
	}
}

// fakeSignerAuthorizer returns an authorizer that allows the requests in allowed and returns an error for those in broken. Both
// arguments list "verb signerName" pairs.
func fakeSignerAuthorizer(allowed []string, broken ...string) authorizer.UnconditionalAuthorizer {
	return authorizer.AuthorizerFunc(func(_ context.Context, a authorizer.Attributes) (authorizer.Decision, string, error) {
		asked := a.GetVerb() + " " + a.GetName()
		if a.GetResource() != "signers" || a.GetAPIGroup() != "certificates.k8s.io" || !a.IsResourceRequest() {
			return authorizer.DecisionDeny, "", errors.New("unexpected authorization request")
		}
		if slices.Contains(broken, asked) {
			return authorizer.DecisionNoOpinion, "", errors.New("broken")
		}
		if slices.Contains(allowed, asked) {
			return authorizer.DecisionAllow, "", nil
		}
		return authorizer.DecisionNoOpinion, "", nil
	})
}

func csr(signer string, change ...func(*certificatesv1.CertificateSigningRequest)) *certificatesv1.CertificateSigningRequest {
	out := &certificatesv1.CertificateSigningRequest{
		Name: "c", Spec: certificatesv1.CertificateSigningRequestSpec{SignerName: signer},
	}
	for _, c := range change {
		c(out)
	}
	return out
}

func issued(c *certificatesv1.CertificateSigningRequest) { c.Status.Certificate = []byte("x") }

func failed(c *certificatesv1.CertificateSigningRequest) {
	c.Status.Conditions = []certificatesv1.CertificateSigningRequestCondition{{Type: certificatesv1.CertificateFailed}}
}

type attempt struct {
	plugin       admission.ValidationInterface
	operation    admission.Operation
	resource     string
	subresource  string
	object, old  runtime.Object
	allowed, bad []string
	want         string
}

func (a attempt) run(t *testing.T) {
	t.Helper()
	if wants, ok := a.plugin.(initializer.WantsUnconditionalAuthorizer); ok {
		wants.SetUnconditionalAuthorizer(fakeSignerAuthorizer(a.allowed, a.bad...))
	}
	if validates, ok := a.plugin.(admission.InitializationValidator); ok {
		require.NoError(t, validates.ValidateInitialization())
	}
	resource := a.resource
	if resource == "" {
		resource = "certificatesigningrequests"
	}
	attributes := admission.NewAttributesRecord(a.object, a.old, certificatesv1.SchemeGroupVersion.WithKind("CertificateSigningRequest"), "", "c",
		certificatesv1.SchemeGroupVersion.WithResource(resource), a.subresource, a.operation, nil, false, &user.DefaultInfo{Name: "ada"})
	got := ""
	if a.plugin.Handles(a.operation) {
		if err := a.plugin.Validate(t.Context(), attributes, nil); err != nil {
			got = err.Error()
		}
	}
	if got != a.want {
		t.Errorf("got %q, want %q", got, a.want)
	}
}

const prefix = `certificatesigningrequests.certificates.k8s.io "c" is forbidden: `

func TestSignerPermissions(t *testing.T) {
	t.Parallel()
	approval := func() admission.ValidationInterface { return certificateapproval.New() }
	signing := func() admission.ValidationInterface { return certificatesigning.New() }
	const noApprove = prefix + `user not permitted to approve requests with signerName "a.io/b"`
	const noSign = prefix + `user not permitted to sign requests with signerName "a.io/b"`
	for name, test := range map[string]attempt{
		"approval without permission":                       {plugin: approval(), subresource: "approval", object: csr("a.io/b"), old: csr("a.io/b"), want: noApprove},
		"approval with permission for the signer":           {plugin: approval(), subresource: "approval", object: csr("a.io/b"), old: csr("a.io/b"), allowed: []string{"approve a.io/b"}},
		"approval with permission for the domain":           {plugin: approval(), subresource: "approval", object: csr("a.io/b"), old: csr("a.io/b"), allowed: []string{"approve a.io/*"}},
		"approval with permission for another signer":       {plugin: approval(), subresource: "approval", object: csr("a.io/c"), old: csr("a.io/b"), allowed: []string{"approve a.io/c", "sign a.io/b"}, want: noApprove},
		"approval when the first authorization check fails": {plugin: approval(), subresource: "approval", object: csr("a.io/b"), old: csr("a.io/b"), bad: []string{"approve a.io/b"}, allowed: []string{"approve a.io/*"}},
		"approval when all authorization checks fail":       {plugin: approval(), subresource: "approval", object: csr("a.io/b"), old: csr("a.io/b"), bad: []string{"approve a.io/b", "approve a.io/*"}, want: noApprove},
		"approval of an object of another type": {
			plugin: approval(), subresource: "approval", object: csr("a.io/b"), old: &metav1.Status{},
			want: prefix + "expected type CertificateSigningRequest, got: *v1.Status",
		},
		"the approval plugin ignores other subresources": {plugin: approval(), subresource: "status", object: csr("a.io/b"), old: csr("a.io/b")},
		"the approval plugin ignores other resources":    {plugin: approval(), resource: "others", subresource: "approval", object: csr("a.io/b"), old: csr("a.io/b")},

		"a certificate without permission":              {plugin: signing(), subresource: "status", object: csr("a.io/b", issued), old: csr("a.io/b"), want: noSign},
		"a condition without permission":                {plugin: signing(), subresource: "status", object: csr("a.io/b", failed), old: csr("a.io/b"), want: noSign},
		"removing a certificate without permission":     {plugin: signing(), subresource: "status", object: csr("a.io/b"), old: csr("a.io/b", issued), want: noSign},
		"a certificate with permission":                 {plugin: signing(), subresource: "status", object: csr("a.io/b", issued), old: csr("a.io/b"), allowed: []string{"sign a.io/b"}},
		"a certificate with permission to approve":      {plugin: signing(), subresource: "status", object: csr("a.io/b", issued), old: csr("a.io/b"), allowed: []string{"approve a.io/b"}, want: noSign},
		"an unchanged status needs no permission":       {plugin: signing(), subresource: "status", object: csr("a.io/b", issued), old: csr("a.io/b", issued)},
		"the signing plugin ignores other subresources": {plugin: signing(), subresource: "approval", object: csr("a.io/b", issued), old: csr("a.io/b")},
		"signing with an old object of another type": {
			plugin: signing(), subresource: "status", object: csr("a.io/b"), old: &metav1.Status{},
			want: prefix + "expected type CertificateSigningRequest, got: *v1.Status",
		},
		"signing with a new object of another type": {
			plugin: signing(), subresource: "status", object: &metav1.Status{}, old: csr("a.io/b"),
			want: prefix + "expected type CertificateSigningRequest, got: *v1.Status",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test.operation = admission.Update
			test.run(t)
		})
	}
}

func TestSignersAreInTheGroupOfTheRequest(t *testing.T) {
	t.Parallel()
	resource := schema.GroupVersionResource{Group: "certificates.example", Version: "v1", Resource: "certificatesigningrequests"}
	for subresource, plugin := range map[string]interface {
		admission.ValidationInterface
		initializer.WantsUnconditionalAuthorizer
	}{"approval": certificateapproval.New(), "status": certificatesigning.New()} {
		plugin.SetUnconditionalAuthorizer(authorizer.AuthorizerFunc(func(_ context.Context, a authorizer.Attributes) (authorizer.Decision, string, error) {
			if a.GetResource() == "signers" && a.GetAPIGroup() == resource.Group {
				return authorizer.DecisionAllow, "", nil
			}
			return authorizer.DecisionNoOpinion, "", nil
		}))
		attributes := admission.NewAttributesRecord(csr("a.io/b", issued), csr("a.io/b"), resource.GroupVersion().WithKind("CertificateSigningRequest"), "", "c",
			resource, subresource, admission.Update, nil, false, &user.DefaultInfo{Name: "ada"})
		if err := plugin.Validate(t.Context(), attributes, nil); err != nil {
			t.Errorf("%s: %v", subresource, err)
		}
	}
}

func TestPluginsNeedAnAuthorizer(t *testing.T) {
	t.Parallel()
	for name, plugin := range map[string]admission.InitializationValidator{
		"approval": certificateapproval.New(), "signing": certificatesigning.New(), "attest": clustertrustbundleattest.New(),
	} {
		if plugin.ValidateInitialization() == nil {
			t.Errorf("the %s plugin initialized without an authorizer", name)
		}
	}
}

func TestSubjectRestriction(t *testing.T) {
	t.Parallel()
	masters, devs := request(t, "devs", "system:masters"), request(t, "devs", "system:master")
	with := func(data []byte) func(*certificatesv1.CertificateSigningRequest) {
		return func(c *certificatesv1.CertificateSigningRequest) { c.Spec.Request = data }
	}
	const client = certificatesv1.KubeAPIServerClientSignerName
	for name, test := range map[string]attempt{
		"a client certificate of system:masters": {
			object: csr(client, with(masters)), want: prefix + "use of kubernetes.io/kube-apiserver-client signer with system:masters group is not allowed",
		},
		"a client certificate of another group": {object: csr(client, with(devs))},
		"system:masters with another signer":    {object: csr("a.io/b", with(masters))},
		"another resource":                      {resource: "others", object: csr(client, with(masters))},
		"a subresource":                         {subresource: "status", object: csr(client, with(masters))},
		"updates are ignored":                   {operation: admission.Update, object: csr(client, with(masters)), old: csr(client)},
		"unparsable request":                    {object: csr(client, with([]byte("x"))), want: prefix + "failed to parse CSR: PEM block type must be CERTIFICATE REQUEST"},
		"an object of another type":             {object: &metav1.Status{}, want: prefix + "expected type CertificateSigningRequest, got: *v1.Status"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test.plugin = certificatesubjectrestriction.New()
			if test.operation == "" {
				test.operation = admission.Create
			}
			test.run(t)
		})
	}
}

func request(t *testing.T, groups ...string) []byte {
	t.Helper()
	return gen.RequestFor(t, pkix.Name{CommonName: "ada", Organization: groups})
}
