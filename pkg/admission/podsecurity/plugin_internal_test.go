// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package podsecurity

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/initializer"
	auditinternal "k8s.io/apiserver/pkg/apis/audit"
	"k8s.io/apiserver/pkg/audit"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/warning"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/component-base/compatibility"
	"k8s.io/component-base/metrics"
	"k8s.io/component-base/metrics/legacyregistry"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	"k8s.io/kubernetes/pkg/apis/apps"
	"k8s.io/kubernetes/pkg/apis/core"
	upstream "k8s.io/kubernetes/plugin/pkg/admission/security/podsecurity"
	"k8s.io/pod-security-admission/api"
	psametrics "k8s.io/pod-security-admission/metrics"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// These tests call newPlugin instead of New. New registers global metrics, which would conflict with the identical metrics that
// upstream's plugin registers in this test binary.

const exemptions = `{"apiVersion":"pod-security.admission.config.k8s.io/v1","kind":"PodSecurityConfiguration",
"defaults":{"enforce":"baseline","warn":"restricted","warn-version":"v1.30","audit":"baseline"},
"exemptions":{"namespaces":["exempt"],"usernames":["eve"],"runtimeClasses":["vm"]}}`

func labelsByNamespace() map[string]map[string]string {
	const prefix = "pod-security.kubernetes.io/"
	return map[string]map[string]string{
		"plain":   nil,
		"exempt":  {prefix + "enforce": "restricted", prefix + "audit": "baseline", prefix + "warn-version": "v1.20"},
		"warn":    {prefix + "warn": "restricted"},
		"older":   {prefix + "warn": "restricted", prefix + "warn-version": "v1.0"},
		"newer":   {prefix + "warn": "baseline", prefix + "warn-version": "v1.99"},
		"enforce": {prefix + "enforce": "restricted"},
		"audit":   {prefix + "audit": "baseline", prefix + "audit-version": "v1.25"},
		"free":    {prefix + "enforce": "privileged", prefix + "audit": "privileged", prefix + "warn": "privileged"},
		"bogus":   {prefix + "warn": "bogus", prefix + "enforce-version": "bogus"},
		"other":   {prefix + "warn": "other"},
	}
}

func namespace(name string, labels map[string]string) *corev1.Namespace {
	return &corev1.Namespace{Name: name, Labels: labels}
}

func daemonSets() map[string]*appsv1.DaemonSet {
	pods := map[string]corev1.PodSpec{
		"plain": {Containers: []corev1.Container{{Name: "c"}}},
		"vm":    {Containers: []corev1.Container{{Name: "c"}}, RuntimeClassName: new("vm")},
		"host":  {Containers: []corev1.Container{{Name: "c", SecurityContext: &corev1.SecurityContext{Privileged: new(true)}}}, HostNetwork: true},
		"good": {
			SecurityContext: &corev1.PodSecurityContext{RunAsNonRoot: new(true), SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault}},
			Containers: []corev1.Container{{Name: "c", SecurityContext: &corev1.SecurityContext{
				AllowPrivilegeEscalation: new(false), Capabilities: &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
			}}},
		},
	}
	out := map[string]*appsv1.DaemonSet{}
	for name, pod := range pods {
		out[name] = &appsv1.DaemonSet{Name: name, Spec: appsv1.DaemonSetSpec{Template: corev1.PodTemplateSpec{Spec: pod}}}
	}
	return out
}

// initializePlugin gives the plugin an informer that contains the test namespaces. The namespace "young" is missing from the
// informer and can be read only through the client.
func initializePlugin(t *testing.T, plugin admission.Interface) admission.ValidationInterface {
	t.Helper()
	client := fake.NewClientset(namespace("young", labelsByNamespace()["warn"]))
	factory := informers.NewSharedInformerFactory(client, 0)
	for name, set := range labelsByNamespace() {
		require.NoError(t, factory.Core().V1().Namespaces().Informer().GetIndexer().Add(namespace(name, set)))
	}
	version := compatibility.NewEffectiveVersionFromString("1.37", "", "")
	initializer.New(client, nil, factory, nil, nil, version, t.Context().Done(), nil).Initialize(plugin)
	require.NoError(t, admission.ValidateInitialization(plugin))
	return plugin.(admission.ValidationInterface)
}

