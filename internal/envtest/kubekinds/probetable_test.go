// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds_test

import (
	"crypto/elliptic"
	"crypto/x509/pkix"
	"encoding/base64"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"testing"

	certutil "k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const (
	admissionAPI = "/apis/admissionregistration.k8s.io/v1/"
	nativeCSRs   = "/apis/certificates.k8s.io/v1/certificatesigningrequests"
	namespaceAPI = "/api/v1/namespaces/"
	nodeAPI      = "/api/v1/nodes"
	dry          = "?dryRun=All"

	// writer may write some kinds, but has none of the special verbs that admission plugins ask for.
	writer = "writer"
	// kubeletUser gets its permissions from the Node authorizer, and trustedKubelet is limited only by admission.
	kubeletUser    = "system:node:a system:nodes"
	trustedKubelet = kubeletUser + " system:masters"
)

// scenario holds the objects and the probes of a comparison.
type scenario struct {
	*testing.T
	// webhook is a URL whose certificate the servers do not trust.
	webhook string
}

func newScenario(t *testing.T) scenario {
	server := httptest.NewTLSServer(http.NotFoundHandler())
	t.Cleanup(server.Close)
	return scenario{t, server.URL}
}

func (s scenario) csr(name, signer, commonName, organization string) string {
	request, err := certutil.MakeCSR(ts.ECDSAKey(s.T, elliptic.P256()), &pkix.Name{CommonName: commonName, Organization: []string{organization}}, nil, nil)
	require.NoError(s, err)
	return fmt.Sprintf("{metadata: {name: %s}, spec: {signerName: %s, usages: [digital signature, client auth], request: %s}}",
		name, signer, base64.StdEncoding.EncodeToString(request))
}

func post(path, body string) probe  { return probe{method: "POST", path: path, body: body} }
func patch(path, body string) probe { return probe{method: "PATCH", path: path, body: body} }
func get(path string) probe         { return probe{method: "GET", path: path} }

func (p probe) by(user string) probe {
	p.user = user
	return p
}

func (p probe) shows(plugin, effect string) probe {
	p.plugin, p.effect = plugin, effect
	return p
}

