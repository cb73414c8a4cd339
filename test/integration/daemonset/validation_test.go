// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package daemonset

import (
	"net/http"
	"strings"
	"testing"

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func TestDaemonSetCreateRejected(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	tests := map[string]struct {
		sent   []ts.Mutation
		causes []string
	}{
		"no name": {
			[]ts.Mutation{ts.Metadata("name: null")},
			[]string{
				"metadata.name: Required value: name or generateName is required",
			},
		},
		"a name in upper case with an underscore": {
			[]ts.Mutation{ts.Metadata("name: D_1")},
			[]string{
				`metadata.name: Invalid value: "D_1": ` + ts.MsgSubdomain,
			},
		},
		"a name of 254 characters": {
			[]ts.Mutation{ts.Metadata("name: " + strings.Repeat("n", 254))},
			[]string{
				`metadata.name: Invalid value: "` + strings.Repeat("n", 254) + `": must be no more than 253 characters`,
			},
		},
		"a label with a bad key and a bad value": {
			[]ts.Mutation{ts.Metadata(`labels: {"a b": "-"}`)},
			[]string{
				`metadata.labels: Invalid value: "a b": ` + ts.MsgQualifiedName,
				`metadata.labels: Invalid value: "-": ` + ts.MsgLabelValue,
			},
		},
		"an annotation with a bad key": {
			[]ts.Mutation{ts.Metadata(`annotations: {"a b": c}`)},
			[]string{
				`metadata.annotations: Invalid value: "a b": ` + ts.MsgQualifiedName,
			},
		},
		"finalizers: no domain, a bad domain, orphan with foreground": {
			[]ts.Mutation{ts.Metadata(`finalizers: [nodomain, "a b/c", foregroundDeletion, orphan]`)},
			[]string{
				`metadata.finalizers: Invalid value: "a b/c": prefix part ` + ts.MsgSubdomain,
				`metadata.finalizers: Invalid value: ["nodomain","a b/c","foregroundDeletion","orphan"]: finalizer orphan and foregroundDeletion cannot be both set`,
				`metadata.finalizers[0]: Invalid value: "nodomain": name is neither a standard finalizer name nor is it fully qualified`,
			},
		},
		"owners: an empty one, an event, two controllers": {
			[]ts.Mutation{ts.Metadata(`ownerReferences: [{apiVersion: "", kind: "", name: "", uid: ""}, {apiVersion: v1, kind: Event, name: e, uid: u}, {apiVersion: v1, kind: Pod, name: p, uid: u, controller: true}, {apiVersion: v1, kind: Pod, name: q, uid: v, controller: true}]`)},
			[]string{
				"metadata.ownerReferences[0].apiVersion: Required value: must not be empty",
				"metadata.ownerReferences[0].kind: Required value: must not be empty",
				"metadata.ownerReferences[0].name: Required value: must not be empty",
				"metadata.ownerReferences[0].uid: Required value: must not be empty",
				`metadata.ownerReferences[1]: Invalid value: {"apiVersion":"v1","kind":"Event","name":"e","uid":"u"}: /v1, Kind=Event is disallowed from being an owner`,
				`metadata.ownerReferences: Invalid value: [{"apiVersion":"","kind":"","name":"","uid":""},{"apiVersion":"v1","kind":"Event","name":"e","uid":"u"},{"apiVersion":"v1","kind":"Pod","name":"p","uid":"u","controller":true},{"apiVersion":"v1","kind":"Pod","name":"q","uid":"v","controller":true}]: Only one reference can have Controller set to true. Found "true" in references for Pod/p and Pod/q`,
			},
		},
		"no selector": {
			[]ts.Mutation{ts.Merge("{spec: {selector: null}}")},
			[]string{
				"spec.template.metadata.labels: Invalid value: {\"app\":\"x\"}: `selector` does not match template `labels`",
			},
		},
		"an empty selector": {
			[]ts.Mutation{ts.Spec("selector: {matchLabels: null}")},
			[]string{
				"spec.selector: Invalid value: {}: empty selector is invalid for daemonset",
			},
		},
		"an empty selector and no labels": {
			[]ts.Mutation{ts.Spec("selector: {matchLabels: null}"), template("metadata: null")},
			[]string{
				"spec.selector: Invalid value: {}: empty selector is invalid for daemonset",
			},
		},
		"a label that the selector does not match": {
			[]ts.Mutation{template("metadata: {labels: {app: z}}")},
			[]string{
				"spec.template.metadata.labels: Invalid value: {\"app\":\"z\"}: `selector` does not match template `labels`",
			},
		},
		"no labels": {
			[]ts.Mutation{template("metadata: {labels: null}")},
			[]string{
				"spec.template.metadata.labels: Invalid value: null: `selector` does not match template `labels`",
			},
		},
		"an invalid selector value": {
			[]ts.Mutation{ts.Spec(`selector: {matchLabels: {app: "-bad-"}}`)},
			[]string{
				`spec.selector.matchLabels: Invalid value: "-bad-": ` + ts.MsgLabelValue,
			},
		},
		"an invalid selector value with a matching label": {
			[]ts.Mutation{ts.Spec(`selector: {matchLabels: {app: "-bad-"}}`), template(`metadata: {labels: {app: "-bad-"}}`)},
			[]string{
				`spec.selector.matchLabels: Invalid value: "-bad-": ` + ts.MsgLabelValue,
				`spec.template.labels: Invalid value: "-bad-": ` + ts.MsgLabelValue,
			},
		},
		"an invalid selector key": {
			[]ts.Mutation{ts.Spec(`selector: {matchLabels: {app: x, "a b": x}}`)},
			[]string{
				`spec.selector.matchLabels: Invalid value: "a b": ` + ts.MsgQualifiedName,
			},
		},
		"an expression without an operator": {
			[]ts.Mutation{ts.Spec("selector: {matchExpressions: [{key: app, values: [x]}]}")},
			[]string{
				`spec.selector.matchExpressions[0].operator: Invalid value: "": not a valid selector operator`,
			},
		},
		"an expression In without values": {
			[]ts.Mutation{ts.Spec("selector: {matchExpressions: [{key: app, operator: In}]}")},
			[]string{
				"spec.selector.matchExpressions[0].values: Required value: must be specified when `operator` is 'In' or 'NotIn'",
			},
		},
		"an expression Exists with values": {
			[]ts.Mutation{ts.Spec("selector: {matchExpressions: [{key: app, operator: Exists, values: [x]}]}")},
			[]string{
				"spec.selector.matchExpressions[0].values: Forbidden: may not be specified when `operator` is 'Exists' or 'DoesNotExist'",
			},
		},
		"expressions with bad keys, a bad operator and a bad value": {
			[]ts.Mutation{ts.Spec(`selector: {matchExpressions: [{key: "", operator: Near, values: [x]}, {key: "-", operator: In, values: ["-"]}]}`)},
			[]string{
				`spec.selector.matchExpressions[0].operator: Invalid value: "Near": not a valid selector operator`,
				`spec.selector.matchExpressions[0].key: Invalid value: "": name part must be non-empty`,
				`spec.selector.matchExpressions[0].key: Invalid value: "": ` + ts.MsgQualifiedName,
				`spec.selector.matchExpressions[1].key: Invalid value: "-": ` + ts.MsgQualifiedName,
				`spec.selector.matchExpressions[1].values[0]: Invalid value: "-": ` + ts.MsgLabelValue,
			},
		},
		"an expression that excludes the labels": {
			[]ts.Mutation{ts.Spec("selector: {matchExpressions: [{key: app, operator: NotIn, values: [x]}]}")},
			[]string{
				"spec.template.metadata.labels: Invalid value: {\"app\":\"x\"}: `selector` does not match template `labels`",
			},
		},
		"negative numbers": {
			[]ts.Mutation{ts.Spec("{minReadySeconds: -1, revisionHistoryLimit: -2}")},
			[]string{
				"spec.minReadySeconds: Invalid value: -1: must be greater than or equal to 0",
				"spec.revisionHistoryLimit: Invalid value: -2: must be greater than or equal to 0",
			},
		},
		"an unknown strategy": {
			[]ts.Mutation{ts.Spec("updateStrategy: {type: Recreate}")},
			[]string{
				`spec.updateStrategy: Unsupported value: {"Type":"Recreate","RollingUpdate":null}: supported values: "RollingUpdate", "OnDelete"`,
			},
		},
		"an unknown strategy with a rolling update": {
			[]ts.Mutation{ts.Spec("updateStrategy: {type: Recreate, rollingUpdate: {maxSurge: 1}}")},
			[]string{
				`spec.updateStrategy: Unsupported value: {"Type":"Recreate","RollingUpdate":{"MaxUnavailable":0,"MaxSurge":1}}: supported values: "RollingUpdate", "OnDelete"`,
			},
		},
		"maxSurge and maxUnavailable 0": {
			[]ts.Mutation{ts.Spec("updateStrategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 0}}")},
			[]string{
				"spec.updateStrategy.rollingUpdate.maxUnavailable: Required value: cannot be 0 when maxSurge is 0",
			},
		},
		"maxSurge and maxUnavailable 0%": {
			[]ts.Mutation{ts.Spec("updateStrategy: {rollingUpdate: {maxSurge: 0%, maxUnavailable: 0%}}")},
			[]string{
				"spec.updateStrategy.rollingUpdate.maxUnavailable: Required value: cannot be 0 when maxSurge is 0",
			},
		},
		"maxSurge with the default of maxUnavailable": {
			[]ts.Mutation{ts.Spec("updateStrategy: {rollingUpdate: {maxSurge: 1}}")},
			[]string{
				"spec.updateStrategy.rollingUpdate.maxSurge: Invalid value: 1: may not be set when maxUnavailable is non-zero",
			},
		},
		"maxSurge and maxUnavailable": {
			[]ts.Mutation{ts.Spec("updateStrategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 1}}")},
			[]string{
				"spec.updateStrategy.rollingUpdate.maxSurge: Invalid value: 1: may not be set when maxUnavailable is non-zero",
			},
		},
		"percentages of more than 100": {
			[]ts.Mutation{ts.Spec("updateStrategy: {rollingUpdate: {maxSurge: 101%, maxUnavailable: 150%}}")},
			[]string{
				`spec.updateStrategy.rollingUpdate.maxUnavailable: Invalid value: "150%": must not be greater than 100%`,
				`spec.updateStrategy.rollingUpdate.maxSurge: Invalid value: "101%": must not be greater than 100%`,
				`spec.updateStrategy.rollingUpdate.maxSurge: Invalid value: "101%": may not be set when maxUnavailable is non-zero`,
			},
		},
		"negative maxSurge and maxUnavailable": {
			[]ts.Mutation{ts.Spec("updateStrategy: {rollingUpdate: {maxSurge: -1, maxUnavailable: -2}}")},
			[]string{
				"spec.updateStrategy.rollingUpdate.maxUnavailable: Invalid value: -2: must be greater than or equal to 0",
				"spec.updateStrategy.rollingUpdate.maxSurge: Invalid value: -1: must be greater than or equal to 0",
				"spec.updateStrategy.rollingUpdate.maxSurge: Invalid value: -1: may not be set when maxUnavailable is non-zero",
			},
		},
		"strings that are not percentages": {
			[]ts.Mutation{ts.Spec("updateStrategy: {rollingUpdate: {maxSurge: some, maxUnavailable: 1.5%}}")},
			[]string{
				`spec.updateStrategy.rollingUpdate.maxUnavailable: Invalid value: "1.5%": ` + ts.MsgPercent,
				`spec.updateStrategy.rollingUpdate.maxSurge: Invalid value: "some": ` + ts.MsgPercent,
				"spec.updateStrategy.rollingUpdate.maxUnavailable: Required value: cannot be 0 when maxSurge is 0",
			},
		},
		"an empty string for maxSurge": {
			[]ts.Mutation{ts.Spec(`updateStrategy: {rollingUpdate: {maxSurge: "", maxUnavailable: 100%}}`)},
			[]string{
				`spec.updateStrategy.rollingUpdate.maxSurge: Invalid value: "": ` + ts.MsgPercent,
			},
		},
		"numbers in strings": {
			[]ts.Mutation{ts.Spec(`updateStrategy: {rollingUpdate: {maxSurge: "1", maxUnavailable: "0"}}`)},
			[]string{
				`spec.updateStrategy.rollingUpdate.maxUnavailable: Invalid value: "0": ` + ts.MsgPercent,
				`spec.updateStrategy.rollingUpdate.maxSurge: Invalid value: "1": ` + ts.MsgPercent,
			},
		},
		"restart policy OnFailure": {
			[]ts.Mutation{pod("restartPolicy: OnFailure")},
			[]string{
				`spec.template.spec.restartPolicy: Unsupported value: "OnFailure": supported values: "Always"`,
			},
		},
		"an unknown restart policy": {
			[]ts.Mutation{pod("restartPolicy: Sometimes")},
			[]string{
				`spec.template.spec.restartPolicy: Unsupported value: "Sometimes": supported values: "Always", "OnFailure", "Never"`,
				`spec.template.spec.restartPolicy: Unsupported value: "Sometimes": supported values: "Always"`,
			},
		},
		"a deadline": {
			[]ts.Mutation{pod("activeDeadlineSeconds: 5")},
			[]string{
				"spec.template.spec.activeDeadlineSeconds: Forbidden: activeDeadlineSeconds in DaemonSet is not Supported",
			},
		},
		"a deadline of 0": {
			[]ts.Mutation{pod("activeDeadlineSeconds: 0")},
			[]string{
				"spec.template.spec.activeDeadlineSeconds: Invalid value: 0: must be between 1 and 2147483647, inclusive",
				"spec.template.spec.activeDeadlineSeconds: Forbidden: activeDeadlineSeconds in DaemonSet is not Supported",
			},
		},
		"no containers": {
			[]ts.Mutation{pod("containers: []")},
			[]string{
				"spec.template.spec.containers: Required value",
			},
		},
		"a container without name and image": {
			[]ts.Mutation{pod("containers: [{}]")},
			[]string{
				"spec.template.spec.containers[0].name: Required value",
				"spec.template.spec.containers[0].image: Required value",
			},
		},
		"two containers of one name": {
			[]ts.Mutation{pod("containers: [{name: c, image: i}, {name: c, image: j}]")},
			[]string{
				`spec.template.spec.containers[1].name: Duplicate value: "c"`,
			},
		},
		"an init container with the name of a container": {
			[]ts.Mutation{pod("initContainers: [{name: c, image: i}]")},
			[]string{
				`spec.template.spec.initContainers[0].name: Duplicate value: "c"`,
			},
		},
		"an ephemeral container": {
			[]ts.Mutation{pod("ephemeralContainers: [{name: e, image: i}]")},
			[]string{
				"spec.template.spec.ephemeralContainers: Forbidden: ephemeral containers not allowed in pod template",
			},
		},
		"a bad container name, pull policy and message policy": {
			[]ts.Mutation{container("{name: C_1, imagePullPolicy: Maybe, terminationMessagePolicy: Maybe}")},
			[]string{
				`spec.template.spec.containers[0].name: Invalid value: "C_1": ` + ts.MsgDNSLabel,
				`spec.template.spec.containers[0].terminationMessagePolicy: Unsupported value: "Maybe": supported values: "File", "FallbackToLogsOnError"`,
				`spec.template.spec.containers[0].imagePullPolicy: Unsupported value: "Maybe": supported values: "Always", "IfNotPresent", "Never"`,
			},
		},
		"host network and another host port": {
			[]ts.Mutation{pod("hostNetwork: true"), container("ports: [{containerPort: 8080, hostPort: 54323}]")},
			[]string{
				"spec.template.spec.containers[0].ports[0].hostPort: Invalid value: 54323: must match `containerPort` when `hostNetwork` is true",
			},
		},
		"ports: none, out of range, bad names, a name twice": {
			[]ts.Mutation{container("ports: [{containerPort: 0}, {containerPort: 70000, hostPort: -1, protocol: HTTP}, {containerPort: 1, name: TOOLONGNAMEOFPORT}, {containerPort: 2, name: m}, {containerPort: 3, name: m}]")},
			[]string{
				"spec.template.spec.containers[0].ports[0].containerPort: Required value",
				"spec.template.spec.containers[0].ports[1].containerPort: Invalid value: 70000: must be between 1 and 65535, inclusive",
				"spec.template.spec.containers[0].ports[1].hostPort: Invalid value: -1: must be between 1 and 65535, inclusive",
				`spec.template.spec.containers[0].ports[1].protocol: Unsupported value: "HTTP": supported values: "SCTP", "TCP", "UDP"`,
				`spec.template.spec.containers[0].ports[2].name: Invalid value: "TOOLONGNAMEOFPORT": must be no more than 15 characters`,
				`spec.template.spec.containers[0].ports[2].name: Invalid value: "TOOLONGNAMEOFPORT": must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)`,
				`spec.template.spec.containers[0].ports[2].name: Invalid value: "TOOLONGNAMEOFPORT": must contain at least one letter (a-z)`,
				`spec.template.spec.containers[0].ports[4].name: Duplicate value: "m"`,
			},
		},
		"a host port twice": {
			[]ts.Mutation{container("ports: [{containerPort: 1, hostPort: 5}, {containerPort: 2, hostPort: 5}]")},
			[]string{
				`spec.template.spec.containers[0].ports[1].hostPort: Duplicate value: "TCP//5"`,
			},
		},
		"variables: no name, a bad name, two sources, none, an unknown field": {
			[]ts.Mutation{container(`env: [{name: ""}, {name: "a=b", value: x}, {name: A, value: x, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}, {name: B, valueFrom: {}}, {name: C, valueFrom: {fieldRef: {fieldPath: spec.bogus}}}]`)},
			[]string{
				"spec.template.spec.containers[0].env[0].name: Required value",
				`spec.template.spec.containers[0].env[1].name: Invalid value: "a=b": a valid environment variable name must consist only of printable ASCII characters other than '='`,
				"spec.template.spec.containers[0].env[2].valueFrom: Invalid value: \"\": may not be specified when `value` is not empty",
				"spec.template.spec.containers[0].env[3].valueFrom: Invalid value: \"\": must specify one of: `fieldRef`, `resourceFieldRef`, `configMapKeyRef`, `secretKeyRef` or `fileKeyRef`",
				`spec.template.spec.containers[0].env[4].valueFrom.fieldRef.fieldPath: Invalid value: "spec.bogus": error converting fieldPath: field label not supported: spec.bogus`,
			},
		},
		"a mount of a missing volume, and an empty mount": {
			[]ts.Mutation{container(`volumeMounts: [{name: v, mountPath: /a}, {name: "", mountPath: ""}]`)},
			[]string{
				`spec.template.spec.containers[0].volumeMounts[0].name: Not found: "v"`,
				"spec.template.spec.containers[0].volumeMounts[1].name: Required value",
				`spec.template.spec.containers[0].volumeMounts[1].name: Not found: ""`,
				"spec.template.spec.containers[0].volumeMounts[1].mountPath: Required value",
			},
		},
		"volumes: no name, no path, no secret, two sources, a bad name, a bad path": {
			[]ts.Mutation{pod(`volumes: [{name: ""}, {name: a, hostPath: {path: ""}}, {name: b, secret: {}}, {name: b, emptyDir: {}, hostPath: {path: /a}}, {name: C_, emptyDir: {}}, {name: e, hostPath: {path: "../a", type: Bogus}}]`)},
			[]string{
				"spec.template.spec.volumes[0].name: Required value",
				"spec.template.spec.volumes[1].hostPath.path: Required value",
				"spec.template.spec.volumes[2].secret.secretName: Required value",
				"spec.template.spec.volumes[3].hostPath: Forbidden: may not specify more than 1 volume type",
				`spec.template.spec.volumes[4].name: Invalid value: "C_": ` + ts.MsgDNSLabel,
				`spec.template.spec.volumes[5].hostPath.path: Invalid value: "../a": must not contain '..'`,
				`spec.template.spec.volumes[5].hostPath.type: Unsupported value: "Bogus": supported values: "", "BlockDevice", "CharDevice", "Directory", "DirectoryOrCreate", "File", "FileOrCreate", "Socket"`,
			},
		},
		"a git repository without an address": {
			[]ts.Mutation{pod(`volumes: [{name: g, gitRepo: {repository: ""}}]`)},
			[]string{
				"spec.template.spec.volumes[0].gitRepo.repository: Required value",
			},
		},
		"probes: a bad threshold and period, no command, no handler": {
			[]ts.Mutation{container("{livenessProbe: {httpGet: {port: 80}, successThreshold: 2, periodSeconds: -1}, readinessProbe: {exec: {command: []}}, startupProbe: {}}")},
			[]string{
				"spec.template.spec.containers[0].livenessProbe.periodSeconds: Invalid value: -1: must be greater than or equal to 0",
				"spec.template.spec.containers[0].livenessProbe.successThreshold: Invalid value: 2: must be 1",
				"spec.template.spec.containers[0].readinessProbe.exec.command: Required value",
				"spec.template.spec.containers[0].startupProbe: Required value: must specify a handler type",
			},
		},
		"a request above the limit": {
			[]ts.Mutation{container("resources: {requests: {cpu: 2}, limits: {cpu: 1}}")},
			[]string{
				`spec.template.spec.containers[0].resources.requests: Invalid value: "2": must be less than or equal to cpu limit of 1`,
			},
		},
		"an unknown resource": {
			[]ts.Mutation{container("resources: {requests: {bogus: 1}}")},
			[]string{
				`spec.template.spec.containers[0].resources.requests[bogus]: Invalid value: "bogus": must be a standard resource type or fully qualified`,
				`spec.template.spec.containers[0].resources.requests[bogus]: Invalid value: "bogus": must be a standard resource for containers`,
			},
		},
		"a negative request": {
			[]ts.Mutation{container(`resources: {requests: {cpu: "-1"}}`)},
			[]string{
				`spec.template.spec.containers[0].resources.requests[cpu]: Invalid value: "-1": must be greater than or equal to 0`,
			},
		},
		"a fractional extended resource": {
			[]ts.Mutation{container("resources: {limits: {example.com/x: 1.5}}")},
			[]string{
				`spec.template.spec.containers[0].resources.limits[example.com/x]: Invalid value: "1500m": must be an integer`,
			},
		},
		"a bad node selector": {
			[]ts.Mutation{pod(`nodeSelector: {"a b": c}`)},
			[]string{
				`spec.template.spec.nodeSelector: Invalid value: "a b": ` + ts.MsgQualifiedName,
			},
		},
		"tolerations: a value with Exists, no key, a bad effect, seconds without effect, a disabled operator": {
			[]ts.Mutation{pod("tolerations: [{key: a, operator: Exists, value: v}, {operator: Equal}, {key: a, effect: Bogus}, {key: a, tolerationSeconds: 5}, {key: a, operator: Gt, value: x}]")},
			[]string{
				"spec.template.spec.tolerations[0].operator: Invalid value: \"v\": value must be empty when `operator` is 'Exists'",
				"spec.template.spec.tolerations[1].operator: Invalid value: \"Equal\": operator must be Exists when `key` is empty, which means \"match all values and all keys\"",
				`spec.template.spec.tolerations[2].effect: Unsupported value: "Bogus": supported values: "NoSchedule", "PreferNoSchedule", "NoExecute"`,
				"spec.template.spec.tolerations[3].effect: Invalid value: \"\": effect must be 'NoExecute' when `tolerationSeconds` is set",
				`spec.template.spec.tolerations[4].operator: Unsupported value: "Gt": supported values: "Equal", "Exists", "Lt", "Gt"`,
			},
		},
		"affinity without terms and without a topology": {
			[]ts.Mutation{pod(`affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: []}}, podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: ""}]}}`)},
			[]string{
				"spec.template.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms: Required value: must have at least one node selector term",
				"spec.template.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution[0].topologyKey: Required value: can not be empty",
				`spec.template.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution[0].topologyKey: Invalid value: "": name part must be non-empty`,
				`spec.template.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution[0].topologyKey: Invalid value: "": ` + ts.MsgQualifiedName,
			},
		},
		"DNS policy None and an invalid nameserver": {
			[]ts.Mutation{pod("{dnsPolicy: None, dnsConfig: {nameservers: [x]}}")},
			[]string{
				`spec.template.spec.dnsConfig.nameservers[0]: Invalid value: "x": ` + ts.MsgIPAddress,
			},
		},
		"DNS policy None and no nameservers": {
			[]ts.Mutation{pod("dnsPolicy: None")},
			[]string{
				"spec.template.spec.dnsConfig: Required value: must provide `dnsConfig` when `dnsPolicy` is None",
			},
		},
		"an unknown DNS policy": {
			[]ts.Mutation{pod("dnsPolicy: Bogus")},
			[]string{
				`spec.template.spec.dnsPolicy: Unsupported value: "Bogus": supported values: "ClusterFirstWithHostNet", "ClusterFirst", "Default", "None"`,
			},
		},
		"security: a bad user, a bad sysctl, shareProcessNamespace with hostPID": {
			[]ts.Mutation{pod(`{securityContext: {runAsUser: -1, sysctls: [{name: "a..b", value: "1"}]}, hostPID: true, shareProcessNamespace: true}`)},
			[]string{
				"spec.template.spec.securityContext.runAsUser: Invalid value: -1: must be between 0 and 2147483647, inclusive",
				`spec.template.spec.securityContext.sysctls[0].name: Invalid value: "a..b": must have at most 253 characters and match regex ^([a-z0-9]([-_a-z0-9]*[a-z0-9])?[\./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?$`,
				"spec.template.spec.shareProcessNamespace: Invalid value: true: ShareProcessNamespace and HostPID cannot both be enabled",
			},
		},
		"a privileged container without --allow-privileged": {
			[]ts.Mutation{container("securityContext: {privileged: true}")},
			[]string{
				"spec.template.spec.containers[0].securityContext.privileged: Forbidden: disallowed by cluster policy",
			},
		},
		"bad names of all kinds": {
			[]ts.Mutation{pod("{serviceAccountName: A_, nodeName: B_, hostname: C_, subdomain: D_, priorityClassName: E_, runtimeClassName: F_, hostAliases: [{ip: x, hostnames: [_]}], preemptionPolicy: Bogus}")},
			[]string{
				`spec.template.spec.serviceAccountName: Invalid value: "A_": ` + ts.MsgSubdomain,
				`spec.template.spec.nodeName: Invalid value: "B_": ` + ts.MsgSubdomain,
				`spec.template.spec.hostname: Invalid value: "C_": ` + ts.MsgDNSLabel,
				`spec.template.spec.subdomain: Invalid value: "D_": ` + ts.MsgDNSLabel,
				`spec.template.spec.hostAliases[0].ip: Invalid value: "x": ` + ts.MsgIPAddress,
				`spec.template.spec.hostAliases[0].hostnames[0]: Invalid value: "_": ` + ts.MsgSubdomain,
				`spec.template.spec.priorityClassName: Invalid value: "E_": ` + ts.MsgSubdomain,
				`spec.template.spec.runtimeClassName: Invalid value: "F_": ` + ts.MsgSubdomain,
				`spec.template.spec.preemptionPolicy: Unsupported value: "Bogus": supported values: "PreemptLowerPriority", "Never"`,
			},
		},
		"topology: bad ones and one twice": {
			[]ts.Mutation{pod(`topologySpreadConstraints: [{maxSkew: 0, topologyKey: "", whenUnsatisfiable: Bogus}, {maxSkew: 1, topologyKey: z, whenUnsatisfiable: DoNotSchedule}, {maxSkew: 1, topologyKey: z, whenUnsatisfiable: DoNotSchedule}]`)},
			[]string{
				"spec.template.spec.topologySpreadConstraints[0].maxSkew: Invalid value: 0: must be greater than zero",
				"spec.template.spec.topologySpreadConstraints[0].topologyKey: Required value: can not be empty",
				`spec.template.spec.topologySpreadConstraints[0].whenUnsatisfiable: Unsupported value: "Bogus": supported values: "DoNotSchedule", "ScheduleAnyway"`,
				`spec.template.spec.topologySpreadConstraints[1].{topologyKey, whenUnsatisfiable}: Duplicate value: "{z, DoNotSchedule}"`,
			},
		},
		"Windows with hostPID": {
			[]ts.Mutation{pod("{os: {name: windows}, hostPID: true}")},
			[]string{
				"spec.template.spec.hostPID: Forbidden: cannot be set for a windows pod",
			},
		},
		"an unknown operating system": {
			[]ts.Mutation{pod("os: {name: plan9}")},
			[]string{
				`spec.template.spec.os: Unsupported value: "plan9": supported values: "linux", "windows"`,
			},
		},
		"a bad label of the template": {
			[]ts.Mutation{template(`metadata: {labels: {app: x, "a b": c}}`)},
			[]string{
				`spec.template.labels: Invalid value: "a b": ` + ts.MsgQualifiedName,
			},
		},
		"a bad annotation of the template": {
			[]ts.Mutation{template(`metadata: {annotations: {"a b": c}}`)},
			[]string{
				`spec.template.annotations: Invalid value: "a b": ` + ts.MsgQualifiedName,
			},
		},
		"a bad AppArmor annotation": {
			[]ts.Mutation{template("metadata: {annotations: {container.apparmor.security.beta.kubernetes.io/c: bogus}}")},
			[]string{
				`spec.template.annotations[container.apparmor.security.beta.kubernetes.io/c]: Invalid value: "bogus": invalid AppArmor profile name: "bogus"`,
			},
		},
		"a bad seccomp annotation": {
			[]ts.Mutation{template("metadata: {annotations: {seccomp.security.alpha.kubernetes.io/pod: bogus}}")},
			[]string{
				`spec.template.annotations.seccomp.security.alpha.kubernetes.io/pod: Invalid value: "bogus": must be a valid seccomp profile`,
			},
		},
		"scheduling gates: a bad one and one twice": {
			[]ts.Mutation{pod(`schedulingGates: [{name: "a b"}, {name: c}, {name: c}]`)},
			[]string{
				`spec.template.spec.schedulingGates[0]: Invalid value: "a b": ` + ts.MsgQualifiedName,
				`spec.template.spec.schedulingGates[2]: Duplicate value: "c"`,
			},
		},
		"user namespaces with hostNetwork": {
			[]ts.Mutation{pod("{hostUsers: false, hostNetwork: true}")},
			[]string{
				"spec.template.spec.hostNetwork: Forbidden: when `hostUsers` is false",
			},
		},
		"pod resources below those of a container": {
			[]ts.Mutation{pod("resources: {limits: {cpu: 1}, requests: {cpu: 1}}"), container("resources: {requests: {cpu: 2}}")},
			[]string{
				`spec.template.spec.resources.requests[cpu]: Invalid value: "1": must be greater than or equal to aggregate container requests of 2`,
			},
		},
		"a resize policy for an unknown resource": {
			[]ts.Mutation{container("resizePolicy: [{resourceName: disk, restartPolicy: NotRequired}]")},
			[]string{
				`spec.template.spec.containers[0].resizePolicy: Unsupported value: "disk": supported values: "cpu", "memory"`,
			},
		},
		"an init container with an unknown restart policy": {
			[]ts.Mutation{pod("initContainers: [{name: i, image: i, restartPolicy: Bogus}]")},
			[]string{
				`spec.template.spec.initContainers[0].restartPolicy: Unsupported value: "Bogus": supported values: "Always", "Never", "OnFailure"`,
			},
		},
		"a claim that the pod does not have": {
			[]ts.Mutation{container("resources: {claims: [{name: k}]}")},
			[]string{
				`spec.template.spec.containers[0].resources.claims[0]: Not found: "k": must be one of the names in pod.spec.resourceClaims which is empty`,
			},
		},
		"every field is invalid": {
			[]ts.Mutation{ts.Metadata("name: D_1"), ts.Spec("{minReadySeconds: -1, revisionHistoryLimit: -1, updateStrategy: {rollingUpdate: {maxSurge: 1}}, selector: {matchLabels: {app: z}}}"), pod("{restartPolicy: Never, activeDeadlineSeconds: 5}"), container(`name: ""`)},
			[]string{
				`metadata.name: Invalid value: "D_1": ` + ts.MsgSubdomain,
				"spec.template.metadata.labels: Invalid value: {\"app\":\"x\"}: `selector` does not match template `labels`",
				"spec.template.spec.containers[0].name: Required value",
				`spec.template.spec.restartPolicy: Unsupported value: "Never": supported values: "Always"`,
				"spec.template.spec.activeDeadlineSeconds: Forbidden: activeDeadlineSeconds in DaemonSet is not Supported",
				"spec.minReadySeconds: Invalid value: -1: must be greater than or equal to 0",
				"spec.updateStrategy.rollingUpdate.maxSurge: Invalid value: 1: may not be set when maxUnavailable is non-zero",
				"spec.revisionHistoryLimit: Invalid value: -1: must be greater than or equal to 0",
			},
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			sent := ts.DaemonSet(t, "d", test.sent...)
			name, _ := sent["metadata"].(map[string]any)["name"].(string)
			got := ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.DaemonSetsPath(ns), Body: sent})
			ts.WantFailure(t, got, ts.Invalid(t, "DaemonSet.apps", name, test.causes...))
		})
	}
}

