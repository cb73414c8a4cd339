// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package daemonset

import (
	"net/http"
	"testing"

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// TestDaemonSetWarnings checks warnings on create and update. An update returns them only if it changes the pod template.
func TestDaemonSetWarnings(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	tests := map[string]struct {
		sent     []ts.Mutation
		warnings []string
	}{
		"a deprecated node label to select by": {
			[]ts.Mutation{pod("nodeSelector: {beta.kubernetes.io/os: linux}")},
			[]string{
				`spec.template.spec.nodeSelector[beta.kubernetes.io/os]: deprecated since v1.14; use "kubernetes.io/os" instead`,
			},
		},
		"a deprecated node label for the zone": {
			[]ts.Mutation{pod("nodeSelector: {failure-domain.beta.kubernetes.io/zone: z}")},
			[]string{
				`spec.template.spec.nodeSelector[failure-domain.beta.kubernetes.io/zone]: deprecated since v1.17; use "topology.kubernetes.io/zone" instead`,
			},
		},
		"deprecated node labels in affinity": {
			[]ts.Mutation{pod(`affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: beta.kubernetes.io/arch, operator: Exists}]}]}, preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, preference: {matchExpressions: [{key: kubernetes.io/os, operator: In, values: [""]}, {key: beta.kubernetes.io/os, operator: Exists}]}}]}}`)},
			[]string{
				`spec.template.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchExpressions[0].key: beta.kubernetes.io/arch is deprecated since v1.14; use "kubernetes.io/arch" instead`,
				`spec.template.spec.affinity.nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution[0].preference.matchExpressions[1].key: beta.kubernetes.io/os is deprecated since v1.14; use "kubernetes.io/os" instead`,
			},
		},
		"a deprecated topology and no selector": {
			[]ts.Mutation{pod("topologySpreadConstraints: [{maxSkew: 1, topologyKey: failure-domain.beta.kubernetes.io/region, whenUnsatisfiable: DoNotSchedule}]")},
			[]string{
				`spec.template.spec.topologySpreadConstraints[0].topologyKey: failure-domain.beta.kubernetes.io/region is deprecated since v1.17; use "topology.kubernetes.io/region" instead`,
				"spec.template.spec.topologySpreadConstraints[0].labelSelector: a null labelSelector results in matching no pod",
			},
		},
		"pod affinity without selectors": {
			[]ts.Mutation{pod("affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: z}]}, podAntiAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, podAffinityTerm: {topologyKey: z}}]}}")},
			[]string{
				"spec.template.spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution[0].labelSelector: a null labelSelector results in matching no pod",
				"spec.template.spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution[0].podAffinityTerm.labelSelector: a null labelSelector results in matching no pod",
			},
		},
		"the annotation of critical pods": {
			[]ts.Mutation{template(`metadata: {annotations: {scheduler.alpha.kubernetes.io/critical-pod: ""}}`)},
			[]string{
				`spec.template.metadata.annotations[scheduler.alpha.kubernetes.io/critical-pod]: non-functional in v1.16+; use the "priorityClassName" field instead`,
			},
		},
		"the annotation of sysctls": {
			[]ts.Mutation{template("metadata: {annotations: {security.alpha.kubernetes.io/sysctls: a}}")},
			[]string{
				`spec.template.metadata.annotations[security.alpha.kubernetes.io/sysctls]: non-functional in v1.11+; use the "sysctls" field instead`,
			},
		},
		"the annotation of unsafe sysctls": {
			[]ts.Mutation{template("metadata: {annotations: {security.alpha.kubernetes.io/unsafe-sysctls: a}}")},
			[]string{
				`spec.template.metadata.annotations[security.alpha.kubernetes.io/unsafe-sysctls]: non-functional in v1.11+; use the "sysctls" field instead`,
			},
		},
		"the seccomp annotation of a pod": {
			[]ts.Mutation{template("metadata: {annotations: {seccomp.security.alpha.kubernetes.io/pod: runtime/default}}")},
			[]string{
				`spec.template.metadata.annotations[seccomp.security.alpha.kubernetes.io/pod]: non-functional in v1.27+; use the "seccompProfile" field instead`,
			},
		},
		"the seccomp annotation of a container": {
			[]ts.Mutation{template("metadata: {annotations: {container.seccomp.security.alpha.kubernetes.io/c: runtime/default}}")},
			[]string{
				`spec.template.metadata.annotations[container.seccomp.security.alpha.kubernetes.io/c]: non-functional in v1.27+; use the "seccompProfile" field instead`,
			},
		},
		"the AppArmor annotation of a container": {
			[]ts.Mutation{template("metadata: {annotations: {container.apparmor.security.beta.kubernetes.io/c: runtime/default}}")},
			[]string{
				`spec.template.metadata.annotations[container.apparmor.security.beta.kubernetes.io/c]: deprecated since v1.30; use the "appArmorProfile" field instead`,
			},
		},
		"the AppArmor annotation with the same field": {
			[]ts.Mutation{template("metadata: {annotations: {container.apparmor.security.beta.kubernetes.io/c: runtime/default}}"), container("securityContext: {appArmorProfile: {type: RuntimeDefault}}")},
			nil,
		},
		"removed volume plugins": {
			[]ts.Mutation{pod("volumes: [{name: a, photonPersistentDisk: {pdID: x}}, {name: b, gitRepo: {repository: 'https://x'}}, {name: c, scaleIO: {gateway: g, system: s, secretRef: {name: s}, volumeName: v}}, {name: d, flocker: {datasetName: d}}, {name: e, storageos: {volumeName: v}}, {name: f, quobyte: {registry: 'r:1', volume: v}}, {name: g, glusterfs: {endpoints: e, path: p}}, {name: h, cephfs: {monitors: [m]}}, {name: i, rbd: {monitors: [m], image: i}}, {name: j, ephemeral: {volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1m}}}}}}]")},
			[]string{
				"spec.template.spec.volumes[0].photonPersistentDisk: deprecated in v1.11, non-functional in v1.16+",
				"spec.template.spec.volumes[1].gitRepo: deprecated in v1.11, and disabled by default in v1.33+",
				"spec.template.spec.volumes[2].scaleIO: deprecated in v1.16, non-functional in v1.22+",
				"spec.template.spec.volumes[3].flocker: deprecated in v1.22, non-functional in v1.25+",
				"spec.template.spec.volumes[4].storageOS: deprecated in v1.22, non-functional in v1.25+",
				"spec.template.spec.volumes[5].quobyte: deprecated in v1.22, non-functional in v1.25+",
				"spec.template.spec.volumes[6].glusterfs: deprecated in v1.25, non-functional in v1.26+",
				"spec.template.spec.volumes[7].cephfs: deprecated in v1.28, non-functional in v1.31+",
				"spec.template.spec.volumes[8].rbd: deprecated in v1.28, non-functional in v1.31+",
				`spec.template.spec.volumes[9].ephemeral.volumeClaimTemplate.spec.resources.requests[storage]: fractional byte value "1m" is invalid, must be an integer`,
			},
		},
		"paths of a volume that overlap": {
			[]ts.Mutation{pod("volumes: [{name: v, configMap: {name: c, items: [{key: a, path: p}, {key: b, path: p/q}]}}]")},
			[]string{
				`volume "v" (ConfigMap "c"): overlapping paths: "p/q" with "p"`,
			},
		},
		"sources of a volume that overlap, and an empty one": {
			[]ts.Mutation{pod("volumes: [{name: v, projected: {sources: [{secret: {name: s, items: [{key: a, path: t}]}}, {serviceAccountToken: {path: t}}, {}]}}]")},
			[]string{
				`volume "v" (Projected): overlapping paths: "t" (ServiceAccountToken) with "t" (Secret "s")`,
				`volume "v" (Projected) has no sources provided`,
			},
		},
		"a host alias twice": {
			[]ts.Mutation{pod("hostAliases: [{ip: 10.0.0.1, hostnames: [a]}, {ip: 10.0.0.1, hostnames: [b]}]")},
			[]string{
				`spec.template.spec.hostAliases[1].ip: duplicate ip "10.0.0.1"`,
			},
		},
		"a non-canonical IP address": {
			[]ts.Mutation{pod(`dnsConfig: {nameservers: ["2001:db8:0:0::1"]}`)},
			[]string{
				`spec.template.spec.dnsConfig.nameservers[0]: IPv6 address "2001:db8:0:0::1" should be in RFC 5952 canonical format ("2001:db8::1")`,
			},
		},
		"a pull secret twice and one without a name": {
			[]ts.Mutation{pod(`imagePullSecrets: [{name: a}, {name: a}, {name: ""}]`)},
			[]string{
				`spec.template.spec.imagePullSecrets[1].name: duplicate name "a"`,
				`spec.template.spec.imagePullSecrets[2].name: invalid empty name ""`,
			},
		},
		"fractional bytes in overhead": {
			[]ts.Mutation{pod("overhead: {memory: 1500m}")},
			[]string{
				`spec.template.spec.overhead[memory]: fractional byte value "1500m" is invalid, must be an integer`,
			},
		},
		"fractional bytes": {
			[]ts.Mutation{container("resources: {limits: {memory: 1.5}, requests: {ephemeral-storage: 100m}}")},
			[]string{
				`spec.template.spec.containers[0].resources.limits[memory]: fractional byte value "1500m" is invalid, must be an integer`,
				`spec.template.spec.containers[0].resources.requests[ephemeral-storage]: fractional byte value "100m" is invalid, must be an integer`,
			},
		},
		"fractional bytes in Gi": {
			[]ts.Mutation{container("resources: {requests: {memory: 0.9Gi}}")},
			[]string{
				`spec.template.spec.containers[0].resources.requests[memory]: fractional byte value "966367641600m" is invalid, must be an integer`,
			},
		},
		"memory in thousandths": {
			[]ts.Mutation{container("resources: {requests: {memory: 400m}}")},
			[]string{
				`spec.template.spec.containers[0].resources.requests[memory]: fractional byte value "400m" is invalid, must be an integer`,
			},
		},
		"a variable twice": {
			[]ts.Mutation{container("env: [{name: FOO, value: a}, {name: FOO, value: b}]")},
			[]string{
				`spec.template.spec.containers[0].env[1]: hides previous definition of "FOO", which may be dropped when using apply`,
			},
		},
		"a duplicate variable that refers to the first": {
			[]ts.Mutation{container(`env: [{name: FOO, value: a}, {name: FOO, value: "$(FOO)b"}]`)},
			nil,
		},
		"a port twice": {
			[]ts.Mutation{container("ports: [{containerPort: 80}, {containerPort: 80}]")},
			[]string{
				"spec.template.spec.containers[0].ports[1]: duplicate port definition with spec.template.spec.containers[0].ports[0]",
			},
		},
		"a duplicate port, one with a host port": {
			[]ts.Mutation{container("ports: [{containerPort: 80, hostPort: 81}, {containerPort: 80}]")},
			[]string{
				"spec.template.spec.containers[0].ports[1]: overlapping port definition with spec.template.spec.containers[0].ports[0]",
			},
		},
		"a host address without a host port": {
			[]ts.Mutation{container("ports: [{containerPort: 80, hostIP: 1.2.3.4}]")},
			[]string{
				"spec.template.spec.containers[0].ports[0]: hostIP set without hostPort: {Name: HostPort:0 ContainerPort:80 Protocol:TCP HostIP:1.2.3.4}",
			},
		},
		"a host port with and without an address": {
			[]ts.Mutation{container("ports: [{containerPort: 80, hostPort: 81, hostIP: 1.2.3.4}, {containerPort: 80, hostPort: 81}]")},
			[]string{
				"spec.template.spec.containers[0].ports[1]: dangerously ambiguous port definition with spec.template.spec.containers[0].ports[0]",
			},
		},
		"a port name in two containers": {
			[]ts.Mutation{pod("containers: [{name: a, image: i, ports: [{containerPort: 1, name: p}]}, {name: b, image: i, ports: [{containerPort: 2, name: p}]}]")},
			[]string{
				`spec.template.spec.containers[1].ports[0]: duplicate port name "p" with spec.template.spec.containers[0].ports[0], services and probes that select ports by name will use spec.template.spec.containers[0].ports[0]`,
			},
		},
		"a negative grace period": {
			[]ts.Mutation{pod("terminationGracePeriodSeconds: -1")},
			[]string{
				"spec.template.spec.terminationGracePeriodSeconds: must be >= 0; negative values are invalid and will be treated as 1",
			},
		},
		"a host port with surge has no warning": {
			[]ts.Mutation{ts.Spec("updateStrategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}"), container("ports: [{containerPort: 8080, hostPort: 54323}]")},
			nil,
		},
		"several, in order": {
			[]ts.Mutation{container("env: [{name: A, value: a}, {name: A, value: b}]"), pod("{terminationGracePeriodSeconds: -1, nodeSelector: {beta.kubernetes.io/os: linux}}")},
			[]string{
				`spec.template.spec.nodeSelector[beta.kubernetes.io/os]: deprecated since v1.14; use "kubernetes.io/os" instead`,
				`spec.template.spec.containers[0].env[1]: hides previous definition of "A", which may be dropped when using apply`,
				"spec.template.spec.terminationGracePeriodSeconds: must be >= 0; negative values are invalid and will be treated as 1",
			},
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			path := ts.DaemonSetPath(ns, ts.UniqueName("d"))
			created := ts.CreateDaemonSet(t, ns, path[len(ts.DaemonSetsPath(ns))+1:], test.sent...)
			wantWarnings(t, created, test.warnings...)
			wantWarnings(t, ts.MustSend(t, ts.Patch(ts.MergePatch, path, `{"spec":{"minReadySeconds":1},"metadata":{"labels":{"a":"b"}}}`)))
			wantWarnings(t, ts.MustSend(t, ts.Patch(ts.MergePatch, path+"/status", `{"status":{"numberReady":1}}`)))
			template := ts.MustSend(t, ts.Patch(ts.MergePatch, path, `{"spec":{"template":{"metadata":{"labels":{"a":"b"}}}}}`))
			wantWarnings(t, template, test.warnings...)
			ts.WantField(t, template, "metadata.generation", "3")
		})
	}
}