func (s scenario) objects() []probe {
	const (
		rbac = "/apis/rbac.authorization.k8s.io/v1/"
		rule = `[{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}]`
	)
	selected := func(name string) string { return "objectSelector: {matchLabels: {for: " + name + "}}" }
	webhook := func(name string) string {
		return fmt.Sprintf("{metadata: {name: a}, webhooks: [{name: %s.example.com, sideEffects: None, admissionReviewVersions: [v1], "+
			"clientConfig: {url: %q}, rules: %s, %s}]}", name, s.webhook, rule, selected(name))
	}
	policy := func(name, rest string) string {
		return fmt.Sprintf("{metadata: {name: a}, spec: {matchConstraints: {resourceRules: %s, %s}, %s}}", rule, selected(name), rest)
	}
	return []probe{
		post(namespaceAPI, `metadata: {name: strict, labels: {pod-security.kubernetes.io/enforce: restricted}}`),
		post(namespaceAPI, `metadata: {name: pool, annotations: {scheduler.alpha.kubernetes.io/node-selector: pool=a,
			scheduler.alpha.kubernetes.io/defaultTolerations: '[{"key": "dedicated", "operator": "Exists"}]'}}`),
		post(core+"serviceaccounts", "metadata: {name: default}"),
		post(namespaceAPI+"strict/serviceaccounts", "metadata: {name: default}"),
		post(namespaceAPI+"pool/serviceaccounts", "metadata: {name: default}"),
		post(namespaceAPI+"pool/limitranges", "{metadata: {name: a}, spec: {limits: [{type: Container, default: {cpu: 123m}}]}}"),
		post(namespaceAPI+"strict/resourcequotas", `{metadata: {name: a}, spec: {hard: {secrets: "0", count/daemonsets.apps: "0"}}}`),
		patch(namespaceAPI+"strict/resourcequotas/a/status",
			`status: {hard: {secrets: "0", count/daemonsets.apps: "0"}, used: {secrets: "0", count/daemonsets.apps: "0"}}`),
		post(nodeAPI, `{metadata: {name: a, labels: {topology.kubernetes.io/zone: east, kubernetes.io/os: linux}},
			status: {allocatable: {cpu: "1", memory: 1Gi}}}`),
		post(nodeAPI, "metadata: {name: b}"),
		post(core+"secrets", "metadata: {name: mounted}"),
		post(core+"secrets", "metadata: {name: other}"),
		post(core+"pods", `{metadata: {name: bound}, spec: {nodeName: a, volumes: [{name: v, secret: {secretName: mounted}}],
			containers: [{name: c, image: i, resources: {requests: {cpu: 100m}}}]}}`),
		post(core+"pods", "{metadata: {name: shared}, spec: {nodeName: a, resources: {requests: {cpu: 100m}}, "+container+"}}"),
		post(core+"persistentvolumeclaims", "{metadata: {name: bound}, "+claimSpec+"}"),
		patch(core+"persistentvolumeclaims/bound/status", "status: {phase: Bound}"),
		post("/apis/storage.k8s.io/v1/storageclasses",
			`{metadata: {name: usual, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}, provisioner: example.com/a}`),
		post("/apis/networking.k8s.io/v1/ingressclasses",
			`{metadata: {name: usual, annotations: {ingressclass.kubernetes.io/is-default-class: "true"}}, spec: {controller: example.com/a}}`),
		post(nativeCSRs, s.csr("pending", "example.com/a", "a", "a")),
		post(rbac+"clusterroles", `{metadata: {name: writer}, rules: [{apiGroups: ["*"], verbs: [create, patch],
			resources: [configmaps, clustertrustbundles, certificatesigningrequests/approval, certificatesigningrequests/status]}]}`),
		post(rbac+"clusterrolebindings", "{metadata: {name: writer}, roleRef: {kind: ClusterRole, name: writer}, subjects: [{kind: User, name: writer}]}"),
		post(admissionAPI+"mutatingwebhookconfigurations", webhook("mutating")),
		post(admissionAPI+"validatingwebhookconfigurations", webhook("validating")),
		post(admissionAPI+"validatingadmissionpolicies", policy("refusal", `validations: [{expression: "false"}]`)),
		post(admissionAPI+"validatingadmissionpolicybindings", "{metadata: {name: a}, spec: {policyName: a, validationActions: [Deny]}}"),
		post(mutatingPolicies, policy("change", `reinvocationPolicy: Never,
			mutations: [{patchType: ApplyConfiguration, applyConfiguration: {expression: 'Object{data: {"changed": "yes"}}'}}]`)),
		post(admissionAPI+"mutatingadmissionpolicybindings", "{metadata: {name: a}, spec: {policyName: a}}"),
	}
}

func (s scenario) probes() []probe {
	return slices.Concat(s.podProbes(), s.admissionProbes(), s.nodeProbes(), s.otherProbes())
}

