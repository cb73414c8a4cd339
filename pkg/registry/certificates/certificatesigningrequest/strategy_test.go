// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificatesigningrequest_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/registry/certificates/certificatesigningrequest"
)

func TestCreateRequestor(t *testing.T) {
	t.Parallel()
	byMallory := func(csr *certificatesv1.CertificateSigningRequest) {
		csr.Spec.Username, csr.Spec.UID, csr.Spec.Groups = "mallory", "666", []string{"system:masters"}
		csr.Spec.Extra = map[string]certificatesv1.ExtraValue{"scopes": {"all"}}
	}

	tests := map[string]struct {
		requestor user.Info
		sent      *certificatesv1.CertificateSigningRequest
		want      certificatesv1.CertificateSigningRequestSpec
	}{
		"the authenticated user is recorded": {
			requestor: &user.DefaultInfo{
				Name: "alice", UID: "77", Groups: []string{"devs", "system:authenticated"}, Extra: map[string][]string{"scopes": {"view"}},
			},
			sent: gen.CSR("robot"),
			want: certificatesv1.CertificateSigningRequestSpec{
				Username: "alice", UID: "77", Groups: []string{"devs", "system:authenticated"},
				Extra: map[string]certificatesv1.ExtraValue{"scopes": {"view"}},
			},
		},
		"the authenticated user overrides the body": {
			requestor: &user.DefaultInfo{
				Name: "alice", UID: "42", Groups: []string{"devs", "ops", "system:authenticated"}, Extra: map[string][]string{"acme.com/project": {"p1"}},
			},
			sent: gen.CSR("robot", byMallory),
			want: certificatesv1.CertificateSigningRequestSpec{
				Username: "alice", UID: "42", Groups: []string{"devs", "ops", "system:authenticated"},
				Extra: map[string]certificatesv1.ExtraValue{"acme.com/project": {"p1"}},
			},
		},
		"identity fields that the user lacks are cleared": {
			requestor: &user.DefaultInfo{Name: "alice"},
			sent:      gen.CSR("robot", byMallory),
			want:      certificatesv1.CertificateSigningRequestSpec{Username: "alice"},
		},
		"empty extra becomes nil": {
			requestor: &user.DefaultInfo{Name: "alice", Groups: []string{}, Extra: map[string][]string{}},
			sent:      gen.CSR("robot"),
			want:      certificatesv1.CertificateSigningRequestSpec{Username: "alice", Groups: []string{}},
		},
		"no authenticated user": {
			sent: gen.CSR("robot", byMallory),
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			want := tt.want
			want.Request, want.SignerName, want.Usages = gen.RobotRequest(), "example.com/robot", []certificatesv1.KeyUsage{"client auth"}

			created := tt.sent.DeepCopy()
			rest.FillObjectMetaSystemFields(created)
			require.NoError(t, rest.BeforeCreate(newEndpoint(t, ""), requestContext(t.Context(), "", tt.requestor), created))

			if d := cmp.Diff(want, created.Spec); d != "" {
				t.Errorf("spec (-want +got):\n%s", d)
			}
		})
	}
}

func TestCreateCopiesUserInfo(t *testing.T) {
	t.Parallel()
	requestor := &user.DefaultInfo{Name: "alice", Groups: []string{"devs"}, Extra: map[string][]string{"scopes": {"view"}}}
	csr := gen.CSR("robot")

	certificatesigningrequest.NewStrategy().PrepareForCreate(requestContext(t.Context(), "", requestor), csr)
	csr.Spec.Groups[0], csr.Spec.Extra["scopes"][0] = "changed", "changed"

	want := &user.DefaultInfo{Name: "alice", Groups: []string{"devs"}, Extra: map[string][]string{"scopes": {"view"}}}
	if d := cmp.Diff(want, requestor); d != "" {
		t.Errorf("the CSR shares memory with the user info (-before +after):\n%s", d)
	}
}

func TestCreate(t *testing.T) {
	t.Parallel()
	withText := slices.Concat([]byte("Comment: text before\n"), gen.RobotRequest(), gen.RobotRequest(), []byte("text after"))

	tests := map[string]struct {
		sent *certificatesv1.CertificateSigningRequest
		want []string
	}{
		"a valid request":              {sent: gen.CSR("robot")},
		"name with special characters": {sent: gen.CSR("CSR_FOR_octo 2026-04-23 16:10:18.32 +0000 UTC m=+120.76")},
		"capitals and a space":         {sent: gen.CSR("UPPER CASE")},
		"non-ASCII name":               {sent: gen.CSR("é")},
		"name with URL delimiters":     {sent: gen.CSR("a?b#c")},
		"254 bytes":                    {sent: gen.CSR(strings.Repeat("n", 254))},
		"5000 bytes":                   {sent: gen.CSR(strings.Repeat("n", 5000))},
		"a slash in the name": {
			sent: gen.CSR("a/b"), want: []string{`metadata.name: Invalid value: "a/b": may not contain '/'`},
		},
		"a percent sign in the name": {
			sent: gen.CSR("a%b"), want: []string{`metadata.name: Invalid value: "a%b": may not contain '%'`},
		},
		"name is a dot": {sent: gen.CSR("."), want: []string{`metadata.name: Invalid value: ".": may not be '.'`}},
		"name is two dots": {
			sent: gen.CSR(".."), want: []string{`metadata.name: Invalid value: "..": may not be '..'`},
		},
		"the name is validated only if the spec is valid": {
			sent: gen.CSR("a/b", gen.WithSigner("")), want: []string{`spec.signerName: Required value`},
		},
		"text around the request": {sent: gen.CSR("robot", gen.WithRequest(withText))},
		"request is not PEM": {
			sent: gen.CSR("robot", gen.WithRequest([]byte("x"))),
			want: []string{`spec.request: Invalid value: "eA==": PEM block type must be CERTIFICATE REQUEST`},
		},
		"an invalid status is cleared before validation": {
			sent: gen.CSR("robot", gen.Approved(), gen.Denied(), gen.WithCertificate([]byte("x"))),
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			created := tt.sent.DeepCopy()
			rest.FillObjectMetaSystemFields(created)

			err := rest.BeforeCreate(newEndpoint(t, ""), requestContext(t.Context(), "", &user.DefaultInfo{Name: "alice"}), created)

			if d := cmp.Diff(tt.want, causes(t, err)); d != "" {
				t.Errorf("errors (-want +got):\n%s", d)
			}
			if d := cmp.Diff(tt.sent.Spec.Request, created.Spec.Request); d != "" {
				t.Errorf("spec.request was modified (-sent +got):\n%s", d)
			}
			empty := certificatesv1.CertificateSigningRequestStatus{Conditions: []certificatesv1.CertificateSigningRequestCondition{}}
			if d := cmp.Diff(empty, created.Status); d != "" {
				t.Errorf("status (-want +got):\n%s", d)
			}
		})
	}
}