// TestDaemonSetGenerateNameRejected checks that the name is generated before validation and appears in the error.
func TestDaemonSetGenerateNameRejected(t *testing.T) {
	t.Parallel()
	path := ts.DaemonSetsPath(ts.NewNamespace(t))
	tests := map[string]struct {
		base string
		// wantPrefix is the part of generateName that remains in the generated name.
		wantPrefix string
		causes     func(name string) []string
	}{
		"bad characters": {"Bad_", "Bad_", func(name string) []string {
			return []string{
				`metadata.generateName: Invalid value: "Bad_": ` + ts.MsgSubdomain,
				`metadata.name: Invalid value: "` + name + `": ` + ts.MsgSubdomain,
			}
		}},
		"300 characters": {strings.Repeat("g", 300), strings.Repeat("g", 58), func(string) []string {
			return []string{`metadata.generateName: Invalid value: "` + strings.Repeat("g", 300) + `": must be no more than 253 characters`}
		}},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := ts.Send(t, ts.Request{Method: http.MethodPost, Path: path, Body: ts.DaemonSet(t, "d", ts.Metadata("{name: null, generateName: "+test.base+"}"))})
			generated := got.Text("details.name")
			if !ts.GeneratedName(test.wantPrefix).MatchString(generated) {
				t.Errorf("the name is %q", generated)
			}
			ts.WantFailure(t, got, ts.Invalid(t, "DaemonSet.apps", generated, test.causes(generated)...))
		})
	}
}

