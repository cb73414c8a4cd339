// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package configcheck

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/apis/apiserver"
	"sigs.k8s.io/yaml"
)

// kubePlugins are the admission plugins of kube-apiserver.
const kubePlugins = `AlwaysAdmit AlwaysDeny AlwaysPullImages CertificateApproval CertificateSigning CertificateSubjectRestriction
	ClusterTrustBundleAttest DefaultIngressClass DefaultStorageClass DefaultTolerationSeconds DenyServiceExternalIPs EventRateLimit
	ExtendedResourceToleration ImagePolicyWebhook LimitPodHardAntiAffinityTopology LimitRanger MutatingAdmissionPolicy
	MutatingAdmissionWebhook NamespaceAutoProvision NamespaceExists NamespaceLifecycle NodeDeclaredFeatureValidator NodeRestriction
	OwnerReferencesPermissionEnforcement PersistentVolumeClaimResize PodGroupProtection PodNodeSelector PodResizeValidator PodSecurity
	PodTolerationRestriction PodTopologyLabels Priority ResourceQuota RuntimeClass ServiceAccount StorageObjectInUseProtection
	TaintNodesByCondition ValidatingAdmissionPolicy ValidatingAdmissionWebhook`

// Admission refuses the entries of an AdmissionConfiguration that k8s.io/apiserver would ignore. An entry can be for one of the
// registered plugins, or for any plugin of kube-apiserver.
func Admission(content []byte, registered []string) error {
	if hasLegacyFormat(content) {
		return nil
	}
	configuration, err := Decode[apiserver.AdmissionConfiguration](content)
	if err != nil {
		return err
	}
	var errs field.ErrorList
	known := append(strings.Fields(kubePlugins), registered...)
	seen := map[string]bool{}
	for i, plugin := range configuration.Plugins {
		switch path := field.NewPath("plugins").Index(i).Child("name"); {
		case !slices.Contains(known, plugin.Name):
			errs = append(errs, field.Invalid(path, plugin.Name, "neither this server nor kube-apiserver has such a plugin; correct the name, or remove the entry"))
		case seen[plugin.Name]:
			errs = append(errs, field.Invalid(path, plugin.Name, "only the first entry of a plugin applies; merge them"))
		}
		seen[plugin.Name] = true
	}
	return errs.ToAggregate()
}

// hasLegacyFormat reports whether the file is the configuration of ImagePolicyWebhook or PodNodeSelector, without a kind.
func hasLegacyFormat(content []byte) bool {
	var legacy struct {
		Kind            string    `json:"kind"`
		ImagePolicy     *struct{} `json:"imagePolicy"`
		PodNodeSelector *struct{} `json:"podNodeSelectorPluginConfig"`
	}
	return yaml.Unmarshal(content, &legacy) == nil && legacy.Kind == "" && (legacy.ImagePolicy != nil || legacy.PodNodeSelector != nil)
}