// TestDaemonSetDisabledFields checks that fields of disabled features are dropped silently, and do not count as a template
// change.
func TestDaemonSetDisabledFields(t *testing.T) {
	t.Parallel()
	tests := map[string]struct{ without, sent, want []ts.Mutation }{
		"stop signal": {
			sent: []ts.Mutation{pod("os: {name: linux}"), container("lifecycle: {stopSignal: SIGUSR1}")}, want: []ts.Mutation{pod("os: {name: linux}")},
			without: []ts.Mutation{pod("os: {name: linux}")},
		},
		"stop signal with a hook": {
			sent:    []ts.Mutation{container("lifecycle: {stopSignal: SIGUSR1, preStop: {sleep: {seconds: 1}}}")},
			without: []ts.Mutation{container("lifecycle: {preStop: {sleep: {seconds: 1}}}")},
			want:    []ts.Mutation{container("lifecycle: {preStop: {sleep: {seconds: 1}}}")},
		},
		"emptyDir mode": {
			sent:    []ts.Mutation{pod("volumes: [{name: v, emptyDir: {mode: 448}}]")},
			without: []ts.Mutation{pod("volumes: [{name: v, emptyDir: {}}]")},
			want:    []ts.Mutation{pod("volumes: [{name: v, emptyDir: {}}]")},
		},
		"options of a mount": {
			sent:    []ts.Mutation{pod("volumes: [{name: v, emptyDir: {}}]"), container("volumeMounts: [{name: v, mountPath: /v, bindMountOptions: [noexec]}]")},
			without: []ts.Mutation{pod("volumes: [{name: v, emptyDir: {}}]"), container("volumeMounts: [{name: v, mountPath: /v}]")},
			want:    []ts.Mutation{pod("volumes: [{name: v, emptyDir: {}}]"), container("volumeMounts: [{name: v, mountPath: /v}]")},
		},
		"file owners": {
			sent: []ts.Mutation{pod(`volumes: [{name: s, secret: {secretName: s, defaultUser: 5, items: [{key: a, path: b, user: 6}]}},
				{name: p, projected: {defaultUser: 5, sources: [{serviceAccountToken: {path: t, user: 5}}]}}]`)},
			without: []ts.Mutation{pod("volumes: [{name: s, secret: {secretName: s, items: [{key: a, path: b}]}}, {name: p, projected: {sources: [{serviceAccountToken: {path: t}}]}}]")},
			want: []ts.Mutation{pod(`volumes: [{name: s, secret: {secretName: s, defaultMode: 420, items: [{key: a, path: b}]}},
				{name: p, projected: {defaultMode: 420, sources: [{serviceAccountToken: {path: t, expirationSeconds: 3600}}]}}]`)},
		},
		"scheduling group":    {sent: []ts.Mutation{pod("schedulingGroup: {podGroupName: g}")}},
		"eviction responders": {sent: []ts.Mutation{pod("evictionResponders: [{name: example.com/a, priority: 5}]")}},
		"protocol of an HTTP probe": {
			sent:    []ts.Mutation{container("livenessProbe: {httpGet: {port: 80, protocol: HTTP2}}")},
			without: []ts.Mutation{container("livenessProbe: {httpGet: {port: 80}}")},
			want:    []ts.Mutation{container("livenessProbe: {httpGet: {port: 80, path: /, scheme: HTTP}, timeoutSeconds: 1, periodSeconds: 10, successThreshold: 1, failureThreshold: 3}")},
		},
		"mode of a gRPC probe": {
			sent:    []ts.Mutation{container("livenessProbe: {grpc: {port: 80, mode: TLS}}")},
			without: []ts.Mutation{container("livenessProbe: {grpc: {port: 80}}")},
			want:    []ts.Mutation{container(`livenessProbe: {grpc: {port: 80, service: ""}, timeoutSeconds: 1, periodSeconds: 10, successThreshold: 1, failureThreshold: 3}`)},
		},
		"legacy init container annotations": {
			sent: []ts.Mutation{template(`metadata: {annotations: {pod.beta.kubernetes.io/init-containers: "[]", pod.alpha.kubernetes.io/init-containers: "[]",
				pod.beta.kubernetes.io/init-container-statuses: x, pod.alpha.kubernetes.io/init-container-statuses: x, keep: me}}`)},
			without: []ts.Mutation{template("metadata: {annotations: {keep: me}}")},
			want:    []ts.Mutation{template("metadata: {annotations: {keep: me}}")},
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ns := ts.NewNamespace(t)
			created := ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.DaemonSetsPath(ns), Body: ts.DaemonSet(t, "d", test.sent...)})
			wantDaemonSet(t, created, http.StatusCreated, ns, test.want...)
			wantWarnings(t, created)

			ts.CreateDaemonSet(t, ns, "e", test.without...)
			replaced := ts.Send(t, ts.Request{Method: http.MethodPut, Path: ts.DaemonSetPath(ns, "e"), Body: ts.DaemonSet(t, "e", test.sent...)})
			wantDaemonSet(t, replaced, http.StatusOK, ns, append(test.want, ts.Metadata("name: e"))...)
			wantWarnings(t, replaced)
		})
	}
}