func (scenario) podProbes() []probe {
	pod := func(namespace, spec string) probe {
		return post(namespaceAPI+namespace+"/pods"+dry, "{metadata: {name: a}, spec: {"+spec+"}}")
	}
	return []probe{
		pod("default", container).shows("ServiceAccount", "/var/run/secrets/kubernetes.io/serviceaccount"),
		pod("default", container).shows("AlwaysPullImages", `"imagePullPolicy":"Always"`),
		pod("default", container).shows("DefaultTolerationSeconds", `"tolerationSeconds":300`),
		pod("pool", container).shows("LimitRanger", "123m"),
		pod("pool", container).shows("PodNodeSelector", `"pool":"a"`),
		pod("pool", container).shows("PodTolerationRestriction", "dedicated"),
		pod("strict", container).shows("PodSecurity", "violates PodSecurity"),
		pod("default", "containers: [{name: c, image: banned}]").shows("ImagePolicyWebhook", "rejected by webhook backend"),
		pod("default", container+", priorityClassName: missing").shows("Priority", "no PriorityClass"),
		pod("default", container+", runtimeClassName: missing").shows("RuntimeClass", "pod rejected"),
		pod("default", container+", nodeName: a").shows("PodTopologyLabels", "east"),
		pod("default", "containers: [{name: c, image: i, resources: {limits: {example.com/gpu: 1}}}]").
			shows("ExtendedResourceToleration", `"key":"example.com/gpu"`),
		pod("default", container+", affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: zone}]}}").
			shows("LimitPodHardAntiAffinityTopology", "only key kubernetes.io/hostname"),
		patch(core+"pods/bound/resize"+dry, `spec: {containers: [{name: c, image: i, resources: {requests: {cpu: "2"}}}]}`).
			shows("PodResizeValidator", "allocatable"),
		patch(core+"pods/shared/resize"+dry, "spec: {resources: {requests: {cpu: 200m}}}").shows("NodeDeclaredFeatureValidator", "requires features"),
	}
}

func (s scenario) admissionProbes() []probe {
	labeled := func(value string) probe {
		return post(core+"configmaps"+dry, "metadata: {name: a, labels: {for: "+value+"}}")
	}
	event := func(object string) string {
		return "{metadata: {generateName: generated-}, involvedObject: {namespace: default, name: " + object + "-ATTEMPT}}"
	}
	afterEvents := func(object string) probe {
		return probe{method: "POST", path: core + "events", body: event(object), before: []string{event("a"), event("a")}}
	}
	claim := post(core+"persistentvolumeclaims"+dry, "{metadata: {name: a}, "+claimSpec+"}")
	return []probe{
		labeled("nothing").shows("AlwaysAdmit", "201 "),
		labeled("mutating").shows("MutatingAdmissionWebhook", "mutating.example.com"),
		labeled("validating").shows("ValidatingAdmissionWebhook", "validating.example.com"),
		labeled("change").shows("MutatingAdmissionPolicy", `"changed":"yes"`),
		labeled("refusal").shows("ValidatingAdmissionPolicy", "denied request"),
		post(namespaceAPI+"new/configmaps", "metadata: {generateName: generated-}").shows("NamespaceAutoProvision", "201 "),
		post(namespaceAPI+"missing/configmaps"+dry, "metadata: {name: a}").shows("NamespaceExists", "404 "),
		probe{method: "DELETE", path: namespaceAPI + "default" + dry}.shows("NamespaceLifecycle", "may not be deleted"),
		post(namespaceAPI+"strict/secrets"+dry, "metadata: {name: a}").shows("ResourceQuota", "exceeded quota"),
		post("/apis/apps/v1/namespaces/strict/daemonsets"+dry, workload("a", "")).shows("ResourceQuota", "exceeded quota"),
		post(nodeAPI+dry, "metadata: {name: c}").shows("TaintNodesByCondition", "node.kubernetes.io/not-ready"),
		afterEvents("a").shows("EventRateLimit", "429 "),
		afterEvents("b").shows("EventRateLimit", "201 "),
		claim.shows("DefaultStorageClass", "usual"),
		claim.shows("StorageObjectInUseProtection", "pvc-protection"),
		patch(core+"persistentvolumeclaims/bound"+dry, "spec: {resources: {requests: {storage: 100Gi}}}").
			shows("PersistentVolumeClaimResize", "only dynamically provisioned"),
		// Only the configuration with all APIs has this kind.
		post("/apis/scheduling.k8s.io/v1beta1/namespaces/default/podgroups"+dry, "{metadata: {name: a}, spec: {schedulingPolicy: {basic: {}}}}").
			shows("PodGroupProtection", ""),
		post(core+"configmaps"+dry, `metadata: {name: a, ownerReferences: [{apiVersion: v1, kind: Pod, name: a, uid: "1", blockOwnerDeletion: true}]}`).
			by(writer).shows("OwnerReferencesPermissionEnforcement", "403 "),
		patch(nativeCSRs+"/pending/approval"+dry, `status: {conditions: [{type: Approved, status: "True"}]}`).
			by(writer).shows("CertificateApproval", "not permitted to approve"),
		patch(nativeCSRs+"/pending/status"+dry, `status: {conditions: [{type: Failed, status: "True"}]}`).
			by(writer).shows("CertificateSigning", "not permitted to sign"),
		post(stableBundles+dry, fmt.Sprintf(`{metadata: {name: "example.com:a:b"}, spec: {signerName: example.com/a, trustBundle: %q}}`, newRoot(s.T))).
			by(writer).shows("ClusterTrustBundleAttest", "not permitted to attest"),
		post(nativeCSRs+dry, s.csr("a", "kubernetes.io/kube-apiserver-client", "a", "system:masters")).
			shows("CertificateSubjectRestriction", "is not allowed"),
		post("/apis/networking.k8s.io/v1/namespaces/default/ingresses"+dry, "{metadata: {name: a}, spec: {rules: [{host: example.com}]}}").
			shows("DefaultIngressClass", "usual"),
		post(core+"services"+dry, "{metadata: {name: a}, spec: {clusterIP: None, externalIPs: [192.0.2.1], ports: [{port: 80}]}}").
			shows("DenyServiceExternalIPs", "403 "),
	}
}

