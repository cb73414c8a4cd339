// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"
	schedulingv1beta1 "k8s.io/api/scheduling/v1beta1"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	cliflag "k8s.io/component-base/cli/flag"
	"k8s.io/kubernetes/pkg/controlplane/reconcilers"
	"k8s.io/kubernetes/pkg/features"
	kubeoptions "k8s.io/kubernetes/pkg/kubeapiserver/options"
	"k8s.io/kubernetes/plugin/pkg/admission/defaulttolerationseconds"
	netutils "k8s.io/utils/net"

	"github.com/pinnace-io/pinnace/internal/envtest/assumptions"
	"github.com/pinnace-io/pinnace/internal/envtest/kubekinds/simulation"
	"github.com/pinnace-io/pinnace/internal/envtest/testkinds"
)

// minServiceAddresses is the smallest range that kube-apiserver accepts.
const minServiceAddresses = 8

// projectionNodes is the default number of simulated nodes with --daemonset-namespaces.
const projectionNodes = 3

// Options implements testkinds.Options.
type Options struct {
	simulatedNodes int
	runtimeConfig  cliflag.ConfigurationMap

	clusterNodes                                           int
	strictReferences, assumeHelmTests, skipServiceWebhooks bool
	assumed                                                assumptions.Log

	serviceRanges      string
	nodePorts          utilnet.PortRange
	advertiseAddress   net.IP
	kubernetesNodePort int
	endpointReconciler string

	issuers, keyFiles       []string
	signingKeyFile, jwksURI string
	lookUpTokens            bool
	maxTokenExpiration      time.Duration
	extendTokenExpiration   bool

	hostsAggregated bool
	aggregated      testkinds.Aggregated

	proxyClient                       genericoptions.CertKey
	rejectRedirects, routeToEndpoints bool
}

// NewOptions returns the settings with which controller-runtime's envtest starts kube-apiserver.
func NewOptions(simulatedNodes int) *Options {
	return &Options{
		simulatedNodes: simulatedNodes, runtimeConfig: cliflag.ConfigurationMap{},
		nodePorts: kubeoptions.DefaultServiceNodePortRange,
		issuers:   []string{"https://kubernetes.default.svc"}, extendTokenExpiration: true, rejectRedirects: true,
		lookUpTokens: true, endpointReconciler: string(reconcilers.LeaseEndpointReconcilerType),
	}
}

// Defaults implements options.TestKinds for the pinnace program, in which flags set the options.
type Defaults struct{}

// NewOptions implements options.TestKinds.
func (Defaults) NewOptions() testkinds.Options { return NewOptions(0) }

// AddFlags implements testkinds.Options. All flags but the first seven are kube-apiserver's. No command prints their help.
func (o *Options) AddFlags(flags *pflag.FlagSet) {
	flags.IntVar(&o.simulatedNodes, "simulated-nodes", o.simulatedNodes, "")
	flags.BoolVar(&o.strictReferences, "strict-references", o.strictReferences, "")
	flags.BoolVar(&o.assumeHelmTests, "assume-helm-tests", false, "")
	flags.BoolVar(&o.skipServiceWebhooks, "skip-service-webhooks", false, "")
	flags.BoolVar(&o.hostsAggregated, "aggregated", o.hostsAggregated, "")
	flags.StringVar(&o.aggregated.GroupSuffix, "api-group-suffix", "", "")
	flags.StringSliceVar(&o.aggregated.DaemonSetNamespaces, "daemonset-namespaces", nil, "")
	flags.StringSliceVar(&o.aggregated.DaemonSetExemptWebhooks, "daemonset-exempt-webhooks", nil, "")
	flags.Var(&o.runtimeConfig, "runtime-config", "")
	flags.StringVar(&o.serviceRanges, "service-cluster-ip-range", "", "")
	flags.Var(&o.nodePorts, "service-node-port-range", "")
	flags.IPVar(&o.advertiseAddress, "advertise-address", nil, "")
	flags.IntVar(&o.kubernetesNodePort, "kubernetes-service-node-port", 0, "")
	flags.StringVar(&o.endpointReconciler, "endpoint-reconciler-type", o.endpointReconciler, "")
	flags.StringVar(&o.jwksURI, "service-account-jwks-uri", "", "")
	flags.BoolVar(&o.lookUpTokens, "service-account-lookup", o.lookUpTokens, "")
	flags.StringArrayVar(&o.issuers, "service-account-issuer", o.issuers, "")
	flags.StringArrayVar(&o.keyFiles, "service-account-key-file", nil, "")
	flags.StringVar(&o.signingKeyFile, "service-account-signing-key-file", "", "")
	flags.DurationVar(&o.maxTokenExpiration, "service-account-max-token-expiration", 0, "")
	flags.BoolVar(&o.extendTokenExpiration, "service-account-extend-token-expiration", o.extendTokenExpiration, "")
	flags.StringVar(&o.proxyClient.CertFile, "proxy-client-cert-file", "", "")
	flags.StringVar(&o.proxyClient.KeyFile, "proxy-client-key-file", "", "")
	flags.BoolVar(&o.rejectRedirects, "aggregator-reject-forwarding-redirect", o.rejectRedirects, "")
	flags.BoolVar(&o.routeToEndpoints, "enable-aggregator-routing", false, "")
	defaulttolerationseconds.RegisterFlags(flags)
}

