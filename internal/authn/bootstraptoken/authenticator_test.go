// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package bootstraptoken

import (
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/typed/core/v1/fake"
	clienttesting "k8s.io/client-go/testing"
)

func TestAuthenticatorConfirmsTheCachedSecret(t *testing.T) {
	t.Parallel()
	const token = "abcdef.0123456789abcdef"
	secret := &corev1.Secret{Type: corev1.SecretTypeBootstrapToken, Data: map[string][]byte{
		"token-id": []byte("abcdef"), "token-secret": []byte("0123456789abcdef"), "usage-bootstrap-authentication": []byte("true"),
	}}
	for name, test := range map[string]struct {
		token   string
		etcdErr error
		// wantReads holds the resource version of each read.
		wantReads []string
		want      bool
	}{
		"valid":               {token, nil, []string{"0", ""}, true},
		"deleted, but cached": {token, apierrors.NewNotFound(corev1.Resource("secrets"), ""), []string{"0", ""}, false},
		"etcd is unreachable": {token, errors.New("unreachable"), []string{"0", ""}, false},
		"wrong secret":        {"abcdef.0000000000000000", nil, []string{"0"}, false},
		"another kind":        {"sesame", nil, nil, false},
	} {
		t.Run(name, func(t *testing.T) {
			var reads []string
			client := &fake.FakeCoreV1{Fake: &clienttesting.Fake{}}
			client.AddReactor("get", "secrets", func(action clienttesting.Action) (bool, runtime.Object, error) {
				version := action.(clienttesting.GetActionImpl).GetOptions.ResourceVersion
				reads = append(reads, version)
				if version == "0" {
					return true, secret, nil
				}
				return true, secret, test.etcdErr
			})
			if _, got, _ := NewAuthenticator(client, nil).AuthenticateToken(t.Context(), test.token); got != test.want {
				t.Errorf("authenticated is %t, want %t", got, test.want)
			}
			if diff := cmp.Diff(test.wantReads, reads); diff != "" {
				t.Errorf("reads (-want +got):\n%s", diff)
			}
		})
	}
}