func TestDaemonSetCreateUndecodable(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	badRequest := func(message string) ts.Failure {
		return ts.Failure{Code: http.StatusBadRequest, Reason: "BadRequest", Message: message}
	}
	undecodable := func(cause string) ts.Failure {
		return badRequest(`DaemonSet in version "v1" cannot be handled as a DaemonSet: ` + cause)
	}
	const quantity = "quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'"
	object := func(changes ...ts.Mutation) any { return ts.DaemonSet(t, "d", changes...) }
	nothing := ts.Invalid(t, "DaemonSet.apps", "", "metadata.name: Required value: name or generateName is required",
		"spec.template.metadata.labels: Invalid value: null: `selector` does not match template `labels`",
		"spec.template.spec.containers: Required value")

	tests := map[string]struct {
		body any
		want ts.Failure
	}{
		"a string for a number": {object(ts.Spec(`minReadySeconds: "1"`)),
			undecodable("json: cannot unmarshal string into Go struct field DaemonSetSpec.spec.minReadySeconds of type int32")},
		"a fraction": {object(ts.Spec("minReadySeconds: 1.5")),
			undecodable("json: cannot unmarshal number 1.5 into Go struct field DaemonSetSpec.spec.minReadySeconds of type int32")},
		"a number of more than 32 bits": {object(ts.Spec("minReadySeconds: 2147483648")),
			undecodable("json: cannot unmarshal number 2147483648 into Go struct field DaemonSetSpec.spec.minReadySeconds of type int32")},
		"a list for a selector": {object(ts.Spec("selector: [a]")),
			undecodable("json: cannot unmarshal array into Go struct field DaemonSetSpec.spec.selector of type v1.LabelSelector")},
		"a number for a label": {object(ts.Metadata("labels: {a: 1}")),
			undecodable("json: cannot unmarshal number into Go struct field ObjectMeta.metadata.labels of type string")},
		"maxUnavailable of more than 32 bits": {object(ts.Spec("updateStrategy: {rollingUpdate: {maxUnavailable: 2147483648}}")),
			undecodable("json: cannot unmarshal number 2147483648 into Go struct field RollingUpdateDaemonSet.spec.updateStrategy.rollingUpdate.maxUnavailable of type int32")},
		"maxUnavailable true": {object(ts.Spec("updateStrategy: {rollingUpdate: {maxUnavailable: true}}")),
			undecodable("json: cannot unmarshal bool into Go struct field RollingUpdateDaemonSet.spec.updateStrategy.rollingUpdate.maxUnavailable of type int32")},
		"memory 96MB":  {object(container(`resources: {requests: {memory: 96MB}}`)), undecodable(quantity)},
		"memory 1gi":   {object(container(`resources: {requests: {memory: 1gi}}`)), undecodable(quantity)},
		"cpu true":     {object(container(`resources: {requests: {cpu: true}}`)), undecodable(quantity)},
		"an empty cpu": {object(container(`resources: {requests: {cpu: ""}}`)), undecodable(quantity)},
		"a non-numeric template generation": {object(ts.Metadata("annotations: {deprecated.daemonset.template.generation: abc}")),
			undecodable(`strconv.ParseInt: parsing "abc": invalid syntax`)},
		"an empty template generation": {object(ts.Metadata("annotations: {deprecated.daemonset.template.generation: ''}")),
			undecodable(`strconv.ParseInt: parsing "": invalid syntax`)},
		"a template generation of more than 64 bits": {object(ts.Metadata("annotations: {deprecated.daemonset.template.generation: '9223372036854775808'}")),
			undecodable(`strconv.ParseInt: parsing "9223372036854775808": value out of range`)},
		"another version": {object(ts.Merge("apiVersion: apps/v1beta2")),
			badRequest("the API version in the data (apps/v1beta2) does not match the expected API version (apps/v1)")},
		"another namespace": {object(ts.Metadata("namespace: other")),
			badRequest("the namespace of the provided object does not match the namespace sent on the request")},
		"no body":     {"", badRequest("the object provided is unrecognized (must be of type DaemonSet): couldn't get version/kind; json parse error: unexpected end of JSON input (<empty>)")},
		"half a body": {"{", badRequest("the object provided is unrecognized (must be of type DaemonSet): couldn't get version/kind; json parse error: unexpected end of JSON input ({)")},
		"YAML sent as JSON": {"a: b",
			badRequest("the object provided is unrecognized (must be of type DaemonSet): couldn't get version/kind; json parse error: invalid character 'a' looking for beginning of value (613a2062)")},
		"a list":      {"[]", badRequest(`the object provided is unrecognized (must be of type DaemonSet): couldn't get version/kind; json parse error: json: cannot unmarshal array into Go value of type struct { APIVersion string "json:\"apiVersion,omitempty\""; Kind string "json:\"kind,omitempty\"" } (5b5d)`)},
		"null":        {"null", nothing},
		"only a kind": {`{"kind":"DaemonSet"}`, nothing},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ts.WantFailure(t, ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.DaemonSetsPath(ns), Body: test.body}), test.want)
		})
	}
	t.Run("another kind", func(t *testing.T) {
		t.Parallel()
		got := ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.DaemonSetsPath(ns), Body: object(ts.Merge("kind: Deployment"))})
		ts.WantFields(t, got, http.StatusBadRequest, map[string]string{"reason": "BadRequest"})
		// Check only the prefix, because the rest of the message depends on whether the server knows the Deployment kind.
		if prefix := `Deployment in version "v1" cannot be handled as a DaemonSet: `; !strings.HasPrefix(got.Message(), prefix) {
			t.Errorf("the message is %q", got.Message())
		}
	})
}

