// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apiserver/pkg/server/options"
	cliflag "k8s.io/component-base/cli/flag"

	"github.com/pinnace-io/pinnace/internal/envtest/standin/etcdrole"
	"github.com/pinnace-io/pinnace/internal/envtest/testkinds"
)

// kubeFlags holds the flags of kube-apiserver that "pinnace standalone" does not have, and that cannot simply be ignored.
type kubeFlags struct {
	certDir            string
	authorizationModes []string
	runtimeConfig      cliflag.ConfigurationMap
	insecurePort       int
	storageMediaType   string
}

// Flags returns the flags of "pinnace standalone", and those of kube-apiserver that the stand-in translates or ignores.
func (s *APIServer) Flags() cliflag.NamedFlagSets {
	var sets cliflag.NamedFlagSets
	s.options.AddFlags(&sets)
	flags := sets.FlagSet(testkinds.FlagSection)
	flags.StringVar(&s.flags.certDir, "cert-dir", "", "")
	flags.StringSliceVar(&s.flags.authorizationModes, "authorization-mode", nil, "")
	if shared := flags.Lookup("runtime-config"); shared != nil {
		s.flags.runtimeConfig = *shared.Value.(*cliflag.ConfigurationMap)
	} else {
		flags.Var(&s.flags.runtimeConfig, "runtime-config", "")
	}
	flags.IntVar(&s.flags.insecurePort, "insecure-port", 0, "")
	flags.StringVar(&s.flags.storageMediaType, "storage-media-type", "", "")
	// These flags concern kubelets, the aggregator, or test kinds that this server lacks. Using those is an error of its own.
	etcdrole.IgnoreFlags(flags, `advertise-address endpoint-reconciler-type kubernetes-service-node-port
		service-cluster-ip-range service-node-port-range
		default-not-ready-toleration-seconds default-unreachable-toleration-seconds
		kubelet-certificate-authority kubelet-client-certificate kubelet-client-key kubelet-preferred-address-types kubelet-timeout
		proxy-client-cert-file proxy-client-key-file
		service-account-issuer service-account-jwks-uri service-account-key-file service-account-max-token-expiration
		service-account-signing-key-file`,
		"aggregator-reject-forwarding-redirect enable-aggregator-routing service-account-extend-token-expiration service-account-lookup")
	// These flags only tune the server.
	etcdrole.IgnoreFlags(flags, `default-watch-cache-size etcd-count-metric-poll-period etcd-db-metric-poll-interval
		etcd-healthcheck-timeout etcd-readycheck-timeout insecure-bind-address
		lease-reuse-duration-seconds storage-backend watch-cache-sizes`,
		"alsologtostderr logtostderr permit-address-sharing permit-port-sharing watch-cache")
	return sets
}

// translate applies kube-apiserver's flags to the options, and rejects those whose effect Pinnace cannot provide.
func (s *APIServer) translate() error {
	o, f := s.options, s.flags
	certKey := &o.SecureServing.ServerCert.CertKey
	if certificate := filepath.Join(f.certDir, "apiserver.crt"); f.certDir != "" && *certKey == (options.CertKey{}) {
		if _, err := os.Stat(certificate); err == nil {
			*certKey = options.CertKey{CertFile: certificate, KeyFile: filepath.Join(f.certDir, "apiserver.key")}
		}
	}
	if proxy := o.Authentication.RequestHeader; proxy.ClientCAFile != "" && len(proxy.AllowedNames) == 0 {
		o.Authentication.AnyProxy = true // as in kube-apiserver
	}

	var errs []error
	if f.insecurePort != 0 {
		errs = append(errs, errors.New("--insecure-port is not supported: use controller-runtime v0.9 or later, without InsecureServing"))
	}
	for _, mode := range distinct(f.authorizationModes) {
		// The Node authorizer has no opinion on the kinds that tests of operators use.
		if mode != "RBAC" && mode != "Node" {
			errs = append(errs, fmt.Errorf("--authorization-mode=%s is not supported: use RBAC, or --authorization-config for webhooks", mode))
		}
	}
	errs = append(errs, s.checkRuntimeConfig()...)

	// These plugins admit everything, or act only on test kinds.
	irrelevant := strings.Fields(`AlwaysAdmit AlwaysPullImages DefaultIngressClass DefaultStorageClass DefaultTolerationSeconds
		DenyServiceExternalIPs ExtendedResourceToleration ImagePolicyWebhook LimitPodHardAntiAffinityTopology LimitRanger
		MutatingAdmissionPolicy NamespaceExists NodeDeclaredFeatureValidator PersistentVolumeClaimResize PersistentVolumeLabel
		PodGroupProtection PodNodeSelector PodResizeValidator PodSecurityPolicy PodTolerationRestriction PodTopologyLabels Priority
		ResourceQuota RuntimeClass ServiceAccount StorageObjectInUseProtection TaintNodesByCondition ValidatingAdmissionPolicy`)
	missing := strings.Fields("AlwaysDeny EventRateLimit NamespaceAutoProvision OwnerReferencesPermissionEnforcement")
	if o.TestKinds() != nil {
		irrelevant, missing = strings.Fields("PersistentVolumeLabel PodSecurityPolicy"), strings.Fields("AlwaysDeny EventRateLimit ImagePolicyWebhook")
	}
	o.Admission.DisablePlugins = slices.DeleteFunc(o.Admission.DisablePlugins, func(name string) bool {
		return slices.Contains(irrelevant, name) || slices.Contains(missing, name)
	})
	o.Admission.EnablePlugins = slices.DeleteFunc(distinct(o.Admission.EnablePlugins), func(name string) bool {
		if slices.Contains(missing, name) {
			errs = append(errs, fmt.Errorf("--enable-admission-plugins=%s is not supported", name))
		}
		return slices.Contains(irrelevant, name) || slices.Contains(missing, name)
	})
	return errors.Join(errs...)
}

// distinct removes repeated values from a list flag. The command line is parsed again after each unknown flag, which repeats them.
func distinct(values []string) []string { return slices.Compact(slices.Sorted(slices.Values(values))) }

// checkRuntimeConfig rejects the entries that disable a served API. Enabling another API has no effect.
func (s *APIServer) checkRuntimeConfig() []error {
	served := []string{"api/all", "api/ga", "apiextensions.k8s.io/v1"}
	for _, group := range s.groups() {
		served = append(served, group.GroupVersion().String())
	}
	var errs []error
	for key, value := range s.flags.runtimeConfig {
		api := strings.TrimPrefix(strings.Replace(key, "api/v1", "v1", 1), "/")
		switch {
		case value == "" || value == "true":
		case value != "false":
			errs = append(errs, fmt.Errorf("--runtime-config: the value of %s must be true or false", key))
		case slices.ContainsFunc(served, func(version string) bool { return strings.HasPrefix(api+"/", version+"/") }):
			errs = append(errs, fmt.Errorf("--runtime-config=%s=false is not supported: served APIs cannot be disabled", key))
		}
	}
	return errs
}
