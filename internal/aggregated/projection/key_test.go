// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"bytes"
	"context"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
)

// racedSecrets behaves as if another replica created the immutable Secret just before the apply.
type racedSecrets struct {
	corev1client.SecretInterface
	key     []byte
	created bool
}

func (s *racedSecrets) Secrets(string) corev1client.SecretInterface { return s }

func (s *racedSecrets) Get(_ context.Context, name string, _ metav1.GetOptions) (*corev1.Secret, error) {
	if !s.created {
		return nil, apierrors.NewNotFound(corev1.Resource("secrets"), name)
	}
	return &corev1.Secret{Data: map[string][]byte{keyField: s.key}}, nil
}

func (s *racedSecrets) Apply(context.Context, *applycorev1.SecretApplyConfiguration, metav1.ApplyOptions) (*corev1.Secret, error) {
	s.created = true
	return nil, apierrors.NewInvalid(schema.GroupKind{Kind: "Secret"}, Name, nil)
}

func TestLoadKey(t *testing.T) {
	if key, err := loadKey(t.Context(), &racedSecrets{key: testKey.secret}, "ns"); err != nil || !bytes.Equal(key.secret, testKey.secret) {
		t.Errorf("when another replica creates the Secret first: got %q, %v; want the other replica's key", key.secret, err)
	}
	if _, err := loadKey(t.Context(), &racedSecrets{created: true}, "ns"); err == nil || !strings.Contains(err.Error(), "has 0 bytes") {
		t.Errorf("with an empty Secret: got %v, want an error about the key size", err)
	}
}
