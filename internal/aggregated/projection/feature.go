// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/registry/rest"
	genericapiserver "k8s.io/apiserver/pkg/server"

	"github.com/pinnace-io/pinnace/internal/aggregated/sourcetable"
	"github.com/pinnace-io/pinnace/internal/kube/authoradmission"
	"github.com/pinnace-io/pinnace/internal/server"
	"github.com/pinnace-io/pinnace/pkg/apis/apps"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

// Config holds a server's settings for projection.
type Config struct {
	// Namespaces lists the namespaces in which DaemonSets are projected, and can have AllNamespaces.
	Namespaces []string
	// RecommendedLabels makes copies keep the labels app.kubernetes.io/instance and app.kubernetes.io/managed-by.
	RecommendedLabels bool
	// Exempt names the webhooks and policies for native DaemonSets that do not get the authors' requests.
	Exempt []string
}

// Feature projects the DaemonSets of a server that renames them. Even without namespaces, it reports the state of each source.
func Feature(c Config) server.Feature { return server.Feature{New: c.newParts} }

func (c Config) newParts(ctx context.Context, core *server.Core) (server.Parts, error) {
	served, err := core.ServedAs(appsv1.SchemeGroupVersion)
	if err != nil || served == appsv1.SchemeGroupVersion {
		if len(c.Namespaces) > 0 {
			return server.Parts{}, errors.New("--daemonset-namespaces: this server does not serve renamed DaemonSets")
		}
		return server.Parts{}, nil
	}
	p, err := newProjector(c, core, served)
	if err != nil {
		return server.Parts{}, err
	}
	var plugins authoradmission.Plugins
	parts := server.Parts{
		BeforeHandler: []server.Filter{func(next http.Handler, config *genericapiserver.Config) http.Handler {
			return p.deferUnsignedWrites(p.withHostDecision(next, config), config)
		}},
		ConfigurePlugins: func(config *server.PluginConfig) { config.Initializers = append(config.Initializers, &plugins) },
		BeforePlugins:    permissionCheck{p},
		AfterPlugins: func(named server.Plugins) (admission.Interface, error) {
			author, err := c.newAuthorAdmission(core, named, plugins)
			return newClusterAdmission(p, author), err
		},
		NearRegistry: func(d generic.StorageDecorator) generic.StorageDecorator {
			return p.withSigning(p.sources.attachStorage(d))
		},
		ExtendEndpoints: func(_ string, endpoints map[string]rest.Storage, _ *genericapiserver.Config) error {
			sourcetable.Extend(endpoints, core.Settings.Clock)
			return nil
		},
		Tasks: []server.Task{p.monitor},
	}
	// The key and the Lease need permissions that a server has only for its namespaces.
	if len(c.Namespaces) > 0 {
		ctx, cancel := context.WithTimeout(ctx, syncTimeout)
		defer cancel()
		if p.key, err = loadKey(ctx, p.host.CoreV1(), core.Settings.Aggregated.Namespace); err != nil {
			return server.Parts{}, fmt.Errorf("--daemonset-namespaces: %w", err)
		}
		parts.Controllers = []server.Controller{{Name: daemonSets, Lead: p.Run}}
	}
	return parts, nil
}

// newAuthorAdmission returns the cluster's admission for apps/v1, or nil without namespaces.
func (c Config) newAuthorAdmission(core *server.Core, named server.Plugins, plugins authoradmission.Plugins) (*authoradmission.Admission, error) {
	if len(c.Namespaces) == 0 {
		return nil, nil
	}
	exemptions := authoradmission.Exemptions{Names: c.Exempt, TransformWebhooks: named.Webhooks.Transform}
	for _, group := range core.Served {
		for _, r := range group.Resources {
			exemptions.Served = append(exemptions.Served, schema.GroupResource{Group: group.As.Group, Resource: r.Plural})
		}
	}
	if err := exemptions.Apply(core.Informers, plugins); err != nil {
		return nil, err
	}
	native, err := scheme.New(scheme.Native([]resource.Group{apps.Group()}), scheme.Options{})
	if err != nil {
		return nil, err
	}
	isOptional := func(_ admission.Attributes, policy metav1.Object) bool { return authoradmission.IsOptional(policy) }
	if step := named.Parameters.Step(isOptional); step != nil {
		plugins = slices.Insert(plugins, 0, step)
	}
	return authoradmission.New(admission.NewObjectInterfacesFromScheme(native.Scheme), plugins...), nil
}
