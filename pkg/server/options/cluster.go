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

	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
	"github.com/pinnace-io/pinnace/pkg/admission"
)

const (
	// DefaultService is the Service that the APIServices in the default manifests refer to.
	DefaultService = "pinnace-system/pinnace"
	// DefaultServingSecret is the Secret that stores the generated serving certificate.
	DefaultServingSecret = "pinnace-serving"
	// aggregatedShutdownDelay is how long the server keeps serving after shutdown begins. It gives kube-aggregator time to
	// observe that the pod has left the Service's endpoints.
	aggregatedShutdownDelay = 10 * time.Second
)

// Cluster configures aggregated mode, in which the host cluster's kube-apiserver provides authentication, authorization,
// Namespaces and admission configuration.
type Cluster struct {
	// Kubeconfig is the path of the host cluster's kubeconfig. If empty, the pod's service account is used.
	Kubeconfig string
	// GroupSuffix renames the served groups: with "pinnace.dev", apps becomes apps.pinnace.dev. If empty, groups keep their names.
	GroupSuffix string
	// Service is the namespace/name of the Service through which kube-aggregator reaches the server. The generated serving
	// certificate is valid for its DNS names.
	Service string
	// ServingSecret names the Secret, in the Service's namespace, that stores the generated serving certificate. It is
	// unused with --tls-cert-file.
	ServingSecret string
	// BackupCronJob names the CronJob, in the Service's namespace, that the backup metrics describe. It may be empty.
	BackupCronJob string
	// AnyProxy allows any certificate from the front proxy CA to assert an identity if the cluster's
	// requestheader-allowed-names is empty.
	AnyProxy bool

	// Authentication and Authorization configure delegation to the host cluster. Both connect with the Kubeconfig file.
	Authentication *genericoptions.DelegatingAuthenticationOptions
	Authorization  *genericoptions.DelegatingAuthorizationOptions
}

// NewAggregated returns the default options of aggregated mode. The server listens on all interfaces, delegates
// authentication and authorization to the cluster, and applies the cluster's admission policies and webhooks.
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
	o.Controllers = nil // the host cluster runs these controllers
	o.SecureServing.BindAddress = net.IPv4zero
	o.Admission.Plugins = admission.ClusterPlugins()
	o.Admission.RecommendedPluginOrder = admission.ClusterOrder()
	o.Admission.DefaultOffPlugins = nil
	o.Features.EnablePriorityAndFairness = true
	o.ServerRun.ShutdownDelayDuration = aggregatedShutdownDelay
	return o, nil
}

// ServiceName splits Service into its namespace and name.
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
	flags.StringVar(&c.BackupCronJob, "backup-cronjob", c.BackupCronJob,
		"CronJob that backs up the server, for the backup metrics. It is in the namespace of --service.")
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
	errs := kubegroups.ValidateSuffix(c.GroupSuffix)
	namespace, name := c.ServiceName()
	if len(validation.ValidateNamespaceName(namespace, false)) > 0 || len(utilvalidation.IsDNS1035Label(name)) > 0 {
		errs = append(errs, fmt.Errorf("--service %q must be a namespace and a name, such as %s", c.Service, DefaultService))
	}
	if len(validation.NameIsDNSSubdomain(c.ServingSecret, false)) > 0 {
		errs = append(errs, fmt.Errorf("--serving-secret %q is not a valid Secret name", c.ServingSecret))
	}
	if c.BackupCronJob != "" && len(validation.NameIsDNSSubdomain(c.BackupCronJob, false)) > 0 {
		errs = append(errs, fmt.Errorf("--backup-cronjob %q is not a valid CronJob name", c.BackupCronJob))
	}
	return append(errs, c.validateDelegation()...)
}

// validateDelegation checks the delegation options, most of which k8s.io/apiserver does not validate.
func (c *Cluster) validateDelegation() []error {
	errs := upstreamWithFlag("--authentication-*", c.Authentication.Validate())
	for _, ttl := range []struct {
		flag  string
		value time.Duration
	}{
		{"--authentication-token-webhook-cache-ttl", c.Authentication.CacheTTL},
		{"--authorization-webhook-cache-authorized-ttl", c.Authorization.AllowCacheTTL},
		{"--authorization-webhook-cache-unauthorized-ttl", c.Authorization.DenyCacheTTL},
	} {
		if ttl.value < 0 {
			errs = append(errs, fmt.Errorf("%s %s must not be negative; 0 disables the cache", ttl.flag, ttl.value))
		}
	}
	if _, err := path.NewAuthorizer(c.Authorization.AlwaysAllowPaths); err != nil {
		errs = append(errs, fmt.Errorf("--authorization-always-allow-paths: %w", err))
	}
	return append(errs, upstreamWithFlag("--authorization-*", c.Authorization.Validate())...)
}

func (c *Cluster) complete() (*Cluster, error) {
	if c == nil {
		return nil, nil // standalone mode
	}
	if c.Authentication == nil || c.Authorization == nil {
		return nil, errors.New("incomplete Cluster options: create them with NewAggregated")
	}
	out, authentication := *c, *c.Authentication
	authentication.RemoteKubeConfigFile = c.Kubeconfig
	out.Authentication = &authentication
	return &out, nil
}
