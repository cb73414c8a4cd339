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
	"k8s.io/apiserver/pkg/endpoints/request"
	genericapiserver "k8s.io/apiserver/pkg/server"
	authorizationclient "k8s.io/client-go/kubernetes/typed/authorization/v1"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/kube/serveruser"
)

const (
	reviewTimeout = 2 * time.Second
	// clientRetries is how often client-go follows Retry-After.
	clientRetries = 10
)

// newShutdownFilter makes clients retry the writes that a terminating replica cannot sign, but its successor can. A rollout
// that enables a namespace counts as complete while kube-apiserver still uses its connection to the last old replica.
func (c Config) newShutdownFilter() (func(http.Handler, *genericapiserver.Config) http.Handler, error) {
	host := rest.AddUserAgent(rest.CopyConfig(c.Host), Name)
	host.QPS = -1 // the requests in flight bound the rate
	client, err := authorizationclient.NewForConfig(host)
	if err != nil {
		return nil, err
	}
	return func(next http.Handler, config *genericapiserver.Config) http.Handler {
		shutdown := config.ShutdownInitiatedNotify()
		seconds := retryAfter(config.ShutdownDelayDuration)
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			select {
			case <-shutdown:
				if c.isUnsignedWrite(r) && hasRoleBinding(r.Context(), client) {
					retry := apierrors.NewTooManyRequests("this replica is shutting down, and does not project DaemonSets in this namespace; try again", seconds)
					responsewriters.ErrorNegotiated(retry, config.Serializer, c.GroupVersion, w, r)
					return
				}
			default:
			}
			next.ServeHTTP(w, r)
		})
	}, nil
}

// retryAfter returns the seconds between retries with which a client outlasts the delay.
func retryAfter(delay time.Duration) int { return int(delay.Seconds())/clientRetries + 1 }

func (c Config) isUnsignedWrite(r *http.Request) bool {
	info, found := request.RequestInfoFrom(r.Context())
	return found && r.Method != http.MethodGet && info.APIGroup == c.GroupVersion.Group && info.Resource == daemonSets &&
		!namespaceList(c.Namespaces).has(info.Namespace) && !serveruser.In(r.Context())
}

// hasRoleBinding reports whether Pinnace may create copies in the request's namespace in particular, which shows that it is being
// enabled. Other rollouts thus delay no request.
func hasRoleBinding(ctx context.Context, client authorizationclient.SelfSubjectAccessReviewsGetter) bool {
	ctx, cancel := context.WithTimeout(ctx, reviewTimeout)
	defer cancel()
	mayCreate := func(namespace string) bool {
		review, err := client.SelfSubjectAccessReviews().Create(ctx, &authorizationv1.SelfSubjectAccessReview{
			Spec: authorizationv1.SelfSubjectAccessReviewSpec{ResourceAttributes: &authorizationv1.ResourceAttributes{
				Verb: "create", Group: appsv1.GroupName, Resource: daemonSets, Namespace: namespace,
			}},
		}, metav1.CreateOptions{})
		return err == nil && review.Status.Allowed
	}
	info, found := request.RequestInfoFrom(ctx)
	return found && mayCreate(info.Namespace) && !mayCreate(metav1.NamespaceAll)
}
