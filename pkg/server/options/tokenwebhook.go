// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package options

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/pflag"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/authn"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/files/userfile/kubeconfig"
)

// TokenWebhook configures a service that reviews bearer tokens. Each field is the kube-apiserver flag
// --authentication-token-webhook-* of that name.
type TokenWebhook struct {
	ConfigFile, Version string
	CacheTTL            time.Duration
}

func newTokenWebhook() TokenWebhook {
	return TokenWebhook{Version: "v1beta1", CacheTTL: 2 * time.Minute}
}

func (w *TokenWebhook) addFlags(flags *pflag.FlagSet) {
	flags.StringVar(&w.ConfigFile, "authentication-token-webhook-config-file", w.ConfigFile,
		"Kubeconfig of a webhook that answers TokenReviews. It receives each bearer token that no other method accepts.")
	flags.StringVar(&w.Version, "authentication-token-webhook-version", w.Version, "API version of the webhook's TokenReviews: v1 or v1beta1.")
	flags.DurationVar(&w.CacheTTL, "authentication-token-webhook-cache-ttl", w.CacheTTL, "How long the webhook's answers are cached. 0 disables the cache.")
}

func (w *TokenWebhook) validate() (errs []error) {
	if w.ConfigFile == "" {
		return nil
	}
	if _, _, err := readKubeconfig(w.ConfigFile); err != nil {
		errs = append(errs, fmt.Errorf("--authentication-token-webhook-config-file: %w", err))
	}
	if w.Version != "v1" && w.Version != "v1beta1" {
		errs = append(errs, fmt.Errorf("--authentication-token-webhook-version %q must be v1 or v1beta1", w.Version))
	}
	if w.CacheTTL < 0 {
		errs = append(errs, fmt.Errorf("--authentication-token-webhook-cache-ttl %s must not be negative; 0 disables the cache", w.CacheTTL))
	}
	return errs
}

// Load reads ConfigFile. It returns nil if there is none.
func (w *TokenWebhook) Load(ctx context.Context) (*authn.Webhook, error) {
	if w.ConfigFile == "" {
		return nil, nil
	}
	client, warnings, err := readKubeconfig(w.ConfigFile)
	if err != nil {
		return nil, fmt.Errorf("--authentication-token-webhook-config-file: %w", err)
	}
	warnings.Log(ctx, w.ConfigFile)
	return &authn.Webhook{Client: client, Version: w.Version, CacheTTL: w.CacheTTL}, nil
}

func readKubeconfig(path string) (*rest.Config, userfile.Warnings, error) {
	file, err := kubeconfig.Load(path)
	if err != nil {
		return nil, nil, err
	}
	config, err := file.RESTConfig()
	if clientcmd.IsEmptyConfig(err) {
		err = errors.New("no server is selected: set current-context to a context with a cluster")
	}
	return config, file.Warnings, err
}
