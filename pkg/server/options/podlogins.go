// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package options

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/authn"
)

// PodLogins lets the service accounts of a cluster log in to a standalone server.
type PodLogins struct {
	// Service is the Service through which pods reach the server, as namespace/name. If it is empty, pods cannot log in.
	Service string
	// Kubeconfig connects to the cluster. If it is empty, the server uses the service account of its pod.
	Kubeconfig string
}

// Host returns the DNS name of the Service. It is also the audience of the tokens, and the name of the ClusterTrustBundle.
func (p *PodLogins) Host() string {
	namespace, name, _ := strings.Cut(p.Service, "/")
	return authn.PodLoginAudience(namespace, name)
}

func (p *PodLogins) addFlags(flags *pflag.FlagSet) {
	flags.StringVar(&p.Service, "pod-login-service", p.Service,
		"Service through which a cluster's pods reach this server, as namespace/name. If set, service account tokens for the audience "+
			"NAME.NAMESPACE.svc log in, and the server publishes its roots in a ClusterTrustBundle of that name.")
	flags.StringVar(&p.Kubeconfig, "pod-login-kubeconfig", p.Kubeconfig,
		"Kubeconfig of the cluster for --pod-login-service. Defaults to the pod's service account.")
}

func (p *PodLogins) validate() []error {
	namespace, name, _ := strings.Cut(p.Service, "/")
	switch {
	case p.Service == "" && p.Kubeconfig != "":
		return []error{errors.New("--pod-login-kubeconfig requires --pod-login-service")}
	case p.Service == "":
		return nil
	case len(validation.IsDNS1123Label(namespace)) > 0 || len(validation.IsDNS1123Label(name)) > 0:
		return []error{fmt.Errorf("--pod-login-service %q must be a namespace and a name, such as pinnace-standalone/pinnace", p.Service)}
	case p.Service == "default/kubernetes":
		return []error{errors.New("--pod-login-service must be this server's Service, not that of kube-apiserver")}
	}
	return nil
}

// Load returns the client configuration for the cluster.
func (p *PodLogins) Load(ctx context.Context) (*rest.Config, error) {
	if p.Kubeconfig == "" {
		config, err := rest.InClusterConfig()
		if err != nil {
			return nil, fmt.Errorf("--pod-login-service needs the token of the pod's service account, or --pod-login-kubeconfig: %w", err)
		}
		return config, nil
	}
	config, warnings, err := readKubeconfig(p.Kubeconfig)
	if err != nil {
		return nil, fmt.Errorf("--pod-login-kubeconfig: %w", err)
	}
	warnings.Log(ctx, p.Kubeconfig)
	return config, nil
}
