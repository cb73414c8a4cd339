// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package grantstate

import (
	"bytes"
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/endpoints/request"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	bootstrapapi "k8s.io/cluster-bootstrap/token/api"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// OfBootstrapToken returns the facts about the token in a Secret.
func OfBootstrapToken(secret *corev1.Secret) Grant {
	g := Grant{Kind: BootstrapToken, Name: strings.TrimPrefix(secret.Name, bootstrapapi.BootstrapTokenSecretPrefix), Object: secret}
	if a := approvalOf(secret); a != nil {
		g.Creator = &pkiv1alpha1.Requester{Username: a.Users[0]}
	}
	if secret.DeletionTimestamp != nil {
		g.Revocation = "is deleted"
	}
	g.Expiry, _ = time.Parse(time.RFC3339, string(secret.Data[bootstrapapi.BootstrapTokenExpirationKey])) // upstream rejects an invalid one
	return g
}

// BootstrapTokens applies the state of grants to the tokens that upstream's authenticator accepts.
type BootstrapTokens struct {
	*Server
	// Secrets are those in kube-system.
	Secrets corev1client.SecretInterface
}

// Check fails unless a token is active.
func (b BootstrapTokens) Check(ctx context.Context, secret *corev1.Secret) error {
	view, err := b.Current(ctx)
	if err != nil {
		return err
	}
	if status := view.StateOf(OfBootstrapToken(secret)); status.State != pkiv1alpha1.GrantActive {
		return errors.New(status.Message)
	}
	return nil
}

// List is a Lister.
func (b BootstrapTokens) List(ctx context.Context) (grants []Grant, _ error) {
	list, err := b.Secrets.List(ctx, metav1.ListOptions{FieldSelector: "type=" + string(bootstrapapi.SecretTypeBootstrapToken)})
	if err != nil {
		return nil, err
	}
	for i := range list.Items {
		grants = append(grants, OfBootstrapToken(&list.Items[i]))
	}
	return grants, nil
}

// Filter ends the watches of a token that is no longer active. endWhen is revocation.Enforcer.EndWhen.
func (b BootstrapTokens) Filter(next http.Handler, endWhen func(context.Context, func() bool) (context.Context, func())) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if ended := b.watchCondition(r.Context()); ended != nil {
			ctx, stop := endWhen(r.Context(), ended)
			defer stop()
			r = r.WithContext(ctx)
		}
		next.ServeHTTP(w, r)
	})
}

// watchCondition returns nil unless the request is the watch of a bootstrap token.
func (b BootstrapTokens) watchCondition(ctx context.Context) (ended func() bool) {
	info, hasInfo := request.RequestInfoFrom(ctx)
	user, hasUser := request.UserFrom(ctx)
	if !hasInfo || !hasUser || info.Verb != "watch" || !strings.HasPrefix(user.GetName(), bootstrapapi.BootstrapUserPrefix) {
		return nil
	}
	name := bootstrapapi.BootstrapTokenSecretPrefix + strings.TrimPrefix(user.GetName(), bootstrapapi.BootstrapUserPrefix)
	read := func() (*corev1.Secret, error) {
		ctx, cancel := context.WithTimeout(ctx, readTimeout)
		defer cancel()
		return b.Secrets.Get(ctx, name, metav1.GetOptions{ResourceVersion: "0"})
	}
	first, firstErr := read()
	if apierrors.IsNotFound(firstErr) { // another authenticator has a user of that name
		return nil
	}
	return func() bool {
		const key = bootstrapapi.BootstrapTokenSecretKey
		current, err := read()
		return firstErr != nil || err != nil || !bytes.Equal(current.Data[key], first.Data[key]) ||
			b.Cached().StateOf(OfBootstrapToken(current)).State != pkiv1alpha1.GrantActive
	}
}
