// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authn

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apiserver/pkg/apis/apiserver"
	"k8s.io/apiserver/pkg/apis/apiserver/validation"
	"k8s.io/apiserver/pkg/authentication/authenticator"
	authenticationcel "k8s.io/apiserver/pkg/authentication/cel"
	tokenunion "k8s.io/apiserver/pkg/authentication/token/union"
	"k8s.io/apiserver/pkg/server/options/authenticationconfig/metrics"
	"k8s.io/apiserver/plugin/pkg/authenticator/token/oidc"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/files/userfile/configcheck"
)

const (
	// keyFetchTimeout limits how long a reload waits for the issuers' keys. After a timeout, the reload is retried later.
	keyFetchTimeout = time.Minute
	keyPollInterval = 100 * time.Millisecond
	// retireAfter is how long in-flight requests may keep using a replaced configuration. deleteMetricsAfter is the additional
	// delay before the metrics of removed issuers are deleted, because those requests may still record metrics.
	retireAfter        = time.Minute
	deleteMetricsAfter = 30 * time.Second
)

// ReadConfigurationFile reads an AuthenticationConfiguration as kube-apiserver does: it rejects unknown fields, applies defaults and
// compiles the CEL expressions. Validation errors are returned as a k8s.io/apimachinery Aggregate.
func ReadConfigurationFile(path string) (*apiserver.AuthenticationConfiguration, error) {
	content, err := userfile.Read(path)
	if err != nil {
		return nil, err
	}
	return parseConfiguration(logr.Discard(), content)
}

func parseConfiguration(logger klog.Logger, content []byte) (*apiserver.AuthenticationConfiguration, error) {
	content, err := userfile.RequiredYAML(content)
	if err != nil {
		return nil, err
	}
	configuration, err := configcheck.Decode[apiserver.AuthenticationConfiguration](content)
	if err != nil {
		return nil, err
	}
	for i := range configuration.JWT {
		if bundle := &configuration.JWT[i].Issuer.CertificateAuthority; *bundle != "" {
			certificates, warnings, err := userfile.TrustBundle([]byte(*bundle))
			if err != nil {
				return nil, fmt.Errorf("jwt[%d].issuer.certificateAuthority: %w", i, err)
			}
			for _, warning := range warnings {
				logger.Error(nil, "Loaded an issuer's certificateAuthority with a warning", "issuer", configuration.JWT[i].Issuer.URL, "warning", warning)
			}
			*bundle = string(userfile.EncodeCertificates(certificates...))
		}
	}
	return configuration, validation.ValidateAuthenticationConfiguration(authenticationcel.NewDefaultCompiler(), configuration, nil).ToAggregate()
}

// issuers authenticates JWTs with the current configuration, which reload replaces atomically.
type issuers struct {
	current atomic.Pointer[generation]
	watcher *userfile.Watched
	// The anonymous field holds the anonymous access setting of the initial configuration. A reload must not change it.
	anonymous *apiserver.AnonymousAuthConfig
	serverID  string
	build     func(*apiserver.AuthenticationConfiguration) (*generation, error)
}

// generation holds the JWT authenticators of one version of the configuration.
type generation struct {
	authenticator.Token
	urls   []string
	checks []func() error
	cancel context.CancelFunc
}

// newIssuers reads the configuration file. It also returns the file's anonymous setting, or nil if there is none.
func newIssuers(ctx context.Context, config Config) (*issuers, *apiserver.AnonymousAuthConfig, error) {
	content, err := userfile.Read(config.ConfigurationFile)
	if err != nil {
		return nil, nil, err
	}
	configuration, err := parseConfiguration(klog.FromContext(ctx), content)
	if err != nil {
		return nil, nil, err
	}
	i := &issuers{anonymous: configuration.Anonymous, serverID: config.ServerID, build: func(configuration *apiserver.AuthenticationConfiguration) (*generation, error) {
		return newGeneration(ctx, config, configuration)
	}}
	first, err := i.build(configuration)
	if err != nil {
		return nil, nil, err
	}
	i.current.Store(first)
	i.watcher = &userfile.Watched{Path: config.ConfigurationFile, Seen: content, Use: i.reload}
	metrics.RegisterMetrics()
	metrics.RecordAuthenticationConfigLastConfigInfo(i.serverID, string(content))
	return i, configuration.Anonymous, nil
}

func newGeneration(ctx context.Context, config Config, configuration *apiserver.AuthenticationConfiguration) (_ *generation, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer func() {
		if err != nil {
			cancel()
		}
	}()
	g := &generation{cancel: cancel}
	var tokens []authenticator.Token
	for _, issuer := range configuration.JWT {
		// Accept any algorithm that matches one of the issuer's keys.
		token, err := OIDC{JWT: issuer, SigningAlgorithms: oidc.AllValidSigningAlgorithms()}.start(ctx, config.ServerID)
		if err != nil {
			return nil, err
		}
		tokens = append(tokens, token)
		g.urls = append(g.urls, issuer.Issuer.URL)
		g.checks = append(g.checks, token.HealthCheck)
	}
	// Stop at the first error. Each authenticator ignores tokens from other issuers, so no other one could accept the token.
	g.Token = authenticator.WrapAudienceAgnosticToken(config.Audiences, tokenunion.NewFailOnError(tokens...))
	return g, nil
}

func (i *issuers) AuthenticateToken(ctx context.Context, token string) (*authenticator.Response, bool, error) {
	return i.current.Load().AuthenticateToken(ctx, token)
}

// reload switches to a new configuration once the keys of all its issuers have been fetched.
func (i *issuers) reload(ctx context.Context, content []byte) (err error) {
	defer func() {
		if err != nil {
			metrics.RecordAuthenticationConfigAutomaticReloadFailure(i.serverID)
		}
	}()
	configuration, err := parseConfiguration(klog.FromContext(ctx), content)
	if err != nil {
		return err
	}
	if !reflect.DeepEqual(configuration.Anonymous, i.anonymous) {
		return errors.New("anonymous: changing this field requires a restart")
	}
	next, err := i.build(configuration)
	if err != nil {
		return err
	}
	if err := next.await(ctx); err != nil {
		next.cancel()
		return fmt.Errorf("%w: an issuer is unreachable: %w", userfile.ErrLater, err)
	}
	i.retire(i.current.Swap(next), next)
	metrics.RecordAuthenticationConfigAutomaticReloadSuccess(i.serverID, string(content))
	return nil
}

func (g *generation) await(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, keyFetchTimeout)
	defer cancel()
	var unhealthy error
	err := wait.PollUntilContextCancel(ctx, keyPollInterval, true, func(context.Context) (bool, error) {
		var errs []error
		for _, check := range g.checks {
			errs = append(errs, check())
		}
		unhealthy = errors.Join(errs...)
		return unhealthy == nil, nil
	})
	if unhealthy != nil {
		return unhealthy
	}
	return err
}

// retire stops a replaced generation after in-flight requests have had time to finish.
func (i *issuers) retire(old, next *generation) {
	time.AfterFunc(retireAfter, func() {
		old.cancel()
		time.AfterFunc(deleteMetricsAfter, func() {
			for _, url := range old.urls {
				if !slices.Contains(next.urls, url) {
					oidc.DeleteJWKSFetchMetrics(url, i.serverID)
				}
			}
		})
	})
}
