// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/registry/rest"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/server/healthz"
	"k8s.io/utils/clock"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/apiserver/serving"
	"github.com/pinnace-io/pinnace/internal/controllers"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
)

// Feature is an optional part of a server, such as the private CA. NewConfig calls these functions from top to bottom, each for
// all features before the next. Each gets what exists by then, and may be nil.
type Feature struct {
	// Configure changes the settings before the server opens anything, such as by adding an API group.
	Configure func(*Settings) error
	// PrepareDataDir can change the locked data directory, and CheckDataDir can then refuse it. They run if the server has one.
	PrepareDataDir, CheckDataDir func(context.Context, Settings) error
	// AfterEtcd runs once etcd responds and before the server reads from it, if the server stores anything.
	AfterEtcd func(context.Context, Database) error
	// AroundOwnCA must call open, which loads or generates the keys of a standalone server's own CA.
	AroundOwnCA func(_ context.Context, _ Database, open func() (keyring.Ring, error)) error
	// New builds the feature.
	New func(context.Context, *Core) (Parts, error)
}

// Parts is what a feature adds to the server. Every field is optional. The server uses no part until all features are built.
// Steps run in the order of the features. Filters, decorators and other wrappers each wrap the ones before them.
type Parts struct {
	// The HTTP filters; see handlerchain.go. BeforeAuthentication must never reject a request, because that would not be audited.
	BeforeAuthentication, AfterAuthorization, BeforeHandler []Filter

	WrapAuthenticator func(authenticator.Request) authenticator.Request
	WrapAuthorizer    func(authorizer.Authorizer) authorizer.Authorizer
	// ChangeRoles changes the roles and bindings that a standalone server starts with.
	ChangeRoles func(*controllers.BootstrapRoles)

	// The admission steps; see admission.go. No flag can disable them, because they are not among the named plugins.
	ConfigurePlugins func(*PluginConfig)
	BeforePlugins    admission.Interface
	AfterPlugins     func(Plugins) (admission.Interface, error)

	// The storage decorators; see decorators.go. ForGroup has the outermost ones, by the native name of an API group.
	NearEtcd, NearRegistry Decorator
	ForGroup               map[string]Decorator
	// ExtendEndpoints adds to the endpoints of an API group, or wraps them. The name of the group is the native one.
	ExtendEndpoints func(group string, endpoints map[string]rest.Storage, _ *genericapiserver.Config) error

	// BeforeServing runs once all storage exists. An error stops the startup.
	BeforeServing  func(context.Context) error
	PostStartHooks []PostStartHook
	ReadyChecks    []healthz.HealthChecker
	// Listeners are served beside the API. The server closes them.
	Listeners []serving.Listener
	// Tasks run on every replica until shutdown begins. ServingTasks run until the last request has ended.
	Tasks, ServingTasks []Task
	// Controllers run on one replica at a time.
	Controllers []Controller

	// The remaining parts are single: at most one feature of a server can have each.

	// Signers approves and signs CSRs.
	Signers *Signers
	// BootstrapTokens limits the bootstrap tokens that a standalone server accepts.
	BootstrapTokens *BootstrapTokens
	// CustomResources and ForeignKinds are kinds without a generated registry; see otherkinds.go.
	CustomResources *CustomResources
	ForeignKinds    *ForeignKinds
}

// Filter wraps an HTTP handler.
type Filter func(next http.Handler, config *genericapiserver.Config) http.Handler

// Decorator wraps the storage of resources.
type Decorator func(generic.StorageDecorator) generic.StorageDecorator

// Task runs in the background. It must return when its context is done.
type Task func(context.Context)

// PostStartHook runs once the server accepts requests. The server is not ready until it has returned.
type PostStartHook struct {
	Name string
	Run  genericapiserver.PostStartHookFunc
}

// Controller has a Lease of its own. With a shared Lease, a replica that lacks the controller could become the leader during a
// rollout, and the controller would not run anywhere.
type Controller struct {
	Name string
	// Lead is called for each term of leadership.
	Lead Task
}

// Signers are the controllers that act on CSRs.
type Signers struct {
	controllers.Elected
	// KeyChecks make the leader of a standalone server step down while they fail.
	KeyChecks []healthz.HealthChecker
}

// BootstrapTokens decides when the Secret of a bootstrap token is accepted, and when it is deleted.
type BootstrapTokens struct {
	Check func(context.Context, *corev1.Secret) error
	Clock clock.PassiveClock
}

// runPhase calls one function of each feature that has it.
func runPhase[Input any](ctx context.Context, all []Feature, input Input, phase func(Feature) func(context.Context, Input) error) error {
	for _, feature := range all {
		if run := phase(feature); run != nil {
			if err := run(ctx, input); err != nil {
				return err
			}
		}
	}
	return nil
}

// features holds the parts of all features of a server.
type features []Parts

// filter applies one field of each feature.
func (all features) filter(field func(Parts) []Filter, handler http.Handler, config *genericapiserver.Config) http.Handler {
	for _, parts := range all {
		for _, wrap := range field(parts) {
			handler = wrap(handler, config)
		}
	}
	return handler
}

// decorate applies one field of each feature.
func (all features) decorate(field func(Parts) Decorator, d generic.StorageDecorator) generic.StorageDecorator {
	for _, parts := range all {
		if wrap := field(parts); wrap != nil {
			d = wrap(d)
		}
	}
	return d
}

// singles holds the single parts. Those that no feature has are nil.
type singles struct {
	signers         *Signers
	bootstrapTokens *BootstrapTokens
	customResources *CustomResources
	foreignKinds    *ForeignKinds
}

func (s *singles) add(parts Parts) error {
	return errors.Join(
		setOnce(&s.signers, parts.Signers), setOnce(&s.bootstrapTokens, parts.BootstrapTokens),
		setOnce(&s.customResources, parts.CustomResources), setOnce(&s.foreignKinds, parts.ForeignKinds),
	)
}

func setOnce[Part any](single **Part, part *Part) error {
	if *single != nil && part != nil {
		return fmt.Errorf("two features have the part %T", part)
	}
	*single = cmp.Or(*single, part)
	return nil
}

// foreign returns the zero value, which changes nothing, unless the server is a test server with kube-apiserver's kinds.
func (s *singles) foreign() ForeignKinds { return ptr.Deref(s.foreignKinds, ForeignKinds{}) }

func (s *singles) tokens() BootstrapTokens { return ptr.Deref(s.bootstrapTokens, BootstrapTokens{}) }