func TestDaemonSetEnabledFields(t *testing.T) {
	t.Parallel()
	tests := map[string]struct{ sent, want []ts.Mutation }{
		"override of the host name": {sent: []ts.Mutation{pod("hostnameOverride: a.b")}, want: []ts.Mutation{pod("hostnameOverride: a.b")}},
		"restart policy of a container": {
			sent: []ts.Mutation{container("{restartPolicy: Never, restartPolicyRules: [{action: Restart, exitCodes: {operator: In, values: [1]}}]}")},
			want: []ts.Mutation{container("{restartPolicy: Never, restartPolicyRules: [{action: Restart, exitCodes: {operator: In, values: [1]}}]}")},
		},
		"variable from a file": {
			sent: []ts.Mutation{pod("volumes: [{name: v, emptyDir: {}}]"), container("env: [{name: A, valueFrom: {fileKeyRef: {volumeName: v, path: p, key: k}}}]")},
			want: []ts.Mutation{pod("volumes: [{name: v, emptyDir: {}}]"), container("env: [{name: A, valueFrom: {fileKeyRef: {volumeName: v, path: p, key: k, optional: false}}}]")},
		},
		"user namespaces":      {sent: []ts.Mutation{pod("hostUsers: false")}, want: []ts.Mutation{pod("hostUsers: false")}},
		"resources of the pod": {sent: []ts.Mutation{pod("resources: {requests: {cpu: 1}}")}, want: []ts.Mutation{pod("resources: {requests: {cpu: '1'}}")}},
		"policies of the security context": {
			sent: []ts.Mutation{pod("securityContext: {supplementalGroupsPolicy: Strict, seLinuxChangePolicy: Recursive}")},
			want: []ts.Mutation{pod("securityContext: {supplementalGroupsPolicy: Strict, seLinuxChangePolicy: Recursive}")},
		},
		"claims of resources": {
			sent: []ts.Mutation{pod("resourceClaims: [{name: k, resourceClaimName: r}]"), container("resources: {claims: [{name: k}]}")},
			want: []ts.Mutation{pod("resourceClaims: [{name: k, resourceClaimName: r}]"), container("resources: {claims: [{name: k}]}")},
		},
		"recursive read-only mount": {
			sent: []ts.Mutation{pod("volumes: [{name: v, emptyDir: {}}]"), container("volumeMounts: [{name: v, mountPath: /v, readOnly: true, recursiveReadOnly: IfPossible}]")},
			want: []ts.Mutation{pod("volumes: [{name: v, emptyDir: {}}]"), container("volumeMounts: [{name: v, mountPath: /v, readOnly: true, recursiveReadOnly: IfPossible}]")},
		},
		"label keys of topology": {
			sent: []ts.Mutation{pod("topologySpreadConstraints: [{maxSkew: 1, topologyKey: z, whenUnsatisfiable: DoNotSchedule, labelSelector: {}, matchLabelKeys: [app], nodeTaintsPolicy: Honor}]")},
			want: []ts.Mutation{pod("topologySpreadConstraints: [{maxSkew: 1, topologyKey: z, whenUnsatisfiable: DoNotSchedule, labelSelector: {}, matchLabelKeys: [app], nodeTaintsPolicy: Honor}]")},
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ns := ts.NewNamespace(t)
			created := ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.DaemonSetsPath(ns), Body: ts.DaemonSet(t, "d", test.sent...)})
			wantDaemonSet(t, created, http.StatusCreated, ns, test.want...)
			wantWarnings(t, created)
		})
	}
}
