// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"

	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/client-go/kubernetes"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/record"

	"github.com/pinnace-io/pinnace/internal/pki/ca/binding"
	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	casecrets "github.com/pinnace-io/pinnace/internal/pki/ca/secrets"
	"github.com/pinnace-io/pinnace/internal/pki/csr"
	"github.com/pinnace-io/pinnace/internal/pki/nativesigner"
	"github.com/pinnace-io/pinnace/internal/pki/podsigner"
	apissigners "github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
)

// AggregatedConfig configures the signers of an extension API server. All fields are required.
type AggregatedConfig struct {
	// Host connects to the cluster's kube-apiserver.
	Host *rest.Config
	// Namespace and Service locate the Secrets of generated CAs.
	Namespace, Service string
	// GroupVersion is the API group and version in which this server serves CSRs. CSRClient returns a loopback client for it.
	GroupVersion schema.GroupVersion
	CSRClient    func(userAgent string) (rest.Interface, error)

	SignersFile string
	Signing     signing.Options
	Authorities AuthoritiesConfig
	// Bind returns the binding of the CA keys to the database, or nil.
	Bind func(binding.ClaimStore) *binding.Binding
}

// NewAggregated creates the controllers for this server's CSRs, and for the host's CSRs and PodCertificateRequests.
// It creates the Secrets of generated CAs that do not exist yet.
func NewAggregated(ctx context.Context, c AggregatedConfig) (*Controllers, error) {
	host := rest.CopyConfig(c.Host)
	host.QPS = -1 // disable client-side throttling; the worker count and the Event rate limits already bound the load
	secretsClient, err := corev1client.NewForConfig(host)
	if err != nil {
		return nil, err
	}
	podClient, err := kubernetes.NewForConfig(clientConfigFor(host, podsigner.Name))
	if err != nil {
		return nil, err
	}
	informer, err := c.newCSRInformer()
	if err != nil {
		return nil, err
	}
	secrets := casecrets.New(secretsClient, c.Namespace, c.Service)
	c.Signing.Store = secrets
	signers := &signerLoader{
		file: c.SignersFile, options: c.Signing, validateMode: c.validate, store: secrets, pollPeriod: secretPollPeriod, catalog: c.Authorities.Catalog,
		programs: c.Authorities.Programs, tryListeners: c.Authorities.TryListeners, starting: c.Authorities.AtStartup != nil,
		// Exiting would block the deletion of the cluster's namespaces, and a restore.
		binding: c.Bind(casecrets.NewClaimStore(secretsClient, c.Namespace, c.Service)), keysUsed: secrets.WereUsed, suspends: true,
	}
	csr, err := newCSRControllers(ctx, csrConfig{
		signers: signers, informer: informer, groupVersion: c.GroupVersion, csrClient: c.CSRClient,
		core: host, enabled: func(string) bool { return true },
	})
	if err != nil {
		return nil, err
	}
	pods := podsigner.Controller{Client: podClient, Signers: signers.current.Load, Roots: c.Authorities.Catalog.Roots, Changed: signers.subscribe()}
	pods.RecordLifetime = signers.recordPodLifetime
	pods.Service = types.NamespacedName{Namespace: c.Namespace, Name: c.Service}
	authorities := cacontroller.Controller{PublishPodSigners: pods.Publish, Propagation: secretPropagation}
	if !c.isTakeover() {
		native, err := c.newNativeSigner(host, signers)
		if err != nil {
			return nil, err
		}
		authorities.PublishNativeSigners = native.Bundles.Publish
		csr.controllers = append(csr.controllers, native.Run)
	}
	if err := csr.addAuthorities(c.Authorities, c.CSRClient, authorities); err != nil {
		return nil, err
	}
	csr.controllers = append(csr.controllers, func(ctx context.Context, _ record.EventBroadcaster) { pods.Run(ctx) })
	csr.ownsInformer = true
	return csr, nil
}

func (c AggregatedConfig) newNativeSigner(host *rest.Config, signers *signerLoader) (*nativesigner.Controller, error) {
	client, err := kubernetes.NewForConfig(clientConfigFor(host, nativesigner.Name))
	if err != nil {
		return nil, err
	}
	return &nativesigner.Controller{
		Client: client, Selector: withoutKubernetesSigners(), Signers: signers.current.Load, Changed: signers.subscribe(),
		Bundles:  nativesigner.NewBundles(client.Discovery().RESTClient(), c.Authorities.Catalog),
		Recorder: c.Authorities.Recorder, Metrics: csr.GlobalMetrics(),
	}, nil
}

// isTakeover reports whether this server serves certificates.k8s.io in place of kube-apiserver. kube-controller-manager
// then sees the same CSRs.
func (c AggregatedConfig) isTakeover() bool { return c.GroupVersion.Group == certificatesv1.GroupName }

func (c AggregatedConfig) validate(config *apissigners.Configuration) field.ErrorList {
	var errs field.ErrorList
	for i, signer := range config.Signers {
		if c.isTakeover() && apissigners.IsKubernetes(signer.SignerName) {
			errs = append(errs, field.Invalid(field.NewPath("signers").Index(i).Child("signerName"), signer.SignerName,
				"kube-controller-manager serves this signer in certificates.k8s.io; use a domain of your own"))
		}
		const reason = "only a standalone server can renew a certificate without a login, " +
			"because kube-apiserver authenticates the clients of this one"
		if signer.SelfRenewal {
			errs = append(errs, field.Forbidden(field.NewPath("signers").Index(i).Child("selfRenewal"), reason))
		}
		if signer.RenewalGracePeriod != nil {
			errs = append(errs, field.Forbidden(field.NewPath("signers").Index(i).Child("renewalGracePeriod"), reason))
		}
	}
	return errs
}

// newCSRInformer returns the CSR informer. If isTakeover is true, the informer excludes CSRs for the signers of
// kube-controller-manager, so that Pinnace neither deletes those CSRs nor reports them as pending.
func (c AggregatedConfig) newCSRInformer() (cache.SharedIndexInformer, error) {
	client, err := c.CSRClient("shared-informers")
	if err != nil {
		return nil, err
	}
	selector := fields.Everything()
	if c.isTakeover() {
		selector = withoutKubernetesSigners()
	}
	source := cache.NewListWatchFromClient(client, "certificatesigningrequests", metav1.NamespaceAll, selector)
	return cache.NewSharedIndexInformer(source, &certificatesv1.CertificateSigningRequest{}, 0, nil), nil
}

// withoutKubernetesSigners selects all CSRs except those for the signers of kube-controller-manager.
func withoutKubernetesSigners() fields.Selector {
	var terms []fields.Selector
	for _, name := range []string{
		certificatesv1.KubeAPIServerClientSignerName, certificatesv1.KubeAPIServerClientKubeletSignerName,
		certificatesv1.KubeletServingSignerName, certificates.LegacyUnknownSignerName,
	} {
		terms = append(terms, fields.OneTermNotEqualSelector("spec.signerName", name))
	}
	return fields.AndSelectors(terms...)
}
