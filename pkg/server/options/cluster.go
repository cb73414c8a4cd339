// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package options

import (
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/api/validation"
	utilvalidation "k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apiserver/pkg/authorization/path"
	genericoptions "k8s.io/apiserver/pkg/server/options"

	"github.com/pinnace-io/pinnace/pkg/admission"
)

const (
	// DefaultService is the Service that an APIService points at, as the manifests have it.
	DefaultService = "pinnace-system/pinnace"
	// DefaultServingSecret is what the serving certificate is kept in.
	DefaultServingSecret = "pinnace-serving"
	// aggregatedDrain is how long a server is asked on after it was told to stop: until the endpoints of its Service have
	// reached the aggregator.
	aggregatedDrain = 10 * time.Second
	// longestAPIService is how the longest name of an APIService begins; a group's suffix follows.
	longestAPIService = "v1.certificates."
)

// Cluster says how a server stands behind the kube-apiserver of a cluster, which tells it who asks and what they may do, and
// has the namespaces and the admission rules.
type Cluster struct {
	// Kubeconfig is the way to kube-apiserver; empty means the service account of the pod.
	Kubeconfig string
	// GroupSuffix renames the served groups: with pinnace.dev apps becomes apps.pinnace.dev. Empty means native names.
	GroupSuffix string
	// Service is the namespace and the name, with a slash between them, of the Service by which the aggregator reaches the
	// server. Its serving certificate is for that.
	Service string
	// ServingSecret is the name of the Secret, in the namespace of the service, that the serving certificate is kept in when
	// no files are given.
	ServingSecret string
	// AnyProxy lets every certificate of the front proxy's CA speak for users where the cluster names none.
	AnyProxy bool

	// Authentication and Authorization are the library's own options. Their kubeconfigs are this one's.
	Authentication *genericoptions.DelegatingAuthenticationOptions
	Authorization  *genericoptions.DelegatingAuthorizationOptions
}

// NewAggregated returns the preset of a server behind a kube-apiserver: it listens everywhere, trusts whom the cluster trusts,
// and admits as the cluster does.
func NewAggregated() (*Options, error) {
	o, err := NewStandalone()
	if err != nil {
		return nil, err
	}
	o.Cluster = &Cluster{
		Service:        DefaultService,
		ServingSecret:  DefaultServingSecret,
		Authentication: genericoptions.NewDelegatingAuthenticationOptions(),
		Authorization:  genericoptions.NewDelegatingAuthorizationOptions(),
	}
	o.Authentication = nil
	o.Controllers = nil // the cluster has them
	o.SecureServing.BindAddress = net.IPv4zero
	// An aggregator sends all it has through one connection of HTTP/2, to one replica.
	o.ServerRun.GoawayChance = 0.001
	o.Admission.Plugins = admission.ClusterPlugins()
	o.Admission.RecommendedPluginOrder = admission.ClusterOrder()
	o.Admission.DefaultOffPlugins = nil
	o.Features.EnablePriorityAndFairness = true
	o.ServerRun.ShutdownDelayDuration = aggregatedDrain
	return o, nil
}

// ServiceName returns the two parts of Service.
func (c *Cluster) ServiceName() (namespace, name string) {
	namespace, name, _ = strings.Cut(c.Service, "/")
	return namespace, name
}

func (c *Cluster) addFlags(flags *pflag.FlagSet) {
	flags.StringVar(&c.Kubeconfig, "kubeconfig", c.Kubeconfig,
		"Kubeconfig of the host cluster. Defaults to the pod's service account.")
	flags.StringVar(&c.GroupSuffix, "api-group-suffix", c.GroupSuffix,
		"Domain under which to serve the API groups. With pinnace.dev, apps becomes apps.pinnace.dev. "+
			"If empty, groups keep their native names, and those that the cluster serves itself are skipped.")
	flags.StringVar(&c.Service, "service", c.Service,
		"Service that the APIServices reference, as namespace/name.")
	flags.StringVar(&c.ServingSecret, "serving-secret", c.ServingSecret,
		"Secret that stores the serving certificate and its CA. It is in the namespace of --service. "+
			"Not used with --tls-cert-file.")
	flags.BoolVar(&c.AnyProxy, "allow-any-proxy-name", c.AnyProxy,
		"If true, and the cluster's requestheader-allowed-names is empty, allow any client certificate "+
			"signed by the front proxy CA to assert a user identity.")
	pick(flags, c.Authentication.AddFlags, "authentication-token-webhook-cache-ttl", "authentication-tolerate-lookup-failure")
	pick(flags, c.Authorization.AddFlags,
		"authorization-always-allow-paths", "authorization-webhook-cache-authorized-ttl", "authorization-webhook-cache-unauthorized-ttl")
}

