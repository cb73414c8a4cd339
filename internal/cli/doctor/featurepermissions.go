// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/pinnace-io/pinnace/internal/pki/signers"
)

// featureRemedy names the chart value and the kustomize component that grant the permissions of a feature.
func (insp *inspection) featureRemedy(value, component string) string {
	upgrade := "upgrade the Helm release with " + value
	if insp.release != "" {
		return upgrade
	}
	return upgrade + ", or adapt and apply the RBAC rules of artifacts/components/" + component
}

// leasePermissions returns the permissions for the leader election of the named controllers.
func (insp *inspection) leasePermissions(controllers string) []permission {
	create := permission{group: "coordination.k8s.io", resource: "leases", namespace: insp.Service.Namespace, verbs: []string{"create"}}
	renew := create
	renew.name = insp.Service.Name + "-" + controllers
	renew.verbs = []string{"get", "update"}
	return []permission{create, renew}
}

// keyPermission returns the permission for a Secret that the server creates with server-side apply.
func (insp *inspection) keyPermission(secret string) permission {
	return permission{resource: "secrets", namespace: insp.Service.Namespace, name: secret, verbs: []string{"get", "create", "patch"}}
}

func eventPermission(namespace string) permission {
	return permission{resource: "events", namespace: namespace, verbs: []string{"create", "patch"}}
}

// projectionRequirements returns the permissions that --daemonset-namespaces needs.
func (insp *inspection) projectionRequirements(ctx context.Context, pod serverPod) []requirement {
	namespaces := pod.listFlag("--daemonset-namespaces")
	if len(namespaces) == 0 {
		return nil
	}
	remedy := insp.featureRemedy("the namespaces in daemonSetNamespaces", "daemonsets")
	copies := requirement{impact: "renamed DaemonSets run no pods there", remedy: remedy}
	events := requirement{impact: "it cannot record Events for DaemonSets", status: Warning, remedy: remedy}
	deleted := requirement{
		impact: "there is no such namespace, so Helm can neither upgrade nor roll back the release",
		remedy: "remove the namespace from daemonSetNamespaces, or create it and then upgrade the release",
	}
	for _, namespace := range namespaces {
		if len(validation.IsDNS1123Label(namespace)) > 0 {
			continue // a reference to a variable whose value is not in the pod spec
		}
		daemonSets := permission{
			group: appsv1.GroupName, resource: "daemonsets", namespace: namespace,
			verbs: []string{"get", "list", "watch", "create", "update", "delete"},
		}
		if _, err := insp.Kube.CoreV1().Namespaces().Get(ctx, namespace, metav1.GetOptions{}); apierrors.IsNotFound(err) {
			deleted.needs = append(deleted.needs, daemonSets, eventPermission(namespace))
			continue
		}
		copies.needs = append(copies.needs, daemonSets)
		events.needs = append(events.needs, eventPermission(namespace))
	}
	return []requirement{
		{
			needs:  []permission{insp.keyPermission("pinnace-projection")},
			impact: "it cannot store the key that authorizes DaemonSets, and does not start", remedy: remedy,
		},
		{needs: insp.leasePermissions("daemonsets"), impact: "it cannot elect a leader, so renamed DaemonSets run no pods", remedy: remedy},
		copies, deleted, events,
	}
}

// signerRequirements returns the permissions that --signers-config needs.
func (insp *inspection) signerRequirements(ctx context.Context, pod serverPod) []requirement {
	remedy := insp.featureRemedy("the configuration in signersConfig", "signers")
	var out []requirement
	if pod.flag("--signers-config") != "" {
		out = []requirement{
			{needs: insp.leasePermissions("certificates"), impact: "it cannot elect a leader, so it signs no CSRs", remedy: remedy},
			{
				needs:  []permission{insp.keyPermission(insp.Service.Name + "-database")},
				impact: "it cannot tie its CAs to their database, and does not start", remedy: remedy,
			},
			{
				needs:  []permission{eventPermission(metav1.NamespaceDefault)},
				impact: "it cannot record Events for CSRs", status: Warning, remedy: remedy,
			},
		}
	}
	// The signers and native-csrs checks report these errors.
	_, content, _ := insp.signersFile(ctx, pod)
	config, err := signers.Read(content)
	if len(content) == 0 || err != nil {
		// The CertificateAuthorities show only a part of the configuration.
		inEffect, _ := insp.renamedSigners(ctx)
		return append(out, insp.nativeRequirements(inEffect)...)
	}
	generated := requirement{impact: "it cannot store its CAs, and does not start", remedy: remedy}
	provided := requirement{impact: "it cannot keep a copy of an intermediate CA for a rotation", status: Warning, remedy: remedy}
	for _, authority := range config.Authorities {
		secret := insp.keyPermission(insp.Service.Name + "-ca-" + authority.Name)
		if authority.CertificateFile != "" && authority.ExternalKey == nil {
			provided.needs = append(provided.needs, secret)
		} else {
			generated.needs = append(generated.needs, secret)
		}
	}
	out = append(out, generated, provided, insp.podSignerRequirement(config.PodSigners), insp.deniedPodsRequirement(config.PodSigners))
	if pod.flag("--api-group-suffix") == "" {
		return out // in a takeover, the native CSRs are the server's own
	}
	var configured []configuredSigner
	for _, s := range config.Signers {
		configured = append(configured, configuredSigner{
			name: s.SignerName, authority: s.Authority, native: s.NativeRequests, approves: len(s.Approval) > 0,
		})
	}
	return slices.Concat(out, insp.nativeRequirements(configured))
}

func (insp *inspection) podSignerRequirement(podSigners []signers.PodSigner) requirement {
	if len(podSigners) == 0 {
		return requirement{}
	}
	const requests = "podcertificaterequests"
	out := requirement{
		needs:  []permission{nativePermission(requests, "", "", "list", "watch"), nativePermission(requests, "status", "", "update")},
		impact: "its pod signers issue no certificates", remedy: insp.featureRemedy("the signer in signersConfig", "pod-signers"),
	}
	for _, s := range podSigners {
		out.needs = append(out.needs,
			nativePermission("signers", "", s.SignerName, "sign", "attest"),
			bundlePermission(s.SignerName, s.Authority))
	}
	return out
}

func (insp *inspection) deniedPodsRequirement(podSigners []signers.PodSigner) requirement {
	if len(podSigners) == 0 {
		return requirement{}
	}
	return requirement{
		needs: []permission{
			{resource: "pods", verbs: []string{"get"}},
			{resource: "configmaps", namespace: insp.Service.Namespace, name: insp.denialRecord().Name(), verbs: []string{"get", "create", "patch"}},
		},
		impact: "it cannot keep track of the pods that it has denied a certificate", status: Warning,
		remedy: insp.featureRemedy("the signer in signersConfig", "pod-signers"),
	}
}

// backupRequirements returns the permission that --backup-cronjob needs.
func (insp *inspection) backupRequirements(pod serverPod) []requirement {
	name := pod.flag("--backup-cronjob")
	if name == "" {
		return nil
	}
	return []requirement{{
		needs:  []permission{{group: "batch", resource: "cronjobs", namespace: insp.Service.Namespace, name: name, verbs: []string{"get"}}},
		impact: "its metrics show no backups", status: Warning, remedy: "grant the permission, as the chart's backup.schedule does",
	}}
}