func TestDaemonSetCreateAccepted(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	tests := map[string]struct {
		sent     []ts.Mutation
		want     map[string]string
		warnings []string
	}{
		"a selector of expressions": {
			[]ts.Mutation{ts.Spec("selector: {matchLabels: null, matchExpressions: [{key: app, operator: In, values: [z, x]}, {key: other, operator: DoesNotExist}]}")},
			map[string]string{"spec.selector": "{matchExpressions: [{key: app, operator: In, values: [z, x]}, {key: other, operator: DoesNotExist}]}"},
			nil,
		},
		"maxSurge in percent": {
			[]ts.Mutation{ts.Spec("updateStrategy: {rollingUpdate: {maxSurge: 10%, maxUnavailable: 0}}")},
			map[string]string{"spec.updateStrategy.rollingUpdate": "{maxSurge: 10%, maxUnavailable: 0}"},
			nil,
		},
		"maxSurge 0% with maxUnavailable": {
			[]ts.Mutation{ts.Spec("updateStrategy: {rollingUpdate: {maxSurge: 0%, maxUnavailable: 1}}")},
			map[string]string{"spec.updateStrategy.rollingUpdate": "{maxSurge: 0%, maxUnavailable: 1}"},
			nil,
		},
		"a maxUnavailable of 32 bits": {
			[]ts.Mutation{ts.Spec("updateStrategy: {rollingUpdate: {maxUnavailable: 2147483647}}")},
			map[string]string{"spec.updateStrategy.rollingUpdate": "{maxSurge: 0, maxUnavailable: 2147483647}"},
			nil,
		},
		"host network and the same host port": {
			[]ts.Mutation{pod("hostNetwork: true"), container("ports: [{containerPort: 8080, hostPort: 8080}]")},
			map[string]string{"spec.template.spec.containers.0.ports": "[{containerPort: 8080, hostPort: 8080, protocol: TCP}]"},
			nil,
		},
		"no kind and no version": {
			[]ts.Mutation{ts.Merge("{kind: null, apiVersion: null}")},
			map[string]string{"kind": "DaemonSet", "apiVersion": "apps/v1"},
			nil,
		},
		"a quantity that overflows": {
			[]ts.Mutation{container(`resources: {requests: {cpu: "9223372036854775808"}}`)},
			map[string]string{"spec.template.spec.containers.0.resources.requests.cpu": `"9223372036854775808"`},
			nil,
		},
		"malformed managedFields": {
			[]ts.Mutation{ts.Metadata("managedFields: [{manager: m, operation: Frob, apiVersion: apps/v1, fieldsType: FieldsV1, fieldsV1: {}}]")},
			map[string]string{"metadata.managedFields.0.operation": "Update", "metadata.managedFields.1": "null"},
			nil,
		},
		"a quantity with fractional bytes": {
			[]ts.Mutation{container("resources: {requests: {memory: 0.9Gi}, limits: {memory: 1.5Gi}}")},
			map[string]string{"spec.template.spec.containers.0.resources": "{requests: {memory: 966367641600m}, limits: {memory: 1536Mi}}"},
			[]string{`spec.template.spec.containers[0].resources.requests[memory]: fractional byte value "966367641600m" is invalid, must be an integer`},
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.DaemonSetsPath(ns), Body: ts.DaemonSet(t, ts.UniqueName("d"), test.sent...)})
			ts.WantFields(t, got, http.StatusCreated, test.want)
			wantWarnings(t, got, test.warnings...)
		})
	}
}

