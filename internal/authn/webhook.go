// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authn

import (
	"fmt"
	"time"

	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/authentication/token/cache"
	"k8s.io/apiserver/plugin/pkg/authenticator/token/webhook"
	"k8s.io/client-go/rest"
)

// webhookTimeout limits one call of a token webhook, as in kube-apiserver.
const webhookTimeout = 30 * time.Second

// Webhook is a service that answers TokenReviews.
type Webhook struct {
	Client *rest.Config
	// Version is the API version of the reviews, v1 or v1beta1.
	Version string
	// CacheTTL is how long an answer is cached. Failed calls are not cached.
	CacheTTL time.Duration
}

func newWebhook(config Config) (authenticator.Token, error) {
	client := rest.CopyConfig(config.Webhook.Client)
	client.Timeout, client.QPS = webhookTimeout, -1
	tokens, err := webhook.New(client, config.Webhook.Version, config.Audiences, *webhook.DefaultRetryBackoff())
	if err != nil {
		return nil, fmt.Errorf("token webhook: %w", err)
	}
	return cache.New(tokens, false, config.Webhook.CacheTTL, config.Webhook.CacheTTL), nil
}
