// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package envtest

import (
	"context"
	"io"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/client-go/kubernetes"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/podtemplate"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

func validatePrivilegedTemplate() error {
	template := podtemplate.Of(&corev1.PodTemplateSpec{Spec: corev1.PodSpec{
		RestartPolicy: corev1.RestartPolicyAlways, DNSPolicy: corev1.DNSDefault, TerminationGracePeriodSeconds: new(int64(1)),
		Containers: []corev1.Container{{
			Name: "agent", Image: "agent", ImagePullPolicy: corev1.PullNever, TerminationMessagePolicy: corev1.TerminationMessageReadFile,
			SecurityContext: &corev1.SecurityContext{Privileged: new(true)},
		}},
	}})
	return template.Validate(field.NewPath("template"), template.Options(nil)).ToAggregate()
}

// templatePlugin validates a template that is not part of the request's object, so no strategy checks it.
type templatePlugin struct{ *admission.Handler }

func (p templatePlugin) Admit(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	return p.Validate(ctx, a, o)
}

func (templatePlugin) Validate(_ context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
	if a.GetName() != "agent" {
		return nil
	}
	return validatePrivilegedTemplate()
}

// This test is not parallel, because it depends on all servers of the process.
func TestPodTemplateValidationFollowsTheServer(t *testing.T) {
	require.Long(t)
	plugin := options.AdmissionPlugin{Name: "Template", New: func(io.Reader) (admission.Interface, error) {
		return templatePlugin{admission.NewHandler(admission.Create)}, nil
	}}
	start := func(args ...string) *Environment {
		e := &Environment{Args: args, StartTimeout: testTimeout, StopTimeout: testTimeout}
		e.Extension.AdmissionPlugins = []options.AdmissionPlugin{plugin}
		_, err := e.Start(t.Context())
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, e.Stop(context.WithoutCancel(t.Context()))) })
		return e
	}
	create := func(e *Environment) error {
		_, err := kubernetes.NewForConfigOrDie(e.Config).CoreV1().ConfigMaps("default").Create(t.Context(),
			&corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "agent"}}, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
		return err
	}
	wantRefusal := func(err error) {
		t.Helper()
		if err == nil || !strings.Contains(err.Error(), "disallowed by cluster policy") {
			t.Errorf("got %v, want the refusal of a privileged container", err)
		}
	}

	allowing := start("--allow-privileged")
	require.NoError(t, create(allowing))
	require.NoError(t, validatePrivilegedTemplate())

	refusing := start()
	require.NoError(t, create(allowing))
	wantRefusal(create(refusing))
	wantRefusal(validatePrivilegedTemplate())

	require.NoError(t, refusing.Stop(t.Context()))
	require.NoError(t, validatePrivilegedTemplate())
	require.NoError(t, allowing.Stop(t.Context()))
	wantRefusal(validatePrivilegedTemplate())
}
