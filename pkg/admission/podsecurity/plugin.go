// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package podsecurity

import (
	"context"
	"fmt"
	"io"

	admissionv1 "k8s.io/api/admission/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/initializer"
	"k8s.io/apiserver/pkg/audit"
	"k8s.io/apiserver/pkg/warning"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	corev1listers "k8s.io/client-go/listers/core/v1"
	psa "k8s.io/pod-security-admission/admission"
	"k8s.io/pod-security-admission/admission/api/load"
	"k8s.io/pod-security-admission/api"
	"k8s.io/pod-security-admission/metrics"
	"k8s.io/pod-security-admission/policy"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
)

// PluginName is the plugin's name in flags.
const PluginName = "PodSecurity"

// Register adds the plugin to a registry.
func Register(plugins *admission.Plugins) {
	plugins.Register(PluginName, func(config io.Reader) (admission.Interface, error) { return New(config) })
}

// Plugin implements admission.ValidationInterface. It requires a namespace informer and a client.
type Plugin struct {
	*admission.Handler
	rules      *psa.Admission
	namespaces corev1listers.NamespaceLister
	client     kubernetes.Interface
	checksPods bool
}

var (
	_ admission.ValidationInterface                = &Plugin{}
	_ initializer.WantsExternalKubeInformerFactory = &Plugin{}
	_ initializer.WantsExternalKubeClientSet       = &Plugin{}
)

// New returns the plugin for a PodSecurityConfiguration. A nil config selects upstream's defaults: the privileged
// level for unlabeled namespaces, and no exemptions.
func New(config io.Reader) (*Plugin, error) { return newPlugin(config, globalMetrics()) }

func newPlugin(config io.Reader, recorder metrics.Recorder) (*Plugin, error) {
	configuration, err := load.LoadFromReader(config)
	if err != nil {
		return nil, fmt.Errorf("reading %s configuration: %w", PluginName, err)
	}
	evaluator, err := policy.NewEvaluator(policy.DefaultChecks(), nil)
	if err != nil {
		return nil, fmt.Errorf("building %s checks: %w", PluginName, err)
	}
	return &Plugin{
		Handler: admission.NewHandler(admission.Create, admission.Update),
		rules: &psa.Admission{
			Configuration: configuration, Evaluator: evaluator, Metrics: recorder, PodLister: noPods{},
		},
	}, nil
}

// CheckPods extends the plugin to Pods and to all kinds with a pod template. Call it before ValidateInitialization.
func (p *Plugin) CheckPods(client kubernetes.Interface) {
	p.checksPods, p.rules.PodLister = true, psa.PodListerFromClient(client)
}

// noPods is a PodLister that always returns an empty list, for a server without Pods.
type noPods struct{}

// ListPods implements psa.PodLister.
func (noPods) ListPods(context.Context, string) ([]*corev1.Pod, error) { return nil, nil }

// SetExternalKubeInformerFactory implements initializer.WantsExternalKubeInformerFactory.
func (p *Plugin) SetExternalKubeInformerFactory(factory informers.SharedInformerFactory) {
	namespaces := factory.Core().V1().Namespaces()
	p.namespaces = namespaces.Lister()
	p.SetReadyFunc(namespaces.Informer().HasSynced)
}

// SetExternalKubeClientSet implements initializer.WantsExternalKubeClientSet.
func (p *Plugin) SetExternalKubeClientSet(client kubernetes.Interface) { p.client = client }

// ValidateInitialization implements admission.InitializationValidator.
func (p *Plugin) ValidateInitialization() error {
	if p.namespaces == nil || p.client == nil {
		return fmt.Errorf("%s requires a namespace informer and a client", PluginName)
	}
	// The client fetches namespaces that the informer has not seen yet.
	p.rules.NamespaceGetter = psa.NamespaceGetterFromListerAndClient(p.namespaces, p.client)
	if err := p.rules.CompleteConfiguration(); err != nil {
		return fmt.Errorf("invalid %s configuration: %w", PluginName, err)
	}
	if err := p.rules.ValidateConfiguration(); err != nil {
		return fmt.Errorf("invalid %s configuration: %w", PluginName, err)
	}
	return nil
}

// Validate implements admission.ValidationInterface. It ignores the API group, which may be renamed.
func (p *Plugin) Validate(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	if requestctx.HasHostGates(ctx) {
		return nil
	}
	adapted := attributes{Attributes: a}
	switch resource := a.GetResource().GroupResource(); {
	case resource.Resource == "namespaces", resource.Resource == "daemonsets":
	case p.checksPods && p.rules.PodSpecExtractor.HasPodSpec(resource):
		adapted.convertor = o.GetObjectConvertor()
	default:
		return nil
	}
	response := p.rules.Validate(ctx, adapted)
	for _, text := range response.Warnings {
		warning.AddWarning(ctx, "", text)
	}
	for key, value := range response.AuditAnnotations {
		audit.AddAuditAnnotation(ctx, api.AuditAnnotationPrefix+key, value)
	}
	if response.Allowed {
		return nil
	}
	return &apierrors.StatusError{ErrStatus: *response.Result}
}

// attributes adapts admission.Attributes for k8s.io/pod-security-admission.
type attributes struct {
	admission.Attributes
	// convertor is nil for Pinnace's own kinds, which are already v1.
	convertor runtime.ObjectConvertor
}

func (a attributes) versioned(object runtime.Object) (runtime.Object, error) {
	if a.convertor == nil || object == nil {
		return object, nil
	}
	return a.convertor.ConvertToVersion(object, a.GetKind().GroupVersion())
}

var _ api.Attributes = attributes{}

// GetObject implements api.Attributes.
func (a attributes) GetObject() (runtime.Object, error) { return a.versioned(a.Attributes.GetObject()) }

// GetOldObject implements api.Attributes.
func (a attributes) GetOldObject() (runtime.Object, error) {
	return a.versioned(a.Attributes.GetOldObject())
}

// GetOperation implements api.Attributes.
func (a attributes) GetOperation() admissionv1.Operation {
	return admissionv1.Operation(a.Attributes.GetOperation())
}

// GetUserName implements api.Attributes.
func (a attributes) GetUserName() string { return a.GetUserInfo().GetName() }
