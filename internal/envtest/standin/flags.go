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

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/server/options"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	cliflag "k8s.io/component-base/cli/flag"

	"github.com/pinnace-io/pinnace/internal/envtest/standin/etcdrole"
	"github.com/pinnace-io/pinnace/internal/envtest/testkinds"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

// kubeFlags holds the flags of kube-apiserver that "pinnace standalone" does not have, and that cannot simply be ignored.
type kubeFlags struct {
	certDir            string
	authorizationModes []string
	runtimeConfig      cliflag.ConfigurationMap
	insecurePort       int
	storageMediaType   string
	storageBackend     string
	// These are the stand-in's own.
	kubeconfigDir, requestedVersion string
	suite                           suiteFlags
	// all also has the flags of "pinnace standalone".
	all *pflag.FlagSet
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
	if s.options.TestKinds() == nil { // otherwise they add it
		universal := pflag.NewFlagSet("", pflag.ContinueOnError)
		s.options.ServerRun.AddUniversalFlags(universal)
		flags.AddFlag(universal.Lookup("emulated-version"))
	}
	flags.IntVar(&s.flags.insecurePort, "insecure-port", 0, "")
	flags.StringVar(&s.flags.storageMediaType, "storage-media-type", "", "")
	flags.StringVar(&s.flags.kubeconfigDir, "kubeconfig-dir", "", "")
	flags.StringVar(&s.flags.requestedVersion, VersionFlag, suiteVersion(), "")
	flags.BoolFunc(endOfSuiteFlag, "", s.recordSuiteFlags)
	flags.BoolVar(&s.options.Etcd.EnableWatchCache, "watch-cache", true, "")
	flags.StringSliceVar(&s.options.Etcd.WatchCacheSizes, "watch-cache-sizes", nil, "")
	if s.options.TestKinds() == nil {
		// These flags concern kinds that this server lacks. Using those is an error of its own.
		etcdrole.IgnoreFlags(flags, `advertise-address endpoint-reconciler-type kubernetes-service-node-port
			service-cluster-ip-range service-node-port-range
			default-not-ready-toleration-seconds default-unreachable-toleration-seconds
			proxy-client-cert-file proxy-client-key-file
			service-account-issuer service-account-jwks-uri service-account-key-file service-account-max-token-expiration
			service-account-signing-key-file`,
			"aggregator-reject-forwarding-redirect enable-aggregator-routing service-account-extend-token-expiration service-account-lookup")
	}
	flags.StringVar(&s.flags.storageBackend, "storage-backend", "", "")
	addIgnoredFlags(flags)
	s.flags.all = pflag.NewFlagSet("", pflag.ContinueOnError)
	for _, set := range sets.FlagSets {
		s.flags.all.AddFlagSet(set)
	}
	return sets
}

