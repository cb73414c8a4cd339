// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package envtest

import (
	"context"
	"io"
	"strings"
	"testing"

	"github.com/spf13/pflag"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/podtemplate"
	"github.com/pinnace-io/pinnace/pkg/registry/dependency"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

func validatePrivilegedTemplate(ctx context.Context) error {
	template := podtemplate.Of(&corev1.PodTemplateSpec{Spec: corev1.PodSpec{
		RestartPolicy: corev1.RestartPolicyAlways, DNSPolicy: corev1.DNSDefault, TerminationGracePeriodSeconds: new(int64(1)),
		Containers: []corev1.Container{{
			Name: "agent", Image: "agent", ImagePullPolicy: corev1.PullNever, TerminationMessagePolicy: corev1.TerminationMessageReadFile,
			SecurityContext: &corev1.SecurityContext{Privileged: new(true)},
		}},
	}})
	return template.Validate(ctx, field.NewPath("template"), template.Options(nil)).ToAggregate()
}

// templatePlugin validates a template that is not part of the request's object, so no strategy checks it.
type templatePlugin struct{ *admission.Handler }

func (p templatePlugin) Admit(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	return p.Validate(ctx, a, o)
}

func (templatePlugin) Validate(ctx context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
	if a.GetName() != "agent" {
		return nil
	}
	return validatePrivilegedTemplate(ctx)
}

// validatingServer validates a privileged template in each part that a custom server can add.
type validatingServer struct {
	Environment
	opened     error
	controlled chan error
}

func startValidatingServer(t *testing.T, args ...string) *validatingServer {
	t.Helper()
	s := &validatingServer{controlled: make(chan error, 1)}
	s.Args, s.StartTimeout, s.StopTimeout = args, testTimeout, testTimeout
	s.Extension = options.Extension{
		AdmissionPlugins: []options.AdmissionPlugin{{Name: "Template", New: func(io.Reader) (admission.Interface, error) {
			return templatePlugin{admission.NewHandler(admission.Create)}, nil
		}}},
		Controllers: []options.Controller{{Name: "template", Run: func(ctx context.Context, _ *rest.Config) error {
			s.controlled <- validatePrivilegedTemplate(ctx)
			<-ctx.Done()
			return nil
		}}},
		Setup: func(*pflag.FlagSet) options.OpenFunc {
			return func(ctx context.Context, _ *dependency.Set) error {
				s.opened = validatePrivilegedTemplate(ctx)
				return nil
			}
		},
	}
	_, err := s.Start(t.Context())
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, s.Stop(context.WithoutCancel(t.Context()))) })
	return s
}

func (s *validatingServer) results(t *testing.T) map[string]error {
	t.Helper()
	_, admitted := kubernetes.NewForConfigOrDie(s.Config).CoreV1().ConfigMaps("default").Create(t.Context(),
		&corev1.ConfigMap{Name: "agent"}, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
	return map[string]error{"admission plugin": admitted, "controller": <-s.controlled, "OpenFunc": s.opened}
}

func TestPodTemplateValidationFollowsTheServer(t *testing.T) {
	require.Long(t)
	allowing, refusing := startValidatingServer(t, "--allow-privileged"), startValidatingServer(t)
	for part, err := range allowing.results(t) {
		if err != nil {
			t.Errorf("%s with --allow-privileged: %v", part, err)
		}
	}
	refusals := refusing.results(t)
	refusals["no server"] = validatePrivilegedTemplate(t.Context())
	for part, err := range refusals {
		if err == nil || !strings.Contains(err.Error(), "disallowed by cluster policy") {
			t.Errorf("%s: got %v, want the refusal of a privileged container", part, err)
		}
	}
}
