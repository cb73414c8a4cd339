// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package grants

import (
	"context"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metainternalversion "k8s.io/apimachinery/pkg/apis/meta/internalversion"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/registry/rest"

	tokenstorage "github.com/pinnace-io/pinnace/internal/pki/registry/pki/enrollmenttoken/storage"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

type fakeTokens struct {
	list    pkiv1alpha1.EnrollmentTokenList
	deleted []string
}

func (f *fakeTokens) List(context.Context, *metainternalversion.ListOptions) (runtime.Object, error) {
	return &f.list, nil
}

func (f *fakeTokens) Delete(_ context.Context, name string, _ rest.ValidateObjectFunc, _ *metav1.DeleteOptions) (runtime.Object, bool, error) {
	f.deleted = append(f.deleted, name)
	return nil, true, nil
}

func TestDeleteExpired(t *testing.T) {
	now, tokens := time.Now(), &fakeTokens{}
	for name, remaining := range map[string]time.Duration{"valid": time.Minute, "recent": -time.Minute, "old": -2 * time.Hour} {
		tokens.list.Items = append(tokens.list.Items, pkiv1alpha1.EnrollmentToken{
			Name: name, Spec: pkiv1alpha1.EnrollmentTokenSpec{ExpirationTime: metav1.NewTime(now.Add(remaining))},
		})
	}
	require.NoError(t, deleteExpired(t.Context(), tokens, now))
	if diff := cmp.Diff([]string{"old"}, tokens.deleted); diff != "" {
		t.Errorf("deleted tokens (-want +got):\n%s", diff)
	}
}

func TestRefuseTokens(t *testing.T) {
	validate := RefuseTokens(&tokenstorage.REST{}).(*tokenEndpoint).withCheck(rest.ValidateAllObjectFunc)
	if err := validate(t.Context(), &pkiv1alpha1.EnrollmentToken{}); !apierrors.IsMethodNotSupported(err) {
		t.Errorf("got %v, want 405", err)
	}
}
