// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"
	"slices"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/client-go/informers"
	clientscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
	"github.com/pinnace-io/pinnace/internal/pki/ca/binding"
	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/csr/signer"
	apissigners "github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
)

// StandaloneConfig configures the controllers of a standalone server.
type StandaloneConfig struct {
	// ClientConfig connects to the server.
	ClientConfig *rest.Config
	// Informers watch the same server. The caller starts them after NewStandalone.
	Informers informers.SharedInformerFactory
	// Enabled reports whether the named controller should run.
	Enabled func(name string) bool
	// Authorizer, if set, returns the server's authorizer. The approver then calls it instead of sending SubjectAccessReviews.
	Authorizer func() authorizer.Authorizer
	// Replicated is true if other replicas may share the server's etcd.
	Replicated bool

	// SignersFile is the path of a SignersConfiguration, or empty for the built-in one.
	SignersFile string
	Signing     signing.Options
	// ApproveNodes adds kube-controller-manager's approval rules to the built-in configuration.
	ApproveNodes bool
	// OnlyKubernetesSigners omits the pinnace.dev signers from the built-in configuration, as in a cluster that hosts Pinnace.
	OnlyKubernetesSigners bool
	// CAs and Authorities are required if a controller is enabled.
	CAs         LocalCAs
	Authorities AuthoritiesConfig
	// Binding, if set, ties the CA keys to the database.
	Binding *binding.Binding
}

// NewStandalone creates the enabled controllers and registers their informer. It returns nil if none is enabled.
func NewStandalone(ctx context.Context, c StandaloneConfig) (*Controllers, error) {
	if !slices.ContainsFunc(csrControllerNames(), c.Enabled) {
		return nil, nil
	}
	native := certificatesv1.SchemeGroupVersion
	csrClient := func(controller string) (rest.Interface, error) {
		return kubegroups.NewRenamedClient(clientConfigFor(c.ClientConfig, controller), clientscheme.Codecs, native, native)
	}
	csr, err := newCSRControllers(ctx, csrConfig{
		signers: &signerLoader{
			file: c.SignersFile, options: c.Signing, validateMode: validateStandalone, store: c.CAs, pollPeriod: caPollPeriod, catalog: c.Authorities.Catalog,
			programs: c.Authorities.Programs, tryListeners: c.Authorities.TryListeners, starting: c.Authorities.AtStartup != nil,
			builtIn: c.builtInSigners(), binding: c.Binding,
			keysUsed: func(context.Context, []string) (bool, error) { return true, nil }, // the server's own CA is in use by now
		},
		informer:     privateInformer(c.Informers),
		groupVersion: native, csrClient: csrClient, core: c.ClientConfig, authorizer: c.Authorizer, enabled: c.Enabled,
	})
	if err != nil || !c.Enabled(signer.Name) {
		return csr, err
	}
	controller := cacontroller.Controller{AdminExpiry: c.CAs.AdminExpiry, Stored: c.CAs.Stored, Propagation: singleReplicaPropagation}
	if c.Replicated {
		controller.Propagation, controller.OwnStaleness = replicaPropagation, keyring.MaxStaleness
	}
	return csr, csr.addAuthorities(c.Authorities, csrClient, controller)
}

func (c StandaloneConfig) builtInSigners() *apissigners.Configuration {
	config := apissigners.Standalone()
	if c.OnlyKubernetesSigners {
		config = apissigners.Default()
	}
	for i, signer := range config.Signers {
		if c.ApproveNodes && signer.SignerName == certificatesv1.KubeAPIServerClientKubeletSignerName {
			config.Signers[i].Approval = []apissigners.Approval{
				{Name: "renewals", Subresource: apissigners.SelfNodeClient},
				{Name: "new-nodes", Subresource: apissigners.NodeClient},
			}
		}
	}
	return config
}

func validateStandalone(config *apissigners.Configuration) field.ErrorList {
	if len(config.PodSigners) > 0 {
		return field.ErrorList{field.Forbidden(field.NewPath("podSigners"), `a standalone server has no pods; use "pinnace aggregated"`)}
	}
	return nil
}
