// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package toys_test

import (
	"context"
	"errors"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/admission"
	registryrest "k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/cmd/pinnace/app"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/envtest"
	"github.com/pinnace-io/pinnace/pkg/registry"
	"github.com/pinnace-io/pinnace/pkg/registry/dependency"
)

// receiveHost makes a constructor, an admission plugin and a controller take the host cluster, in a server without Setup.
// It returns the test of what they got.
func receiveHost(env *envtest.Environment) func(*testing.T) {
	hosts, o := make(chan dependency.Host, 3), &env.Extension
	storage := o.Groups[0].Storage
	o.Groups[0].Storage = func(deps registry.Deps) (map[string]registryrest.Storage, error) {
		return dependency.Construct[map[string]registryrest.Storage](deps.Dependencies, func(host dependency.Host) (map[string]registryrest.Storage, error) {
			hosts <- host
			return storage(deps)
		}, dependency.FromSet{})
	}
	o.AdmissionPlugins = append(o.AdmissionPlugins, app.AdmissionPluginWith("Host", func(host dependency.Host) (admission.Interface, error) {
		hosts <- host
		return admission.NewHandler(), nil
	}))
	o.Controllers = append(o.Controllers, app.ControllerWith("host", func(ctx context.Context, _ *rest.Config, host dependency.Host) error {
		hosts <- host
		<-ctx.Done()
		return nil
	}))
	return func(t *testing.T) {
		for range cap(hosts) {
			config, err := (<-hosts).Config()
			if env.Cluster == nil {
				check(t, errors.Is(err, dependency.ErrNoHost), true)
				continue
			}
			require.NoError(t, err)
			_, err = kubernetes.NewForConfigOrDie(config).CoreV1().Namespaces().Get(t.Context(), "kube-system", metav1.GetOptions{})
			require.NoError(t, err)
		}
	}
}