func TestCreateWithGeneratedName(t *testing.T) {
	t.Parallel()
	e := newEndpoint(t, "")
	csr := gen.CSR("")
	csr.GenerateName = "Node CSR_"
	csr.Name = e.GenerateName(csr.GenerateName)
	rest.FillObjectMetaSystemFields(csr)

	require.NoError(t, rest.BeforeCreate(e, requestContext(t.Context(), "", nil), csr))
	if suffix, ok := strings.CutPrefix(csr.Name, "Node CSR_"); !ok || len(suffix) != 5 {
		t.Errorf("got name %q, want the generateName prefix followed by five characters", csr.Name)
	}
}

func TestUpdateThroughMainEndpoint(t *testing.T) {
	t.Parallel()
	labelled := func(csr *certificatesv1.CertificateSigningRequest) { csr.Labels = map[string]string{"app": "x"} }

	tests := map[string]struct {
		old, sent, want *certificatesv1.CertificateSigningRequest
	}{
		"a label is stored": {
			old: gen.CSR("robot"), sent: gen.CSR("robot", labelled), want: gen.CSR("robot", labelled),
		},
		"spec changes are ignored": {
			old: gen.CSR("robot"),
			sent: gen.CSR("robot", labelled, gen.WithUsages("any"), gen.WithSigner("example.com/other"), gen.WithRequest([]byte("x")), gen.WithExpirationSeconds(1),
				func(csr *certificatesv1.CertificateSigningRequest) {
					csr.Spec.Username, csr.Spec.Groups = "mallory", []string{"system:masters"}
				}),
			want: gen.CSR("robot", labelled),
		},
		"an approval and a certificate are dropped": {
			old:  gen.CSR("robot"),
			sent: gen.CSR("robot", gen.Approved(), gen.WithCertificate(gen.RobotCertificate())),
			want: gen.CSR("robot"),
		},
		"an omitted status is preserved": {
			old:  gen.CSR("robot", gen.Approved(), gen.WithCertificate(gen.RobotCertificate())),
			sent: gen.CSR("robot", labelled),
			want: gen.CSR("robot", labelled, gen.Approved(), gen.WithCertificate(gen.RobotCertificate())),
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			oldCSR, updated := stored(tt.old), stored(tt.sent)

			require.NoError(t, rest.BeforeUpdate(newEndpoint(t, ""), requestContext(t.Context(), "", nil), updated, oldCSR))

			if d := cmp.Diff(stored(tt.want), updated); d != "" {
				t.Errorf("object (-want +got):\n%s", d)
			}
			if d := cmp.Diff(stored(tt.old), oldCSR); d != "" {
				t.Errorf("the stored object was changed:\n%s", d)
			}
		})
	}
}

func TestEndpointsShareDefaults(t *testing.T) {
	t.Parallel()
	for _, subresource := range []string{"", "status", "approval"} {
		t.Run("subresource "+subresource, func(t *testing.T) {
			t.Parallel()
			e := newEndpoint(t, subresource)
			if e.AllowCreateOnUpdate(t.Context()) {
				t.Error("AllowCreateOnUpdate = true, want false")
			}
			if !e.AllowUnconditionalUpdate(t.Context()) {
				t.Error("AllowUnconditionalUpdate = false, want true")
			}
			csr := gen.CSR("robot")
			if warnings := append(e.WarningsOnCreate(t.Context(), csr), e.WarningsOnUpdate(t.Context(), csr, csr)...); warnings != nil {
				t.Errorf("warnings %q, want none", warnings)
			}
			e.Canonicalize(csr)
			if d := cmp.Diff(gen.CSR("robot"), csr); d != "" {
				t.Errorf("Canonicalize changed the CSR:\n%s", d)
			}
		})
	}
}

// stored returns a copy of csr with a UID, resourceVersion and creationTimestamp.
func stored(csr *certificatesv1.CertificateSigningRequest) *certificatesv1.CertificateSigningRequest {
	csr = csr.DeepCopy()
	csr.UID, csr.ResourceVersion = "1f0a2a3c", "7"
	csr.CreationTimestamp = metav1.NewTime(now().AddDate(0, 0, -1))
	return csr
}
