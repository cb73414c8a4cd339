// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"net/http"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
	genericapiserver "k8s.io/apiserver/pkg/server"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
)

const (
	reviewTimeout = 2 * time.Second
	// clientRetries is how often client-go follows Retry-After.
	clientRetries = 10
)

// deferUnsignedWrites makes clients retry the writes that a terminating replica cannot sign, but its successor can. A rollout
// that enables a namespace counts as complete while kube-apiserver still uses its connection to the last old replica.
func (p *Projector) deferUnsignedWrites(next http.Handler, config *genericapiserver.Config) http.Handler {
	shutdown := config.ShutdownInitiatedNotify()
	seconds := retryAfter(config.ShutdownDelayDuration)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		select {
		case <-shutdown:
			namespace, found := p.writtenNamespace(r)
			if found && !p.namespaces.has(namespace) && !requestctx.HasServerUser(r.Context()) && p.hasRoleBinding(r.Context(), namespace) {
				retry := apierrors.NewTooManyRequests("this replica is shutting down, and does not project DaemonSets in this namespace; try again", seconds)
				responsewriters.ErrorNegotiated(retry, config.Serializer, p.sources.resource.GroupVersion(), w, r)
				return
			}
		default:
		}
		next.ServeHTTP(w, r)
	})
}

// retryAfter returns the seconds between retries with which a client outlasts the delay.
func retryAfter(delay time.Duration) int { return int(delay.Seconds())/clientRetries + 1 }

// hasRoleBinding reports whether Pinnace may create copies in a namespace in particular, which shows that it is being
// enabled. Other rollouts thus delay no request.
func (p *Projector) hasRoleBinding(ctx context.Context, namespace string) bool {
	ctx, cancel := context.WithTimeout(ctx, reviewTimeout)
	defer cancel()
	mayCreate := func(namespace string) bool {
		review, err := p.requestHost.AuthorizationV1().SelfSubjectAccessReviews().Create(ctx, &authorizationv1.SelfSubjectAccessReview{
			Spec: authorizationv1.SelfSubjectAccessReviewSpec{ResourceAttributes: &authorizationv1.ResourceAttributes{
				Verb: "create", Group: appsv1.GroupName, Resource: daemonSets, Namespace: namespace,
			}},
		}, metav1.CreateOptions{})
		return err == nil && review.Status.Allowed
	}
	return mayCreate(namespace) && !mayCreate(metav1.NamespaceAll)
}
