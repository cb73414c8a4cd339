// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package acmecredential

import (
	"context"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/internal/pki/acmecred"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

type credential = pkiv1alpha1.ACMECredential

func valid() *credential {
	return &credential{Name: "web", Spec: pkiv1alpha1.ACMECredentialSpec{
		SignerName: "pinnace.dev/serving", Names: []string{"*.example.test"}, ExpirationTime: metav1.Unix(1, 0),
		CreatorKey: make([]byte, acmecred.KeySize),
	}}
}

func fields(errs field.ErrorList) (names []string) {
	for _, err := range errs {
		names = append(names, err.Field)
	}
	return names
}

func TestValidate(t *testing.T) {
	for _, test := range []struct {
		name           string
		change         func(*credential)
		create, update []string
	}{
		{"label", func(c *credential) { c.Labels = map[string]string{"a": "b"} }, nil, nil},
		{"finalizer", func(c *credential) { c.Finalizers = []string{"a.test/b"} }, []string{"metadata.finalizers"}, []string{"metadata.finalizers"}},
		{"wider names", func(c *credential) { c.Spec.Names = []string{".example.test"} }, nil, nil},
		{"no names", func(c *credential) { c.Spec.Names = nil }, []string{"spec.names"}, []string{"spec.names"}},
		{"many names", func(c *credential) { c.Spec.Names = slices.Repeat(c.Spec.Names, maxNames+1) }, []string{"spec.names"}, []string{"spec.names"}},
		{"inner wildcard", func(c *credential) { c.Spec.Names = []string{"a.*.test"} }, []string{"spec.names[0]"}, []string{"spec.names[0]"}},
		{"short key", func(c *credential) { c.Spec.CreatorKey = []byte{1} }, []string{"spec.creatorKey"}, []string{"spec"}},
		{"no expiration", func(c *credential) { c.Spec.ExpirationTime = metav1.Time{} }, []string{"spec.expirationTime"}, []string{"spec"}},
		{"short lifetime", func(c *credential) { c.Spec.ExpirationSeconds = new(int32(599)) }, []string{"spec.expirationSeconds"}, []string{"spec"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			changed := valid()
			test.change(changed)
			if diff := cmp.Diff(test.create, fields(NewStrategy().Validate(t.Context(), changed))); diff != "" {
				t.Errorf("invalid fields of a creation (-want +got):\n%s", diff)
			}
			if diff := cmp.Diff(test.update, fields(NewStrategy().ValidateUpdate(t.Context(), changed, valid()))); diff != "" {
				t.Errorf("invalid fields of an update (-want +got):\n%s", diff)
			}
		})
	}
}

func TestCreatorIsTheRequester(t *testing.T) {
	created := valid()
	created.Status = pkiv1alpha1.ACMECredentialStatus{Creator: pkiv1alpha1.Requester{Username: "admin"}, Account: "chosen"}
	ann := &user.DefaultInfo{Name: "ann", Groups: []string{"web"}, Extra: map[string][]string{"k": {"v"}}}
	NewStrategy().PrepareForCreate(request.WithUser(t.Context(), ann), created)
	want := pkiv1alpha1.Requester{Username: "ann", Groups: []string{"web"}, Extra: map[string]certificatesv1.ExtraValue{"k": {"v"}}}
	if diff := cmp.Diff(pkiv1alpha1.ACMECredentialStatus{Creator: want}, created.Status); diff != "" {
		t.Errorf("status (-want +got):\n%s", diff)
	}
}

func TestOnlyTheServerMarksUseAndOnlyOnce(t *testing.T) {
	update := func(ctx context.Context, before, after string) string {
		old, updated := valid(), valid()
		old.Status.Account, updated.Status.Account = before, after
		NewStrategy().PrepareForUpdate(ctx, updated, old)
		return updated.Status.Account
	}
	server := requestctx.WithServerUser(t.Context())
	got := []string{update(t.Context(), "", "a"), update(server, "", "a"), update(server, "a", "b"), update(server, "a", "")}
	if diff := cmp.Diff([]string{"", "a", "a", "a"}, got); diff != "" {
		t.Errorf("accounts (-want +got):\n%s", diff)
	}
}
