// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package daemonset

import (
	"net/http"
	"testing"

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// Each case creates a minimal DaemonSet with the mutations in its "sent" field. Its "want" field lists how the response must
// differ from the defaulted minimal DaemonSet.
func TestDaemonSetDefaults(t *testing.T) {
	t.Parallel()
	tests := map[string]struct{ sent, want []ts.Mutation }{
		"only required fields": {},
		"all spec fields set": {
			sent: []ts.Mutation{ts.Spec("{minReadySeconds: 5, revisionHistoryLimit: 0, updateStrategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 25%, maxUnavailable: 0}}}")},
			want: []ts.Mutation{ts.Spec("{minReadySeconds: 5, revisionHistoryLimit: 0, updateStrategy: {rollingUpdate: {maxSurge: 25%, maxUnavailable: 0}}}")},
		},
		"nulls and empty values in spec": {
			sent: []ts.Mutation{func(_ *testing.T, object map[string]any) {
				object["spec"].(map[string]any)["updateStrategy"] = map[string]any{"type": "", "rollingUpdate": nil}
				object["spec"].(map[string]any)["revisionHistoryLimit"] = nil
				object["spec"].(map[string]any)["minReadySeconds"] = 0
			}},
		},
		"an empty rolling update": {sent: []ts.Mutation{ts.Spec("updateStrategy: {rollingUpdate: {}}")}},
		"a rolling update with maxUnavailable alone": {
			sent: []ts.Mutation{ts.Spec("updateStrategy: {rollingUpdate: {maxUnavailable: 3}}")},
			want: []ts.Mutation{ts.Spec("updateStrategy: {rollingUpdate: {maxUnavailable: 3}}")},
		},
		"OnDelete": {
			sent: []ts.Mutation{ts.Spec("updateStrategy: {type: OnDelete}")},
			want: []ts.Mutation{ts.Spec("updateStrategy: {type: OnDelete, rollingUpdate: null}")},
		},
		"OnDelete with an empty rolling update: zeros appear": {
			sent: []ts.Mutation{ts.Spec("updateStrategy: {type: OnDelete, rollingUpdate: {}}")},
			want: []ts.Mutation{ts.Spec("updateStrategy: {type: OnDelete, rollingUpdate: {maxUnavailable: 0, maxSurge: 0}}")},
		},
		"OnDelete keeps an invalid rolling update": {
			sent: []ts.Mutation{ts.Spec("updateStrategy: {type: OnDelete, rollingUpdate: {maxUnavailable: 150%, maxSurge: -4}}")},
			want: []ts.Mutation{ts.Spec("updateStrategy: {type: OnDelete, rollingUpdate: {maxUnavailable: 150%, maxSurge: -4}}")},
		},
		"status and server-set fields are dropped": {
			sent: []ts.Mutation{
				ts.Merge("status: {numberReady: 3, observedGeneration: 9, conditions: [{type: A, status: 'True'}]}"),
				ts.Metadata("{generation: 7, uid: x, creationTimestamp: '2001-01-01T00:00:00Z', deletionTimestamp: '2001-01-01T00:00:00Z', deletionGracePeriodSeconds: 3, selfLink: /a}"),
			},
		},
		"metadata": {
			sent: []ts.Mutation{ts.Metadata(`{labels: {a: b}, annotations: {c: d}, finalizers: [example.com/a],
				ownerReferences: [{apiVersion: v1, kind: Node, name: foo, uid: u, controller: true, blockOwnerDeletion: false}]}`)},
			want: []ts.Mutation{ts.Metadata(`{labels: {a: b}, annotations: {c: d}, finalizers: [example.com/a],
				ownerReferences: [{apiVersion: v1, kind: Node, name: foo, uid: u, controller: true, blockOwnerDeletion: false}]}`)},
		},
		"all template metadata is kept": {
			sent: []ts.Mutation{template("metadata: {name: foo, namespace: other, annotations: {a: b}, generateName: g, creationTimestamp: null, finalizers: [example.com/a]}")},
			want: []ts.Mutation{template("metadata: {name: foo, namespace: other, annotations: {a: b}, generateName: g, finalizers: [example.com/a]}")},
		},
		"image without a tag": {
			sent: []ts.Mutation{container("image: img")}, want: []ts.Mutation{container("{image: img, imagePullPolicy: Always}")},
		},
		"image latest": {
			sent: []ts.Mutation{container("image: 'img:latest'")}, want: []ts.Mutation{container("{image: 'img:latest', imagePullPolicy: Always}")},
		},
		"image of a registry with a port": {
			sent: []ts.Mutation{container("image: 'host:5000/img'")}, want: []ts.Mutation{container("{image: 'host:5000/img', imagePullPolicy: Always}")},
		},
		"image by digest": {
			sent: []ts.Mutation{container("image: 'img@sha256:0000000000000000000000000000000000000000000000000000000000000000'")},
			want: []ts.Mutation{container("image: 'img@sha256:0000000000000000000000000000000000000000000000000000000000000000'")},
		},
		"image latest by digest": {
			sent: []ts.Mutation{container("image: 'img:latest@sha256:0000000000000000000000000000000000000000000000000000000000000000'")},
			want: []ts.Mutation{container("{image: 'img:latest@sha256:0000000000000000000000000000000000000000000000000000000000000000', imagePullPolicy: Always}")},
		},
		"an invalid image reference": {
			sent: []ts.Mutation{container("image: IMG")}, want: []ts.Mutation{container("image: IMG")},
		},
		"host network: no host ports": {
			sent: []ts.Mutation{pod("hostNetwork: true"), container("ports: [{containerPort: 8080}]")},
			want: []ts.Mutation{pod("hostNetwork: true"), container("ports: [{containerPort: 8080, protocol: TCP}]")},
		},
		"host port and surge": {
			sent: []ts.Mutation{ts.Spec("updateStrategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}"), container("ports: [{containerPort: 8080, hostPort: 54323}]")},
			want: []ts.Mutation{ts.Spec("updateStrategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}"), container("ports: [{containerPort: 8080, hostPort: 54323, protocol: TCP}]")},
		},
		"serviceAccount sets serviceAccountName": {
			sent: []ts.Mutation{pod("serviceAccount: robot")}, want: []ts.Mutation{pod("{serviceAccount: robot, serviceAccountName: robot}")},
		},
		"serviceAccountName wins": {
			sent: []ts.Mutation{pod("{serviceAccount: other, serviceAccountName: robot}")}, want: []ts.Mutation{pod("{serviceAccount: robot, serviceAccountName: robot}")},
		},
		"containers":      {sent: []ts.Mutation{container(sentContainer)}, want: []ts.Mutation{container(wantContainer)}},
		"init containers": {sent: []ts.Mutation{pod(sentInitContainers)}, want: []ts.Mutation{pod(wantInitContainers)}},
		"pod":             {sent: []ts.Mutation{pod(sentPod)}, want: []ts.Mutation{pod(wantPod)}},
		"volumes":         {sent: []ts.Mutation{pod(sentVolumes)}, want: []ts.Mutation{pod(wantVolumes)}},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ns := ts.NewNamespace(t)
			created := ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.DaemonSetsPath(ns), Body: ts.DaemonSet(t, "d", test.sent...)})
			wantDaemonSet(t, created, http.StatusCreated, ns, test.want...)
			// The stored object is the same, and writing it back is a no-op.
			read := ts.MustSend(t, ts.Get(ts.DaemonSetPath(ns, "d")))
			ts.WantUnchanged(t, created, read)
			ts.WantUnchanged(t, read, ts.MustSend(t, ts.Request{Method: http.MethodPut, Path: ts.DaemonSetPath(ns, "d"), Body: read.Object}))
		})
	}
}

