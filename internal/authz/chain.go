// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authz

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/apis/apiserver"
	"k8s.io/apiserver/pkg/apis/apiserver/validation"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/authorization/authorizerfactory"
	"k8s.io/apiserver/pkg/authorization/cel"
	authorizationmetrics "k8s.io/apiserver/pkg/authorization/metrics"
	"k8s.io/apiserver/pkg/authorization/union"
	configmetrics "k8s.io/apiserver/pkg/server/options/authorizationconfig/metrics"
	"k8s.io/apiserver/plugin/pkg/authorizer/webhook"
	webhookmetrics "k8s.io/apiserver/plugin/pkg/authorizer/webhook/metrics"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/files/userfile/configcheck"
	"github.com/pinnace-io/pinnace/internal/files/userfile/kubeconfig"
)

// The types of authorizers, apart from webhooks. The last two are only modes of a stand-in for kube-apiserver.
const (
	TypeRBAC        = "RBAC"
	TypeNode        = "Node"
	TypeAlwaysAllow = "AlwaysAllow"
	TypeAlwaysDeny  = "AlwaysDeny"
)

// Decider is an authorizer that can also list a user's permissions.
type Decider = interface {
	authorizer.Authorizer
	authorizer.RuleResolver
}

// Config configures a Chain.
type Config struct {
	// RBAC is the RBAC authorizer.
	RBAC Decider
	// NewNode is set in a server that has pods. New calls it if the configuration has the Node authorizer, which otherwise has no
	// opinion, because it grants access to the objects of a node's pods.
	NewNode func() Decider
	// File is the path of an AuthorizationConfiguration (apiserver.config.k8s.io/v1), which can add webhooks before or after RBAC.
	File string
	// Modes are the types of the authorizers if File is empty. The default is RBAC.
	Modes []string
	// ServerID identifies this server in metrics.
	ServerID string
}

// Chain is an authorizer that always allows members of system:masters. For other users, it calls each configured authorizer in
// order until one allows or denies the request.
type Chain struct {
	config   Config
	compiler cel.Compiler
	seen     []byte
	node     Decider
	current  atomic.Pointer[decider]
}

var _ Decider = &Chain{}

type decider struct {
	authorizer.Authorizer
	authorizer.RuleResolver
}

// New returns a Chain. Call Run to reload the configuration file when it changes.
func New(c Config) (*Chain, error) {
	chain := &Chain{config: c, compiler: cel.NewDefaultCompiler()}
	configuration, err := chain.load()
	if err != nil {
		return nil, err
	}
	if c.NewNode != nil && hasType(configuration, TypeNode) {
		chain.node = c.NewNode()
	}
	return chain, chain.activate(configuration)
}

// load returns the initial configuration.
func (c *Chain) load() (_ *apiserver.AuthorizationConfiguration, err error) {
	if c.config.File != "" {
		if c.seen, err = userfile.Read(c.config.File); err != nil {
			return nil, err
		}
		return parse(c.seen, c.compiler)
	}
	modes := c.config.Modes
	if len(modes) == 0 {
		modes = []string{TypeRBAC}
	}
	var all []apiserver.AuthorizerConfiguration
	for _, mode := range modes {
		all = append(all, apiserver.AuthorizerConfiguration{Type: apiserver.AuthorizerType(mode), Name: strings.ToLower(mode)})
	}
	return &apiserver.AuthorizationConfiguration{Authorizers: all}, nil
}

// CheckFile validates an AuthorizationConfiguration file.
func CheckFile(path string) error {
	content, err := userfile.Read(path)
	if err != nil {
		return err
	}
	_, err = parse(content, cel.NewDefaultCompiler())
	return err
}

func parse(content []byte, compiler cel.Compiler) (*apiserver.AuthorizationConfiguration, error) {
	content, err := userfile.RequiredYAML(content)
	if err != nil {
		return nil, err
	}
	configuration, err := configcheck.Decode[apiserver.AuthorizationConfiguration](content)
	if err != nil {
		return nil, err
	}
	known, repeatable := sets.New(TypeRBAC, TypeNode, string(apiserver.TypeWebhook)), sets.New(string(apiserver.TypeWebhook))
	if errs := validation.ValidateAuthorizationConfiguration(compiler, nil, configuration, known, repeatable); len(errs) > 0 {
		return nil, errs.ToAggregate()
	}
	for i, each := range configuration.Authorizers {
		if each.Type == apiserver.TypeWebhook && each.Webhook.ConnectionInfo.KubeConfigFile == nil {
			return nil, fmt.Errorf("authorizers[%d].webhook.connectionInfo.type: Unsupported value: %q: supported values: %q",
				i, each.Webhook.ConnectionInfo.Type, apiserver.AuthorizationWebhookConnectionInfoTypeKubeConfigFile)
		}
		if name := strings.ToLower(string(each.Type)); each.Type != apiserver.TypeWebhook && each.Name != name {
			return nil, fmt.Errorf("authorizers[%d].name: expected name %s for authorizer %s instead of %q", i, name, each.Type, each.Name)
		}
	}
	if hasType(configuration, TypeRBAC) {
		return configuration, nil
	}
	// Require RBAC, because the bootstrap roles that grant access to health checks and discovery have no effect without it.
	return nil, errors.New("authorizers: Required value: must include an authorizer of type RBAC")
}

