// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package acmeaccount

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

func TestUsersCannotTakeOverAnAccount(t *testing.T) {
	old := &pkiv1alpha1.ACMEAccount{
		Name: "a",
		Spec: pkiv1alpha1.ACMEAccountSpec{
			CredentialName: "c", CredentialUID: "1", PublicKey: []byte{1}, ExternalAccountBinding: []byte("{}"), Deactivated: true,
		},
	}
	changed := old.DeepCopy()
	changed.Spec = pkiv1alpha1.ACMEAccountSpec{CredentialName: "d", CredentialUID: "2", PublicKey: []byte{2}}
	never := []string{"spec.credentialName", "spec.credentialUID", "spec.externalAccountBinding", "spec.deactivated"}
	for _, test := range []struct {
		user user.Info
		want []string
	}{
		{requestctx.ServerUser(), never},
		{&user.DefaultInfo{Name: "ann"}, append(never, "spec.publicKey", "spec.publicKey")},
	} {
		ctx := request.WithUser(t.Context(), test.user)
		var got []string
		for _, err := range append(NewStrategy().ValidateUpdate(ctx, changed, old), NewStrategy().Validate(ctx, old)...) {
			got = append(got, err.Field)
		}
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("invalid fields of an update and a creation by %s (-want +got):\n%s", test.user.GetName(), diff)
		}
	}
}
