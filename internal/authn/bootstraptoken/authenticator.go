// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package bootstraptoken adapts kube-apiserver's authenticator for bootstrap tokens, which are Secrets in kube-system.
package bootstraptoken

import (
	"context"
	"errors"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apiserver/pkg/authentication/authenticator"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/kubernetes/plugin/pkg/auth/authenticator/token/bootstrap"
)

const readTimeout = 5 * time.Second

// NewAuthenticator returns an authenticator that reads a token's Secret on each use. Unlike an informer, that holds no Secrets in
// memory, and cannot miss a deletion: a replica that cannot reach etcd accepts no token. check, if set, can reject a token
// that upstream accepts.
func NewAuthenticator(client corev1client.SecretsGetter, check func(context.Context, *corev1.Secret) error) authenticator.Token {
	return authenticator.TokenFunc(func(ctx context.Context, token string) (*authenticator.Response, bool, error) {
		authenticate := func(options metav1.GetOptions) (*authenticator.Response, bool, error) {
			return bootstrap.NewTokenAuthenticator(secretGetter(func(name string) (*corev1.Secret, error) {
				ctx, cancel := context.WithTimeout(ctx, readTimeout)
				defer cancel()
				secret, err := client.Secrets(metav1.NamespaceSystem).Get(ctx, name, options)
				if err == nil && check != nil && options.ResourceVersion == "" {
					err = check(ctx, secret)
				}
				return secret, err
			})).AuthenticateToken(ctx, token)
		}
		// Ask the watch cache first, so that a wrong token causes no load on etcd.
		if _, ok, err := authenticate(metav1.GetOptions{ResourceVersion: "0"}); !ok {
			return nil, false, err
		}
		return authenticate(metav1.GetOptions{})
	})
}

// secretGetter is the part of a SecretNamespaceLister that the authenticator uses.
type secretGetter func(name string) (*corev1.Secret, error)

func (get secretGetter) Get(name string) (*corev1.Secret, error) { return get(name) }

func (secretGetter) List(labels.Selector) ([]*corev1.Secret, error) {
	return nil, errors.ErrUnsupported
}