func hasType(configuration *apiserver.AuthorizationConfiguration, wanted apiserver.AuthorizerType) bool {
	return slices.ContainsFunc(configuration.Authorizers, func(each apiserver.AuthorizerConfiguration) bool { return each.Type == wanted })
}

// activate builds the authorizers of a configuration and switches to them atomically.
func (c *Chain) activate(configuration *apiserver.AuthorizationConfiguration) error {
	authorizers := []union.NamedAuthorizer{{
		AuthorizerName: "kubernetes.io/system-privileged-group",
		Authorizer:     authorizerfactory.NewPrivilegedGroups(user.SystemPrivilegedGroup),
	}}
	var rules []authorizer.RuleResolver
	for _, each := range configuration.Authorizers {
		var next Decider
		switch each.Type {
		case TypeRBAC:
			next = c.config.RBAC
		case TypeNode:
			if c.node == nil {
				continue
			}
			next = c.node
		case TypeAlwaysAllow:
			next = authorizerfactory.NewAlwaysAllowAuthorizer()
		case TypeAlwaysDeny:
			next = authorizerfactory.NewAlwaysDenyAuthorizer()
		case apiserver.TypeWebhook:
			var err error
			if next, err = c.webhook(each.Name, each.Webhook); err != nil {
				return fmt.Errorf("webhook %s: %w", each.Name, err)
			}
		default:
			return fmt.Errorf("unknown type of authorizer %q", each.Type)
		}
		authorizers = append(authorizers, union.NamedAuthorizer{
			AuthorizerName: each.Name,
			Authorizer:     authorizationmetrics.InstrumentedAuthorizer(string(each.Type), each.Name, next),
		})
		rules = append(rules, next)
	}
	all, err := union.New(authorizers...)
	if err != nil {
		return err
	}
	c.current.Store(&decider{Authorizer: all, RuleResolver: union.NewRuleResolvers(rules...)})
	return nil
}

func (c *Chain) webhook(name string, w *apiserver.WebhookConfiguration) (Decider, error) {
	file, err := kubeconfig.Load(*w.ConnectionInfo.KubeConfigFile)
	if err != nil {
		return nil, err
	}
	for _, warning := range file.Warnings {
		klog.Background().Error(nil, "Loaded a webhook's kubeconfig with a warning", "webhook", name, "warning", warning)
	}
	client, err := file.RESTConfig()
	if err != nil {
		return nil, err
	}
	// As in kube-apiserver, the server's in-flight limits apply instead of a client-side rate limit.
	client.Timeout, client.QPS = w.Timeout.Duration, -1
	onError := authorizer.DecisionDeny
	if w.FailurePolicy == apiserver.FailurePolicyNoOpinion {
		onError = authorizer.DecisionNoOpinion
	}
	allowed, refused := w.AuthorizedTTL.Duration, w.UnauthorizedTTL.Duration
	if !w.CacheAuthorizedRequests {
		allowed = 0
	}
	if !w.CacheUnauthorizedRequests {
		refused = 0
	}
	metrics := struct {
		webhookmetrics.NoopRequestMetrics
		webhookmetrics.WebhookMetrics
		cel.MatcherMetrics
	}{WebhookMetrics: webhookmetrics.NewWebhookMetrics(), MatcherMetrics: cel.NewMatcherMetrics()}
	return webhook.New(client, w.SubjectAccessReviewVersion, allowed, refused, *webhook.DefaultRetryBackoff(), onError, w.MatchConditions, name, metrics, c.compiler)
}

// Run reloads the configuration file when it changes, until ctx is canceled. An invalid file leaves the previous configuration in
// effect.
func (c *Chain) Run(ctx context.Context) {
	if c.config.File == "" {
		return
	}
	configmetrics.RegisterMetrics()
	configmetrics.RecordAuthorizationConfigLastConfigInfo(c.config.ServerID, string(c.seen))
	file := userfile.Watched{Path: c.config.File, Seen: c.seen, Use: func(_ context.Context, content []byte) error {
		configuration, err := parse(content, c.compiler)
		if err == nil {
			err = c.activate(configuration)
		}
		if err != nil {
			configmetrics.RecordAuthorizationConfigAutomaticReloadFailure(c.config.ServerID)
			return err
		}
		configmetrics.RecordAuthorizationConfigAutomaticReloadSuccess(c.config.ServerID, string(content))
		return nil
	}}
	file.Run(ctx)
}

// Authorize implements authorizer.Authorizer.
func (c *Chain) Authorize(ctx context.Context, a authorizer.Attributes) (authorizer.Decision, string, error) {
	return c.current.Load().Authorize(ctx, a)
}

// ConditionsAwareAuthorize implements authorizer.Authorizer.
func (c *Chain) ConditionsAwareAuthorize(ctx context.Context, a authorizer.Attributes) authorizer.ConditionsAwareDecision {
	return c.current.Load().ConditionsAwareAuthorize(ctx, a)
}

// EvaluateConditions implements authorizer.Authorizer.
func (c *Chain) EvaluateConditions(ctx context.Context, decision authorizer.ConditionsAwareDecision, data authorizer.ConditionsData) (authorizer.Decision, string, error) {
	return c.current.Load().EvaluateConditions(ctx, decision, data)
}

// RulesFor implements authorizer.RuleResolver.
func (c *Chain) RulesFor(ctx context.Context, who user.Info, namespace string) ([]authorizer.ResourceRuleInfo, []authorizer.NonResourceRuleInfo, bool, error) {
	return c.current.Load().RulesFor(ctx, who, namespace)
}