const (
	sentContainer = `
ports: [{containerPort: 80}, {containerPort: 81, protocol: UDP, hostPort: 82, name: u}]
env:
- {name: A, value: a}
- {name: B, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
- {name: C, valueFrom: {resourceFieldRef: {resource: limits.cpu}}}
- {name: D, valueFrom: {configMapKeyRef: {name: foo, key: k}}}
- {name: E, valueFrom: {secretKeyRef: {name: foo, key: k, optional: true}}}
envFrom: [{configMapRef: {name: foo}}, {prefix: p, secretRef: {name: foo}}]
livenessProbe: {httpGet: {port: 80}}
readinessProbe: {grpc: {port: 80}}
startupProbe: {tcpSocket: {port: p}, timeoutSeconds: 2, periodSeconds: 3, successThreshold: 1, failureThreshold: 5}
lifecycle: {postStart: {httpGet: {port: p, scheme: HTTPS, path: /p}}, preStop: {sleep: {seconds: 1}}}
resources: {limits: {cpu: 1.5, memory: 1.5Gi, example.com/x: 1}, requests: {cpu: 0.1m, memory: '100e3'}}
securityContext: {privileged: false, capabilities: {add: [NET_ADMIN]}, seccompProfile: {type: RuntimeDefault}}
resizePolicy: [{resourceName: cpu, restartPolicy: NotRequired}]
terminationMessagePolicy: FallbackToLogsOnError
imagePullPolicy: Never
stdin: false
tty: true
`
	wantContainer = `
ports: [{containerPort: 80, protocol: TCP}, {containerPort: 81, protocol: UDP, hostPort: 82, name: u}]
env:
- {name: A, value: a}
- {name: B, valueFrom: {fieldRef: {apiVersion: v1, fieldPath: spec.nodeName}}}
- {name: C, valueFrom: {resourceFieldRef: {resource: limits.cpu, divisor: "0"}}}
- {name: D, valueFrom: {configMapKeyRef: {name: foo, key: k}}}
- {name: E, valueFrom: {secretKeyRef: {name: foo, key: k, optional: true}}}
envFrom: [{configMapRef: {name: foo}}, {prefix: p, secretRef: {name: foo}}]
livenessProbe: {httpGet: {port: 80, path: /, scheme: HTTP}, timeoutSeconds: 1, periodSeconds: 10, successThreshold: 1, failureThreshold: 3}
readinessProbe: {grpc: {port: 80, service: ""}, timeoutSeconds: 1, periodSeconds: 10, successThreshold: 1, failureThreshold: 3}
startupProbe: {tcpSocket: {port: p}, timeoutSeconds: 2, periodSeconds: 3, successThreshold: 1, failureThreshold: 5}
lifecycle: {postStart: {httpGet: {port: p, scheme: HTTPS, path: /p}}, preStop: {sleep: {seconds: 1}}}
resources: {limits: {cpu: 1500m, memory: 1536Mi, example.com/x: "1"}, requests: {cpu: 1m, memory: '100e3'}}
securityContext: {privileged: false, capabilities: {add: [NET_ADMIN]}, seccompProfile: {type: RuntimeDefault}}
resizePolicy: [{resourceName: cpu, restartPolicy: NotRequired}]
terminationMessagePolicy: FallbackToLogsOnError
imagePullPolicy: Never
tty: true
`
	sentInitContainers = `
initContainers:
- {name: i, image: 'i:1', restartPolicy: Always}
- {name: j, image: j, imagePullPolicy: Never, terminationMessagePath: /m}
`
	wantInitContainers = `
initContainers:
- {name: i, image: 'i:1', restartPolicy: Always, resources: {}, terminationMessagePath: /dev/termination-log,
   terminationMessagePolicy: File, imagePullPolicy: IfNotPresent}
- {name: j, image: j, resources: {}, terminationMessagePath: /m, terminationMessagePolicy: File, imagePullPolicy: Never}
`
	sentPod = `
dnsPolicy: Default
schedulerName: mine
terminationGracePeriodSeconds: 0
nodeSelector: {disk: ssd}
hostAliases: [{ip: 10.0.0.1, hostnames: [a]}]
overhead: {cpu: 0.1m, memory: 1.5Gi}
resources: {limits: {cpu: 1.5}}
tolerations: [{operator: Exists, key: a}, {operator: Exists, effect: NoExecute, tolerationSeconds: 5}]
topologySpreadConstraints: [{maxSkew: 1, topologyKey: z, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {a: b}}}]
affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: a, operator: Exists}]}]}}}
securityContext: {sysctls: [{name: kernel.shm_rmid_forced, value: '0'}], runAsUser: 5}
shareProcessNamespace: false
hostPID: false
enableServiceLinks: false
setHostnameAsFQDN: false
os: {name: linux}
`
	wantPod = `
dnsPolicy: Default
schedulerName: mine
terminationGracePeriodSeconds: 0
nodeSelector: {disk: ssd}
hostAliases: [{ip: 10.0.0.1, hostnames: [a]}]
overhead: {cpu: 1m, memory: 1536Mi}
resources: {limits: {cpu: 1500m}}
tolerations: [{operator: Exists, key: a}, {operator: Exists, effect: NoExecute, tolerationSeconds: 5}]
topologySpreadConstraints: [{maxSkew: 1, topologyKey: z, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {a: b}}}]
affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: a, operator: Exists}]}]}}}
securityContext: {sysctls: [{name: kernel.shm_rmid_forced, value: '0'}], runAsUser: 5}
shareProcessNamespace: false
enableServiceLinks: false
setHostnameAsFQDN: false
os: {name: linux}
`
	sentVolumes = `
volumes:
- {name: nothing}
- {name: empty-dir, emptyDir: {sizeLimit: 1.5Gi}}
- {name: secret, secret: {secretName: s}}
- {name: config-map, configMap: {name: c, defaultMode: 256}}
- {name: projected, projected: {sources: [{serviceAccountToken: {path: t}}, {secret: {name: s}},
    {downwardAPI: {items: [{path: p, fieldRef: {fieldPath: metadata.name}}]}}, {clusterTrustBundle: {name: b, path: c}}]}}
- {name: downward, downwardAPI: {items: [{path: p, fieldRef: {fieldPath: metadata.name}},
    {path: q, resourceFieldRef: {containerName: c, resource: limits.cpu}}]}}
- {name: host-path, hostPath: {path: /h}}
- {name: iscsi, iscsi: {targetPortal: 1.2.3.4, iqn: 'iqn.2001-04.com.example:storage.disk2.sys1.xyz', lun: 0}}
- {name: azure, azureDisk: {diskName: d, diskURI: 'https://x/y'}}
- {name: scale-io, scaleIO: {gateway: g, system: s, secretRef: {name: s}, volumeName: v}}
- {name: rbd, rbd: {monitors: [m], image: i}}
- {name: ephemeral, ephemeral: {volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1}}}}}}
- {name: image, image: {reference: 'a:1'}}
- {name: image-latest, image: {reference: a}}
- {name: csi, csi: {driver: x.io}}
`
	wantVolumes = `
volumes:
- {name: nothing, emptyDir: {}}
- {name: empty-dir, emptyDir: {sizeLimit: 1536Mi}}
- {name: secret, secret: {secretName: s, defaultMode: 420}}
- {name: config-map, configMap: {name: c, defaultMode: 256}}
- {name: projected, projected: {defaultMode: 420, sources: [{serviceAccountToken: {path: t, expirationSeconds: 3600}}, {secret: {name: s}},
    {downwardAPI: {items: [{path: p, fieldRef: {apiVersion: v1, fieldPath: metadata.name}}]}}, {clusterTrustBundle: {name: b, path: c}}]}}
- {name: downward, downwardAPI: {defaultMode: 420, items: [{path: p, fieldRef: {apiVersion: v1, fieldPath: metadata.name}},
    {path: q, resourceFieldRef: {containerName: c, resource: limits.cpu, divisor: "0"}}]}}
- {name: host-path, hostPath: {path: /h, type: ""}}
- {name: iscsi, iscsi: {targetPortal: 1.2.3.4, iqn: 'iqn.2001-04.com.example:storage.disk2.sys1.xyz', lun: 0, iscsiInterface: default}}
- {name: azure, azureDisk: {diskName: d, diskURI: 'https://x/y', cachingMode: ReadWrite, fsType: ext4, kind: Shared, readOnly: false}}
- {name: scale-io, scaleIO: {gateway: g, system: s, secretRef: {name: s}, volumeName: v, fsType: xfs, storageMode: ThinProvisioned}}
- {name: rbd, rbd: {monitors: [m], image: i, pool: rbd, user: admin, keyring: /etc/ceph/keyring}}
- {name: ephemeral, ephemeral: {volumeClaimTemplate: {metadata: {}, spec: {accessModes: [ReadWriteOnce], volumeMode: Filesystem,
    resources: {requests: {storage: "1"}}}}}}
- {name: image, image: {reference: 'a:1', pullPolicy: IfNotPresent}}
- {name: image-latest, image: {reference: a, pullPolicy: Always}}
- {name: csi, csi: {driver: x.io}}
`
)
