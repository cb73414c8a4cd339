// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package hostquota enforces the host cluster's ResourceQuotas on the number of objects in an aggregated server, with the plugin of
// k8s.io/apiserver. kube-apiserver runs no admission for the requests that it forwards.
package hostquota

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/metrics"
	"k8s.io/apiserver/pkg/admission/plugin/resourcequota"
	"k8s.io/apiserver/pkg/admission/plugin/resourcequota/apis/resourcequota/validation"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/quota/v1/generic"
	"k8s.io/client-go/kubernetes"
)

// PluginName is the plugin's name in flags.
const PluginName = resourcequota.PluginName

// workers is kube-apiserver's number.
const workers = 5

const remedy = "Grant its service account list and watch on resourcequotas, and update on resourcequotas/status, " +
	"or start it with --disable-admission-plugins=" + PluginName

// Register adds the plugin to a registry, so that flags select and configure it. It runs only as the step of an Initializer.
func Register(plugins *admission.Plugins) {
	plugins.Register(PluginName, func(file io.Reader) (admission.Interface, error) {
		config, err := resourcequota.LoadConfiguration(file)
		if err != nil {
			return nil, err
		}
		if errs := validation.ValidateConfiguration(config); len(errs) > 0 {
			return nil, errs.ToAggregate()
		}
		plugin, err := resourcequota.NewResourceQuota(config, workers)
		return placeholder{Handler: admission.NewHandler(), plugin: plugin}, err
	})
}

// placeholder handles no request. It hides the plugin from the server's informer factory, for which readiness waits.
type placeholder struct {
	*admission.Handler
	plugin *resourcequota.QuotaAdmission
}

// Config configures an Initializer.
type Config struct {
	// Host should have no rate limit, because requests wait for it.
	Host kubernetes.Interface
	// IsExempt reports whether a user's requests are neither checked nor charged.
	IsExempt func(user.Info) bool
	// Stop is closed when no more requests are admitted.
	Stop <-chan struct{}
}

// Initializer takes the plugin out of the named plugins. A charge stays if a later step refuses the request, so it must run last.
type Initializer struct {
	config Config
	step   admission.Interface
}

// NewInitializer returns an Initializer, which must be among the initializers of the server's plugins.
func NewInitializer(c Config) *Initializer { return &Initializer{config: c} }

// Initialize implements admission.PluginInitializer.
func (i *Initializer) Initialize(plugin admission.Interface) {
	if enabled, ok := plugin.(placeholder); ok {
		i.step = metrics.WithControllerMetrics(&step{config: i.config, plugin: enabled.plugin}, PluginName)
	}
}

// Step returns the admission step, or nil if the plugin is not enabled.
func (i *Initializer) Step() admission.Interface { return i.step }

type step struct {
	config Config
	plugin *resourcequota.QuotaAdmission
	// The first creation in a namespace starts the cache, so a server without namespaced kinds needs no permission.
	started sync.Once
	quotas  *quotaCache
}

var _ admission.ValidationInterface = &step{}

// Handles implements admission.Interface. Only a creation raises the number of objects.
func (*step) Handles(operation admission.Operation) bool { return operation == admission.Create }

// Validate implements admission.ValidationInterface.
func (s *step) Validate(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	if a.GetNamespace() == "" || a.GetSubresource() != "" || s.config.IsExempt(a.GetUserInfo()) {
		return nil
	}
	s.started.Do(s.start)
	err := s.quotas.staleError()
	if err == nil {
		err = s.plugin.Validate(ctx, a, o)
	}
	if isMissingPermission(err) {
		return admission.NewForbidden(a, fmt.Errorf("the server of this resource cannot enforce ResourceQuotas: %s. %s", err.Error(), remedy))
	}
	return err
}

// start does not wait for the cache. Until that is filled, the plugin lists the quotas of a request's namespace.
func (s *step) start() {
	s.quotas = newQuotaCache(s.config.Host)
	s.plugin.SetDrainedNotification(s.config.Stop)
	s.plugin.SetExternalKubeClientSet(s.config.Host)
	s.plugin.SetExternalKubeInformerFactory(s.quotas.factory)
	// The plugin counts the objects of any resource that has no evaluator.
	s.plugin.SetQuotaConfiguration(generic.NewConfiguration(nil, nil))
	s.quotas.factory.Start(s.config.Stop)
}

// isMissingPermission tells the host's refusal of the plugin's own request from an exceeded quota, which is about another resource.
func isMissingPermission(err error) bool {
	refusal, found := errors.AsType[*apierrors.StatusError](err)
	if !found || !apierrors.IsForbidden(refusal) {
		return false
	}
	details := refusal.ErrStatus.Details
	return details != nil && details.Group == "" && details.Kind == "resourcequotas"
}