// translate applies kube-apiserver's flags to the options, and rejects those whose effect Pinnace cannot provide.
func (s *APIServer) translate() error {
	o, f := s.options, s.flags
	s.userSetsAnonymous = s.anonymousAccess() != f.suite.anonymous
	certKey := &o.SecureServing.ServerCert.CertKey
	if certificate := filepath.Join(f.certDir, "apiserver.crt"); f.certDir != "" && *certKey == (options.CertKey{}) {
		if _, err := os.Stat(certificate); err == nil {
			*certKey = options.CertKey{CertFile: certificate, KeyFile: filepath.Join(f.certDir, "apiserver.key")}
		}
	}
	if proxy := o.Authentication.RequestHeader; proxy.ClientCAFile != "" && len(proxy.AllowedNames) == 0 {
		o.Authentication.AnyProxy = true // as in kube-apiserver
	}

	if !f.all.Changed("controllers") && !s.simulatesCluster() {
		o.Controllers = nil // kube-apiserver runs none, and suites rely on that
	}

	errs := []error{s.selectVersion()}
	if _, err := options.ParseWatchCacheSizes(o.Etcd.WatchCacheSizes); err != nil {
		errs = append(errs, fmt.Errorf("--watch-cache-sizes: %w", err))
	}
	if f.all.Changed("insecure-port") {
		errs = append(errs, errors.New("--insecure-port is not supported, and kube-apiserver no longer has it: "+
			"use controller-runtime v0.9 or later, without InsecureServing and DefaultKubeAPIServerFlags"))
	}
	errs = append(errs, s.selectAuthorizers(), s.flags.checkStorage())
	errs = append(errs, s.checkRuntimeConfig()...)

	// These plugins admit everything, or act only on test kinds.
	irrelevant := strings.Fields(`AlwaysAdmit AlwaysPullImages DefaultIngressClass DefaultStorageClass DefaultTolerationSeconds
		DenyServiceExternalIPs ExtendedResourceToleration ImagePolicyWebhook LimitPodHardAntiAffinityTopology LimitRanger
		MutatingAdmissionPolicy NamespaceExists NodeDeclaredFeatureValidator PersistentVolumeClaimResize
		PodGroupProtection PodNodeSelector PodResizeValidator PodTolerationRestriction PodTopologyLabels Priority
		ResourceQuota RuntimeClass ServiceAccount StorageObjectInUseProtection TaintNodesByCondition ValidatingAdmissionPolicy`)
	missing := strings.Fields("AlwaysDeny EventRateLimit NamespaceAutoProvision OwnerReferencesPermissionEnforcement")
	if o.TestKinds() != nil {
		irrelevant, missing = nil, []string{"AlwaysDeny"}
	}
	o.Admission.DisablePlugins = slices.DeleteFunc(o.Admission.DisablePlugins, func(name string) bool {
		return slices.Contains(irrelevant, name) || slices.Contains(missing, name)
	})
	o.Admission.EnablePlugins = slices.DeleteFunc(o.Admission.EnablePlugins, func(name string) bool {
		if slices.Contains(missing, name) {
			errs = append(errs, fmt.Errorf("--enable-admission-plugins=%s is not supported", name))
		}
		return slices.Contains(irrelevant, name) || slices.Contains(missing, name)
	})
	return errors.Join(errs...)
}

// checkStorage rejects the values that kube-apiserver does not know.
func (f kubeFlags) checkStorage() error {
	if f.storageBackend != "" && f.storageBackend != storagebackend.StorageTypeETCD3 {
		return errors.New("--storage-backend must be etcd3")
	}
	if !slices.Contains([]string{"", runtime.ContentTypeJSON, runtime.ContentTypeYAML, runtime.ContentTypeProtobuf}, f.storageMediaType) {
		return fmt.Errorf("--storage-media-type=%s is unknown", f.storageMediaType)
	}
	return nil
}

// simulatesCluster reports whether the flags ask for more than kube-apiserver does.
func (s *APIServer) simulatesCluster() bool {
	kinds := s.options.TestKinds()
	nodes, _ := s.flags.all.GetInt("simulated-nodes") // only test kinds have this flag
	return nodes > 0 || (kinds != nil && kinds.Aggregated() != nil)
}

// checkRuntimeConfig rejects the entries that disable a served API, or enable one that is missing.
func (s *APIServer) checkRuntimeConfig() []error {
	served := []string{"api/all", "api/ga", "apiextensions.k8s.io/v1"}
	var resources []schema.GroupVersionResource
	for _, group := range s.groups() {
		served = append(served, group.GroupVersion().String())
		for _, gv := range (scheme.Served{Group: group.Group, As: group.GroupVersion()}).GroupVersions() {
			for _, resource := range group.Resources {
				resources = append(resources, gv.WithResource(resource.Plural))
			}
		}
	}
	var errs []error
	if s.options.TestKinds() == nil { // otherwise they check this, once they have their registries
		errs = append(errs, testkinds.CheckEnabledAPIs(s.flags.runtimeConfig, resources))
	}
	for key, value := range s.flags.runtimeConfig {
		api := testkinds.APIName(key)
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