func (c *Cluster) validate() []error {
	if c == nil {
		return nil
	}
	var errs []error
	if c.GroupSuffix != "" {
		messages := utilvalidation.IsDNS1123Subdomain(c.GroupSuffix)
		if len(messages) == 0 {
			messages = utilvalidation.IsDNS1123Subdomain(longestAPIService + c.GroupSuffix)
		}
		for _, message := range messages {
			errs = append(errs, fmt.Errorf("--api-group-suffix %q: %s", c.GroupSuffix, message))
		}
		if !strings.Contains(c.GroupSuffix, ".") || reservedSuffix(c.GroupSuffix) {
			errs = append(errs, fmt.Errorf("--api-group-suffix %q must be a domain of your own, such as pinnace.dev: names without a dot, and k8s.io and "+
				"kubernetes.io, belong to Kubernetes", c.GroupSuffix))
		}
	}
	namespace, name := c.ServiceName()
	if len(validation.ValidateNamespaceName(namespace, false)) > 0 || len(utilvalidation.IsDNS1035Label(name)) > 0 {
		errs = append(errs, fmt.Errorf("--service %q must be a namespace and a name, such as %s", c.Service, DefaultService))
	}
	if len(validation.NameIsDNSSubdomain(c.ServingSecret, false)) > 0 {
		errs = append(errs, fmt.Errorf("--serving-secret %q is not a valid Secret name", c.ServingSecret))
	}
	return append(errs, c.validateDelegation()...)
}

// validateDelegation returns what is wrong with the options of the library, which has hardly an eye for that itself.
func (c *Cluster) validateDelegation() []error {
	errs := naming("--authentication-*", c.Authentication.Validate())
	for _, life := range []struct {
		flag  string
		value time.Duration
	}{
		{"--authentication-token-webhook-cache-ttl", c.Authentication.CacheTTL},
		{"--authorization-webhook-cache-authorized-ttl", c.Authorization.AllowCacheTTL},
		{"--authorization-webhook-cache-unauthorized-ttl", c.Authorization.DenyCacheTTL},
	} {
		if life.value < 0 {
			errs = append(errs, fmt.Errorf("%s %s must not be negative; 0 disables the cache", life.flag, life.value))
		}
	}
	if _, err := path.NewAuthorizer(c.Authorization.AlwaysAllowPaths); err != nil {
		errs = append(errs, fmt.Errorf("--authorization-always-allow-paths: %w", err))
	}
	return append(errs, naming("--authorization-*", c.Authorization.Validate())...)
}

// reservedSuffix tells whether groups below a domain are Kubernetes's own (k8s.io/enhancements, KEP-1111).
func reservedSuffix(suffix string) bool {
	for _, domain := range []string{"k8s.io", "kubernetes.io"} {
		if suffix == domain || strings.HasSuffix(suffix, "."+domain) {
			return true
		}
	}
	return false
}

// complete gives the library's options the way to the cluster.
func (c *Cluster) complete() (*Cluster, error) {
	if c == nil {
		return nil, nil //nolint:nilnil // there is no cluster
	}
	if c.Authentication == nil || c.Authorization == nil {
		return nil, errors.New("incomplete Cluster options: create them with NewAggregated")
	}
	out, authentication := *c, *c.Authentication
	authentication.RemoteKubeConfigFile = c.Kubeconfig
	out.Authentication = &authentication
	return &out, nil
}
