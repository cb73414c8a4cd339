// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package delegatedauth

import (
	"cmp"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/authorization/authorizerfactory"
	"k8s.io/apiserver/pkg/authorization/path"
	"k8s.io/apiserver/pkg/authorization/union"
	authorizationclient "k8s.io/client-go/kubernetes/typed/authorization/v1"
	"k8s.io/client-go/rest"
)

// newAuthorizer authorizes with SubjectAccessReviews. It matches DelegatingAuthorizationOptions.ApplyTo, without the
// client-side limit of 200 QPS, which would throttle GETs of many distinct objects. Concurrency is already bounded by
// the number of requests in flight and by kube-apiserver's own limits.
func (c Config) newAuthorizer() (authorizer.Authorizer, error) {
	o := c.Authorization
	paths, err := path.NewAuthorizer(o.AlwaysAllowPaths)
	if err != nil {
		return nil, err
	}
	client, err := c.reviewClient()
	if err != nil {
		return nil, err
	}
	reviews, err := authorizerfactory.DelegatingAuthorizerConfig{
		SubjectAccessReviewClient: client,
		AllowCacheTTL:             o.AllowCacheTTL,
		DenyCacheTTL:              o.DenyCacheTTL,
		WebhookRetryBackoff:       o.WebhookRetryBackoff,
	}.New()
	if err != nil {
		return nil, err
	}
	return union.New(
		union.NamedAuthorizer{AuthorizerName: "kubernetes.io/always-allow-groups", Authorizer: authorizerfactory.NewPrivilegedGroups(o.AlwaysAllowGroups...)},
		union.NamedAuthorizer{AuthorizerName: "kubernetes.io/always-allow-paths", Authorizer: paths},
		union.NamedAuthorizer{AuthorizerName: "kubernetes.io/webhook", Authorizer: reviews},
	)
}

func (c Config) reviewClient() (*authorizationclient.AuthorizationV1Client, error) {
	unlimited := rest.CopyConfig(c.ClientConfig)
	unlimited.QPS, unlimited.Timeout = -1, c.Authorization.ClientTimeout
	// Unlike the generated clients, the authorizer does not prefer protobuf by itself.
	unlimited.ContentType = cmp.Or(unlimited.ContentType, runtime.ContentTypeProtobuf)
	return authorizationclient.NewForConfig(unlimited)
}