func (s scenario) nodeProbes() (all []probe) {
	const (
		leases        = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"
		kubeletSigner = "kubernetes.io/kube-apiserver-client-kubelet"
	)
	for _, p := range []probe{
		patch(nodeAPI+"/b"+dry, "metadata: {labels: {a: b}}").shows("NodeRestriction", "not allowed to modify node"),
		patch(nodeAPI+"/a"+dry, "metadata: {labels: {a: b}}").shows("NodeRestriction", "200 "),
		post(core+"pods"+dry, "{metadata: {name: a}, spec: {"+container+"}}").shows("NodeRestriction", "mirror pods"),
		post(leases+dry, "metadata: {name: a}").shows("NodeRestriction", "201 "),
		post(leases+dry, "metadata: {name: b}").shows("NodeRestriction", "same name"),
		post(nativeCSRs+dry, s.csr("a", kubeletSigner, "system:node:a", "system:nodes")).shows("NodeRestriction", "201 "),
		post(nativeCSRs+dry, s.csr("a", kubeletSigner, "system:node:b", "system:nodes")).shows("NodeRestriction", "CN=system:node:a"),
		post("/apis/storage.k8s.io/v1/csinodes"+dry, "{metadata: {name: b}, spec: {drivers: []}}").shows("NodeRestriction", "same name"),
		post(core+"serviceaccounts/default/token", "spec: {}").shows("NodeRestriction", "not bound to a pod"),
		get(core + "secrets/mounted"),
		get(core + "secrets/other"),
	} {
		all = append(all, p.by(trustedKubelet), p.by(kubeletUser).shows("", ""))
	}
	return all
}

func (scenario) otherProbes() []probe {
	return []probe{
		get(core + "secrets/other").by("nobody"),
		get(stableBundles + "/missing").by("nobody"),
		get("/livez/ping").by("anonymous"),
		get("/livez/ping").by("nobody"),
		post(core+"configmaps"+dry, "metadata: {name: a}").by(writer),
		post("/apis/authorization.k8s.io/v1/subjectaccessreviews",
			`spec: {user: "system:node:a", groups: ["system:nodes"], resourceAttributes: {verb: create, resource: events}}`),
		get(core + "serviceaccounts?shardSelector=" + url.QueryEscape("shardRange(object.metadata.uid, '0x0000000000000000', '0x0000000000000001')")),
		get("/.well-known/openid-configuration"),
		get("/openid/v1/jwks"),
	}
}