// SetAggregated sets the default of --aggregated.
func (o *Options) SetAggregated(enabled bool) { o.hostsAggregated = enabled }

// Aggregated implements testkinds.Options.
func (o *Options) Aggregated() *testkinds.Aggregated {
	if !o.hostsAggregated {
		return nil
	}
	return &o.aggregated
}

// ProxyClient implements testkinds.Options.
func (o *Options) ProxyClient() *genericoptions.CertKey { return &o.proxyClient }

// Validate implements testkinds.Options.
func (o *Options) Validate() (errs []error) {
	if o.simulatedNodes < 0 || o.simulatedNodes > simulation.MaxNodes {
		errs = append(errs, fmt.Errorf("the number of simulated nodes must be between 0 and %d", simulation.MaxNodes))
	}
	if err := o.validateCluster(); err != nil {
		errs = append(errs, err)
	}
	if !o.hostsAggregated && o.aggregated.GroupSuffix != "" {
		errs = append(errs, errors.New("--api-group-suffix needs --aggregated"))
	}
	if !o.hostsAggregated && len(o.aggregated.DaemonSetNamespaces) > 0 {
		errs = append(errs, errors.New("--daemonset-namespaces needs --aggregated"))
	}
	if _, err := o.parseServiceRanges(); err != nil {
		errs = append(errs, fmt.Errorf("--service-cluster-ip-range: %w", err))
	}
	if enabled, err := o.enabledResources(); err != nil {
		errs = append(errs, fmt.Errorf("--runtime-config: %w", err))
	} else if gv := schedulingv1beta1.SchemeGroupVersion; o.simulatedNodes > 0 &&
		utilfeature.DefaultFeatureGate.Enabled(features.WorkloadWithJob) && !enabled.GroupVersionConfigs[gv] {
		errs = append(errs, fmt.Errorf("with the feature gate %s, --simulated-nodes needs --runtime-config=%s=true", features.WorkloadWithJob, gv))
	} else if o.clusterNodes > 0 && utilfeature.DefaultFeatureGate.Enabled(features.GenericWorkload) && !enabled.GroupVersionConfigs[gv] {
		errs = append(errs, fmt.Errorf("with the feature gate %s, a test cluster needs --runtime-config=%s=true", features.GenericWorkload, gv))
	}
	if port := o.kubernetesNodePort; port != 0 && !o.nodePorts.Contains(port) {
		errs = append(errs, fmt.Errorf("--kubernetes-service-node-port must be in the range %s", o.nodePorts))
	}
	if known := reconcilers.AllTypes.Names(); !slices.Contains(known, o.endpointReconciler) {
		errs = append(errs, fmt.Errorf("--endpoint-reconciler-type must be one of %s", strings.Join(known, ", ")))
	}
	if uri, err := url.Parse(o.jwksURI); o.jwksURI != "" && (err != nil || uri.Scheme != "https") {
		errs = append(errs, errors.New("--service-account-jwks-uri must be an HTTPS URL"))
	}
	if o.maxTokenExpiration != 0 && o.maxTokenExpiration < time.Hour {
		errs = append(errs, errors.New("--service-account-max-token-expiration must be at least 1h"))
	}
	if (o.proxyClient.CertFile == "") != (o.proxyClient.KeyFile == "") {
		errs = append(errs, errors.New("--proxy-client-cert-file and --proxy-client-key-file must be set together"))
	}
	return errs
}

func (o *Options) parseServiceRanges() ([]*net.IPNet, error) {
	ranges, err := netutils.ParseCIDRs(strings.Split(cmp.Or(o.serviceRanges, kubeoptions.DefaultServiceIPCIDR.String()), ","))
	if err != nil {
		return nil, err
	}
	if dualStack, _ := netutils.IsDualStackCIDRs(ranges); len(ranges) > 2 || (len(ranges) == 2 && !dualStack) {
		return nil, errors.New("must have at most one range for each IP family")
	}
	for _, cidr := range ranges {
		if ones, bits := cidr.Mask.Size(); bits-ones > 64 || netutils.RangeSize(cidr) < minServiceAddresses {
			return nil, fmt.Errorf("%s must have at least %d addresses, and at most 64 host bits", cidr, minServiceAddresses)
		}
	}
	return ranges, nil
}