type request struct {
	resource, subresource, namespace, user string
	operation                              admission.Operation
	object, old                            runtime.Object
}

// requests returns a request for every change between two sets of namespace labels, and for every DaemonSet in every namespace.
func requests() map[string]request {
	out := map[string]request{}
	for _, subresource := range []string{"", "status"} {
		for _, operation := range []admission.Operation{admission.Create, admission.Update} {
			for after, labelsAfter := range labelsByNamespace() {
				for before, labelsBefore := range labelsByNamespace() {
					out[fmt.Sprint(operation, " namespace/", subresource, " ", before, " to ", after)] = request{
						resource: "namespaces", subresource: subresource, namespace: before, user: "ada", operation: operation,
						object: namespace(before, labelsAfter), old: namespace(before, labelsBefore),
					}
				}
				for name, ds := range daemonSets() {
					for _, user := range []string{"ada", "eve"} {
						out[fmt.Sprint(operation, " daemonset/", subresource, " ", name, " in ", after, " by ", user)] = request{
							resource: "daemonsets", subresource: subresource, namespace: after, user: user, operation: operation, object: ds, old: ds,
						}
					}
				}
			}
		}
	}
	for _, where := range []string{"young", "missing"} {
		out["daemonset in "+where] = request{resource: "daemonsets", namespace: where, user: "ada", operation: admission.Create, object: daemonSets()["plain"]}
	}
	out["revision"] = request{resource: "controllerrevisions", namespace: "warn", user: "ada", operation: admission.Create, object: &appsv1.ControllerRevision{}}
	return out
}

type warnings struct{ texts []string }

func (w *warnings) AddWarning(_, text string) { w.texts = append(w.texts, text) }

func (r request) admit(t *testing.T, plugin admission.ValidationInterface, convert func(runtime.Object) runtime.Object) string {
	t.Helper()
	recorded := &warnings{}
	ctx := audit.WithAuditContext(warning.WithWarningRecorder(t.Context(), recorded))
	require.NoError(t, audit.AuditContextFrom(ctx).Init(audit.RequestAuditConfig{Level: auditinternal.LevelMetadata}, nil))
	kind, resource := appsv1.SchemeGroupVersion.WithKind("DaemonSet"), appsv1.SchemeGroupVersion.WithResource(r.resource)
	if r.resource == "namespaces" {
		kind, resource = corev1.SchemeGroupVersion.WithKind("Namespace"), corev1.SchemeGroupVersion.WithResource(r.resource)
	}
	attributes := admission.NewAttributesRecord(convert(r.object), convert(r.old), kind, r.namespace, "x", resource, r.subresource,
		r.operation, nil, false, &user.DefaultInfo{Name: r.user})
	err := plugin.Validate(ctx, attributes, nil)
	response, marshalErr := json.Marshal([]any{err, recorded.texts, audit.AuditContextFrom(ctx).GetEventAnnotations()})
	if marshalErr != nil {
		t.Fatal(marshalErr)
	}
	return string(response)
}

func toInternalConverter(t *testing.T) func(runtime.Object) runtime.Object {
	return func(obj runtime.Object) runtime.Object {
		var out runtime.Object
		switch obj.(type) {
		case *corev1.Namespace:
			out = &core.Namespace{}
		case *appsv1.DaemonSet:
			out = &apps.DaemonSet{}
		default:
			return obj
		}
		if err := legacyscheme.Scheme.Convert(obj, out, nil); err != nil {
			t.Error(err)
		}
		return out
	}
}

func podSecurityMetrics(t *testing.T, registry metrics.Gatherer) []string {
	t.Helper()
	families, err := registry.Gather()
	require.NoError(t, err)
	var out []string
	for _, family := range families {
		if strings.HasPrefix(family.GetName(), "pod_security_") {
			for _, metric := range family.GetMetric() {
				out = append(out, fmt.Sprint(family.GetName(), metric.GetLabel(), metric.GetCounter().GetValue()))
			}
		}
	}
	return out
}