func TestDaemonSetUpdateRejected(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	const unequal = "spec.template.metadata.labels: Invalid value: {\"app\":\"x\"}: `selector` does not match template `labels`"
	surge := []ts.Mutation{ts.Spec("updateStrategy: {rollingUpdate: {maxSurge: 25%, maxUnavailable: 0}}")}
	tests := map[string]struct {
		// created lists the mutations to apply when the object is created, before the patch.
		created []ts.Mutation
		// patch is a JSON merge patch by default, or a strategic merge patch if the strategic field is true.
		patch     string
		strategic bool
		causes    []string
	}{
		"another selector": {
			patch:  `{"spec":{"selector":{"matchLabels":{"app":"z"}}}}`,
			causes: []string{`spec.selector: Invalid value: {"matchLabels":{"app":"z"}}: field is immutable`, unequal},
		},
		"another selector and other labels": {
			patch:  `{"spec":{"selector":{"matchLabels":{"app":"z"}},"template":{"metadata":{"labels":{"app":"z"}}}}}`,
			causes: []string{`spec.selector: Invalid value: {"matchLabels":{"app":"z"}}: field is immutable`},
		},
		"a bad selector": {
			patch: `{"spec":{"selector":{"matchLabels":{"app":"-bad-"}}}}`,
			causes: []string{
				`spec.selector: Invalid value: {"matchLabels":{"app":"-bad-"}}: field is immutable`,
				`spec.selector.matchLabels: Invalid value: "-bad-": ` + ts.MsgLabelValue,
			},
		},
		"no selector": {
			patch:  `{"spec":{"selector":null}}`,
			causes: []string{"spec.selector: Invalid value: null: field is immutable", unequal},
		},
		"the same selector in another order": {
			created: []ts.Mutation{ts.Spec("selector: {matchLabels: null, matchExpressions: [{key: app, operator: In, values: [x, z]}]}")},
			patch:   `{"spec":{"selector":{"matchExpressions":[{"key":"app","operator":"In","values":["z","x"]}]}}}`,
			causes:  []string{`spec.selector: Invalid value: {"matchExpressions":[{"key":"app","operator":"In","values":["z","x"]}]}: field is immutable`},
		},
		"other labels": {
			patch:  `{"spec":{"template":{"metadata":{"labels":{"app":"z"}}}}}`,
			causes: []string{"spec.template.metadata.labels: Invalid value: {\"app\":\"z\"}: `selector` does not match template `labels`"},
		},
		"maxSurge with maxUnavailable": {
			patch: `{"spec":{"updateStrategy":{"rollingUpdate":{"maxSurge":"25%"}}}}`, strategic: true,
			causes: []string{`spec.updateStrategy.rollingUpdate.maxSurge: Invalid value: "25%": may not be set when maxUnavailable is non-zero`},
		},
		"maxUnavailable removed, which defaults it": {
			created: surge,
			patch:   `{"spec":{"updateStrategy":{"rollingUpdate":{"maxUnavailable":null}}}}`, strategic: true,
			causes: []string{`spec.updateStrategy.rollingUpdate.maxSurge: Invalid value: "25%": may not be set when maxUnavailable is non-zero`},
		},
		"back from OnDelete to bad values": {
			created: []ts.Mutation{ts.Spec("updateStrategy: {type: OnDelete, rollingUpdate: {maxUnavailable: 150%, maxSurge: -4}}")},
			patch:   `{"spec":{"updateStrategy":{"type":"RollingUpdate"}}}`,
			causes: []string{
				"spec.updateStrategy.rollingUpdate.maxSurge: Invalid value: -4: must be greater than or equal to 0",
				`spec.updateStrategy.rollingUpdate.maxUnavailable: Invalid value: "150%": must not be greater than 100%`,
				"spec.updateStrategy.rollingUpdate.maxSurge: Invalid value: -4: may not be set when maxUnavailable is non-zero",
			},
		},
		"an unknown strategy": {
			patch:  `{"spec":{"updateStrategy":{"type":"Bogus"}}}`,
			causes: []string{`spec.updateStrategy: Unsupported value: {"Type":"Bogus","RollingUpdate":{"MaxUnavailable":1,"MaxSurge":0}}: supported values: "RollingUpdate", "OnDelete"`},
		},
		"negative numbers": {
			patch: `{"spec":{"minReadySeconds":-1,"revisionHistoryLimit":-2}}`,
			causes: []string{
				"spec.minReadySeconds: Invalid value: -1: must be greater than or equal to 0",
				"spec.revisionHistoryLimit: Invalid value: -2: must be greater than or equal to 0",
			},
		},
		"no containers": {
			patch: `{"spec":{"template":{"spec":{"containers":null}}}}`, strategic: true,
			causes: []string{"spec.template.spec.containers: Required value"},
		},
		"another restart policy and a deadline": {
			patch: `{"spec":{"template":{"spec":{"restartPolicy":"Never","activeDeadlineSeconds":5}}}}`,
			causes: []string{
				`spec.template.spec.restartPolicy: Unsupported value: "Never": supported values: "Always"`,
				"spec.template.spec.activeDeadlineSeconds: Forbidden: activeDeadlineSeconds in DaemonSet is not Supported",
			},
		},
		"another uid": {
			patch: `{"metadata":{"uid":"x"}}`, causes: []string{`metadata.uid: Invalid value: "x": field is immutable`},
		},
		"a deletionTimestamp": {
			patch:  `{"metadata":{"deletionTimestamp":"2001-01-01T00:00:00Z"}}`,
			causes: []string{`metadata.deletionTimestamp: Invalid value: "2001-01-01T00:00:00Z": field is immutable`},
		},
		"a grace period": {
			patch: `{"metadata":{"deletionGracePeriodSeconds":3}}`, causes: []string{"metadata.deletionGracePeriodSeconds: Invalid value: 3: field is immutable"},
		},
		"a finalizer without a domain": {
			patch:  `{"metadata":{"finalizers":["nodomain"]}}`,
			causes: []string{`metadata.finalizers[0]: Invalid value: "nodomain": name is neither a standard finalizer name nor is it fully qualified`},
		},
		"a bad label": {
			patch: `{"metadata":{"labels":{"a b":"c"}}}`, causes: []string{`metadata.labels: Invalid value: "a b": ` + ts.MsgQualifiedName},
		},
		"an owner without a uid": {
			patch:  `{"metadata":{"ownerReferences":[{"apiVersion":"v1","kind":"Pod","name":"p","uid":""}]}}`,
			causes: []string{"metadata.ownerReferences[0].uid: Required value: must not be empty"},
		},
		"every field is invalid": {
			patch: `{"metadata":{"uid":"x","labels":{"a b":"c"}},"spec":{"selector":{"matchLabels":{"app":"z"}},"minReadySeconds":-1,"template":{"spec":{"restartPolicy":"Never"}}}}`,
			causes: []string{
				`metadata.labels: Invalid value: "a b": ` + ts.MsgQualifiedName,
				`metadata.uid: Invalid value: "x": field is immutable`,
				`spec.selector: Invalid value: {"matchLabels":{"app":"z"}}: field is immutable`,
				unequal,
				`spec.template.spec.restartPolicy: Unsupported value: "Never": supported values: "Always"`,
				"spec.minReadySeconds: Invalid value: -1: must be greater than or equal to 0",
			},
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			name := ts.UniqueName("d")
			before := ts.CreateDaemonSet(t, ns, name, test.created...)
			contentType := ts.MergePatch
			if test.strategic {
				contentType = ts.StrategicPatch
			}
			got := ts.Send(t, ts.Patch(contentType, ts.DaemonSetPath(ns, name), test.patch))
			ts.WantFailure(t, got, ts.Invalid(t, "DaemonSet.apps", name, test.causes...))
			ts.WantUnchanged(t, before, ts.MustSend(t, ts.Get(ts.DaemonSetPath(ns, name))))
		})
	}
}