func TestMatchesUpstream(t *testing.T) {
	t.Parallel()
	registered := admission.NewPlugins()
	upstream.Register(registered)
	recorder, registry := psametrics.NewPrometheusRecorder(api.GetAPIVersion()), metrics.NewKubeRegistry()
	recorder.MustRegister(registry.MustRegister)
	nonEmpty := 0
	for _, config := range []string{"", exemptions} {
		reader := func() io.Reader {
			if config == "" {
				return nil
			}
			return strings.NewReader(config)
		}
		plugin, err := newPlugin(reader(), recorder)
		require.NoError(t, err)
		ours := initializePlugin(t, plugin)
		theirs, err := registered.InitPlugin(PluginName, reader(), admission.PluginInitializers{initializerFunc(func(p admission.Interface) { initializePlugin(t, p) })})
		require.NoError(t, err)
		for name, request := range requests() {
			want := request.admit(t, theirs.(admission.ValidationInterface), toInternalConverter(t))
			if diff := cmp.Diff(want, request.admit(t, ours, func(obj runtime.Object) runtime.Object { return obj })); diff != "" {
				t.Errorf("%s (-kube-apiserver +pinnace):\n%s", name, diff)
			}
			if want != "[null,null,null]" {
				nonEmpty++
			}
		}
	}
	if nonEmpty == 0 {
		t.Error("no test case produced an error, a warning or an audit annotation")
	}
	if diff := cmp.Diff(podSecurityMetrics(t, legacyregistry.DefaultGatherer), podSecurityMetrics(t, registry)); diff != "" {
		t.Errorf("metrics (-kube-apiserver +pinnace):\n%s", diff)
	}
}

type initializerFunc func(admission.Interface)

func (f initializerFunc) Initialize(plugin admission.Interface) { f(plugin) }

func TestRenamedGroup(t *testing.T) {
	t.Parallel()
	plugin, err := newPlugin(nil, psametrics.NewPrometheusRecorder(api.GetAPIVersion()))
	require.NoError(t, err)
	recorded := &warnings{}
	gv := schema.GroupVersion{Group: "apps.pinnace.dev", Version: "v1"}
	attributes := admission.NewAttributesRecord(daemonSets()["plain"], nil, gv.WithKind("DaemonSet"), "warn", "x", gv.WithResource("daemonsets"), "",
		admission.Create, nil, false, &user.DefaultInfo{Name: "ada"})
	require.NoError(t, initializePlugin(t, plugin).Validate(warning.WithWarningRecorder(t.Context(), recorded), attributes, nil))
	if len(recorded.texts) != 1 || !strings.HasPrefix(recorded.texts[0], `would violate PodSecurity "restricted:latest": `) {
		t.Errorf("warnings are %q", recorded.texts)
	}
}

func TestInvalidConfiguration(t *testing.T) {
	t.Parallel()
	recorder := psametrics.NewPrometheusRecorder(api.GetAPIVersion())
	if _, err := newPlugin(strings.NewReader("frob"), recorder); err == nil || !strings.Contains(err.Error(), PluginName) {
		t.Errorf("invalid configuration: got error %v", err)
	}
	plugin, err := newPlugin(nil, recorder)
	require.NoError(t, err)
	if plugin.ValidateInitialization() == nil {
		t.Error("the plugin initialized without a namespace informer")
	}
	plugin, err = newPlugin(strings.NewReader(strings.Replace(exemptions, `"baseline"`, `"bogus"`, 1)), recorder)
	require.NoError(t, err)
	factory := informers.NewSharedInformerFactory(fake.NewClientset(), 0)
	plugin.SetExternalKubeInformerFactory(factory)
	plugin.SetExternalKubeClientSet(fake.NewClientset())
	if err := plugin.ValidateInitialization(); err == nil || !strings.Contains(err.Error(), "must be one of") {
		t.Errorf("invalid level: got error %v", err)
	}
}

func TestKubernetesVersion(t *testing.T) {
	t.Parallel()
	if got, want := kubernetesVersion(), api.MajorMinorVersion(1, 37); got != want {
		t.Errorf("version is %s, want %s", got.String(), want.String())
	}
}
