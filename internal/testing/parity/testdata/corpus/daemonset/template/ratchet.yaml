# Objects stored by an older server, or by one with other feature gates, which no current request can write. The namespace in the encoded
# values is this scenario's.
shows: stored template values that would now be rejected or dropped are kept when another field changes
rows: [daemonset.template.rules, daemonset.template.disabled, daemonset.template.warnings, daemonset.replace, daemonset.patch]
steps:
# the mode of an emptyDir
- etcd:
    put: "/registry/daemonsets/{ns}/mode"
    value: '{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":{"name":"mode","namespace":"ns-sbeed961c","uid":"00000000-0000-4000-8000-000000000001","generation":1,"creationTimestamp":"2026-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"1"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1","imagePullPolicy":"IfNotPresent","resources":{},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File"}],"restartPolicy":"Always","terminationGracePeriodSeconds":30,"dnsPolicy":"ClusterFirst","securityContext":{},"schedulerName":"default-scheduler","volumes":[{"name":"v","emptyDir":{"mode":448}}]}},"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":1,"maxSurge":0}},"revisionHistoryLimit":10},"status":{"currentNumberScheduled":0,"numberMisscheduled":0,"desiredNumberScheduled":0,"numberReady":0}}'
# users in a volume
- etcd:
    put: "/registry/daemonsets/{ns}/user"
    value: '{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":{"name":"user","namespace":"ns-sbeed961c","uid":"00000000-0000-4000-8000-000000000002","generation":1,"creationTimestamp":"2026-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"1"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1","imagePullPolicy":"IfNotPresent","resources":{},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File"}],"restartPolicy":"Always","terminationGracePeriodSeconds":30,"dnsPolicy":"ClusterFirst","securityContext":{},"schedulerName":"default-scheduler","volumes":[{"name":"v","secret":{"secretName":"s","defaultMode":420,"defaultUser":5}}]}},"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":1,"maxSurge":0}},"revisionHistoryLimit":10},"status":{"currentNumberScheduled":0,"numberMisscheduled":0,"desiredNumberScheduled":0,"numberReady":0}}'
# bindMountOptions
- etcd:
    put: "/registry/daemonsets/{ns}/bind"
    value: '{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":{"name":"bind","namespace":"ns-sbeed961c","uid":"00000000-0000-4000-8000-000000000003","generation":1,"creationTimestamp":"2026-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"1"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1","imagePullPolicy":"IfNotPresent","resources":{},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","volumeMounts":[{"name":"v","mountPath":"/v","bindMountOptions":["noexec"]}]}],"restartPolicy":"Always","terminationGracePeriodSeconds":30,"dnsPolicy":"ClusterFirst","securityContext":{},"schedulerName":"default-scheduler","volumes":[{"name":"v","emptyDir":{}}]}},"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":1,"maxSurge":0}},"revisionHistoryLimit":10},"status":{"currentNumberScheduled":0,"numberMisscheduled":0,"desiredNumberScheduled":0,"numberReady":0}}'
# a stopSignal
- etcd:
    put: "/registry/daemonsets/{ns}/signal"
    value: '{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":{"name":"signal","namespace":"ns-sbeed961c","uid":"00000000-0000-4000-8000-000000000004","generation":1,"creationTimestamp":"2026-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"1"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1","imagePullPolicy":"IfNotPresent","resources":{},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","lifecycle":{"stopSignal":"SIGTERM"}}],"restartPolicy":"Always","terminationGracePeriodSeconds":30,"dnsPolicy":"ClusterFirst","securityContext":{},"schedulerName":"default-scheduler","os":{"name":"linux"}}},"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":1,"maxSurge":0}},"revisionHistoryLimit":10},"status":{"currentNumberScheduled":0,"numberMisscheduled":0,"desiredNumberScheduled":0,"numberReady":0}}'
# a stopSignal without os
- etcd:
    put: "/registry/daemonsets/{ns}/signal-no-os"
    value: '{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":{"name":"signal-no-os","namespace":"ns-sbeed961c","uid":"00000000-0000-4000-8000-000000000005","generation":1,"creationTimestamp":"2026-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"1"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1","imagePullPolicy":"IfNotPresent","resources":{},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","lifecycle":{"stopSignal":"SIGTERM"}}],"restartPolicy":"Always","terminationGracePeriodSeconds":30,"dnsPolicy":"ClusterFirst","securityContext":{},"schedulerName":"default-scheduler"}},"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":1,"maxSurge":0}},"revisionHistoryLimit":10},"status":{"currentNumberScheduled":0,"numberMisscheduled":0,"desiredNumberScheduled":0,"numberReady":0}}'
# a schedulingGroup
- etcd:
    put: "/registry/daemonsets/{ns}/group"
    value: '{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":{"name":"group","namespace":"ns-sbeed961c","uid":"00000000-0000-4000-8000-000000000006","generation":1,"creationTimestamp":"2026-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"1"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1","imagePullPolicy":"IfNotPresent","resources":{},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File"}],"restartPolicy":"Always","terminationGracePeriodSeconds":30,"dnsPolicy":"ClusterFirst","securityContext":{},"schedulerName":"default-scheduler","schedulingGroup":{"podGroupName":"g"}}},"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":1,"maxSurge":0}},"revisionHistoryLimit":10},"status":{"currentNumberScheduled":0,"numberMisscheduled":0,"desiredNumberScheduled":0,"numberReady":0}}'
# evictionResponders
- etcd:
    put: "/registry/daemonsets/{ns}/responders"
    value: '{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":{"name":"responders","namespace":"ns-sbeed961c","uid":"00000000-0000-4000-8000-000000000007","generation":1,"creationTimestamp":"2026-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"1"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1","imagePullPolicy":"IfNotPresent","resources":{},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File"}],"restartPolicy":"Always","terminationGracePeriodSeconds":30,"dnsPolicy":"ClusterFirst","securityContext":{},"schedulerName":"default-scheduler","evictionResponders":[{"name":"a.b/c","priority":1000}]}},"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":1,"maxSurge":0}},"revisionHistoryLimit":10},"status":{"currentNumberScheduled":0,"numberMisscheduled":0,"desiredNumberScheduled":0,"numberReady":0}}'
# the mode of a gRPC probe
- etcd:
    put: "/registry/daemonsets/{ns}/grpc"
    value: '{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":{"name":"grpc","namespace":"ns-sbeed961c","uid":"00000000-0000-4000-8000-000000000008","generation":1,"creationTimestamp":"2026-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"1"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1","imagePullPolicy":"IfNotPresent","resources":{},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","livenessProbe":{"grpc":{"port":80,"mode":"TLS","service":""},"timeoutSeconds":1,"periodSeconds":10,"successThreshold":1,"failureThreshold":3}}],"restartPolicy":"Always","terminationGracePeriodSeconds":30,"dnsPolicy":"ClusterFirst","securityContext":{},"schedulerName":"default-scheduler"}},"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":1,"maxSurge":0}},"revisionHistoryLimit":10},"status":{"currentNumberScheduled":0,"numberMisscheduled":0,"desiredNumberScheduled":0,"numberReady":0}}'
# the protocol of an HTTP probe
- etcd:
    put: "/registry/daemonsets/{ns}/http"
    value: '{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":{"name":"http","namespace":"ns-sbeed961c","uid":"00000000-0000-4000-8000-000000000009","generation":1,"creationTimestamp":"2026-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"1"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1","imagePullPolicy":"IfNotPresent","resources":{},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","livenessProbe":{"httpGet":{"port":80,"path":"/","scheme":"HTTP","protocol":"HTTP2"},"timeoutSeconds":1,"periodSeconds":10,"successThreshold":1,"failureThreshold":3}}],"restartPolicy":"Always","terminationGracePeriodSeconds":30,"dnsPolicy":"ClusterFirst","securityContext":{},"schedulerName":"default-scheduler"}},"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":1,"maxSurge":0}},"revisionHistoryLimit":10},"status":{"currentNumberScheduled":0,"numberMisscheduled":0,"desiredNumberScheduled":0,"numberReady":0}}'
# a toleration with Gt
- etcd:
    put: "/registry/daemonsets/{ns}/greater"
    value: '{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":{"name":"greater","namespace":"ns-sbeed961c","uid":"00000000-0000-4000-8000-000000000010","generation":1,"creationTimestamp":"2026-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"1"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1","imagePullPolicy":"IfNotPresent","resources":{},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File"}],"restartPolicy":"Always","terminationGracePeriodSeconds":30,"dnsPolicy":"ClusterFirst","securityContext":{},"schedulerName":"default-scheduler","tolerations":[{"key":"a","operator":"Gt","value":"1"}]}},"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":1,"maxSurge":0}},"revisionHistoryLimit":10},"status":{"currentNumberScheduled":0,"numberMisscheduled":0,"desiredNumberScheduled":0,"numberReady":0}}'
# hostNetwork with hostUsers false
- etcd:
    put: "/registry/daemonsets/{ns}/network"
    value: '{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":{"name":"network","namespace":"ns-sbeed961c","uid":"00000000-0000-4000-8000-000000000011","generation":1,"creationTimestamp":"2026-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"1"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1","imagePullPolicy":"IfNotPresent","resources":{},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File"}],"restartPolicy":"Always","terminationGracePeriodSeconds":30,"dnsPolicy":"ClusterFirst","securityContext":{},"schedulerName":"default-scheduler","hostNetwork":true,"hostUsers":false}},"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":1,"maxSurge":0}},"revisionHistoryLimit":10},"status":{"currentNumberScheduled":0,"numberMisscheduled":0,"desiredNumberScheduled":0,"numberReady":0}}'
# a volume device with hostUsers false
- etcd:
    put: "/registry/daemonsets/{ns}/devices"
    value: '{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":{"name":"devices","namespace":"ns-sbeed961c","uid":"00000000-0000-4000-8000-000000000012","generation":1,"creationTimestamp":"2026-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"1"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1","imagePullPolicy":"IfNotPresent","resources":{},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","volumeDevices":[{"name":"v","devicePath":"/dev/x"}]}],"restartPolicy":"Always","terminationGracePeriodSeconds":30,"dnsPolicy":"ClusterFirst","securityContext":{},"schedulerName":"default-scheduler","volumes":[{"name":"v","persistentVolumeClaim":{"claimName":"p"}}],"hostUsers":false}},"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":1,"maxSurge":0}},"revisionHistoryLimit":10},"status":{"currentNumberScheduled":0,"numberMisscheduled":0,"desiredNumberScheduled":0,"numberReady":0}}'
# huge pages that are not a multiple of the page size
- etcd:
    put: "/registry/daemonsets/{ns}/huge"
    value: '{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":{"name":"huge","namespace":"ns-sbeed961c","uid":"00000000-0000-4000-8000-000000000013","generation":1,"creationTimestamp":"2026-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"1"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1","imagePullPolicy":"IfNotPresent","resources":{"limits":{"cpu":"1","hugepages-2Mi":"3Mi"},"requests":{"cpu":"1","hugepages-2Mi":"3Mi"}},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File"}],"restartPolicy":"Always","terminationGracePeriodSeconds":30,"dnsPolicy":"ClusterFirst","securityContext":{},"schedulerName":"default-scheduler"}},"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":1,"maxSurge":0}},"revisionHistoryLimit":10},"status":{"currentNumberScheduled":0,"numberMisscheduled":0,"desiredNumberScheduled":0,"numberReady":0}}'
# a bad value in the selector of an affinity
- etcd:
    put: "/registry/daemonsets/{ns}/affinity"
    value: '{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":{"name":"affinity","namespace":"ns-sbeed961c","uid":"00000000-0000-4000-8000-000000000014","generation":1,"creationTimestamp":"2026-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"1"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1","imagePullPolicy":"IfNotPresent","resources":{},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File"}],"restartPolicy":"Always","terminationGracePeriodSeconds":30,"dnsPolicy":"ClusterFirst","securityContext":{},"schedulerName":"default-scheduler","affinity":{"podAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":[{"topologyKey":"t","labelSelector":{"matchExpressions":[{"key":"a","operator":"In","values":["b c"]}]}}]}}}},"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":1,"maxSurge":0}},"revisionHistoryLimit":10},"status":{"currentNumberScheduled":0,"numberMisscheduled":0,"desiredNumberScheduled":0,"numberReady":0}}'
# a bad label in the selector of an affinity, which is not ratcheted
- etcd:
    put: "/registry/daemonsets/{ns}/label"
    value: '{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":{"name":"label","namespace":"ns-sbeed961c","uid":"00000000-0000-4000-8000-000000000015","generation":1,"creationTimestamp":"2026-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"1"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1","imagePullPolicy":"IfNotPresent","resources":{},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File"}],"restartPolicy":"Always","terminationGracePeriodSeconds":30,"dnsPolicy":"ClusterFirst","securityContext":{},"schedulerName":"default-scheduler","affinity":{"podAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":[{"topologyKey":"t","labelSelector":{"matchLabels":{"a":"b c"}}}]}}}},"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":1,"maxSurge":0}},"revisionHistoryLimit":10},"status":{"currentNumberScheduled":0,"numberMisscheduled":0,"desiredNumberScheduled":0,"numberReady":0}}'
# a schedulingGroup and evictionResponders, which are not ratcheted
- etcd:
    put: "/registry/daemonsets/{ns}/both"
    value: '{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":{"name":"both","namespace":"ns-sbeed961c","uid":"00000000-0000-4000-8000-000000000016","generation":1,"creationTimestamp":"2026-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"1"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1","imagePullPolicy":"IfNotPresent","resources":{},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File"}],"restartPolicy":"Always","terminationGracePeriodSeconds":30,"dnsPolicy":"ClusterFirst","securityContext":{},"schedulerName":"default-scheduler","schedulingGroup":{"podGroupName":"g"},"evictionResponders":[{"name":"a.b/c","priority":1000}]}},"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":1,"maxSurge":0}},"revisionHistoryLimit":10},"status":{"currentNumberScheduled":0,"numberMisscheduled":0,"desiredNumberScheduled":0,"numberReady":0}}'
# a bad value in node affinity
- etcd:
    put: "/registry/daemonsets/{ns}/node"
    value: '{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":{"name":"node","namespace":"ns-sbeed961c","uid":"00000000-0000-4000-8000-000000000017","generation":1,"creationTimestamp":"2026-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"1"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1","imagePullPolicy":"IfNotPresent","resources":{},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File"}],"restartPolicy":"Always","terminationGracePeriodSeconds":30,"dnsPolicy":"ClusterFirst","securityContext":{},"schedulerName":"default-scheduler","affinity":{"nodeAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":{"nodeSelectorTerms":[{"matchExpressions":[{"key":"a","operator":"In","values":["b c"]}]}]}}}}},"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":1,"maxSurge":0}},"revisionHistoryLimit":10},"status":{"currentNumberScheduled":0,"numberMisscheduled":0,"desiredNumberScheduled":0,"numberReady":0}}'
# a bad selector in a spread constraint
- etcd:
    put: "/registry/daemonsets/{ns}/spread"
    value: '{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":{"name":"spread","namespace":"ns-sbeed961c","uid":"00000000-0000-4000-8000-000000000018","generation":1,"creationTimestamp":"2026-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"1"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1","imagePullPolicy":"IfNotPresent","resources":{},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File"}],"restartPolicy":"Always","terminationGracePeriodSeconds":30,"dnsPolicy":"ClusterFirst","securityContext":{},"schedulerName":"default-scheduler","topologySpreadConstraints":[{"maxSkew":1,"topologyKey":"t","whenUnsatisfiable":"DoNotSchedule","labelSelector":{"matchLabels":{"a":"b c"}}}]}},"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":1,"maxSurge":0}},"revisionHistoryLimit":10},"status":{"currentNumberScheduled":0,"numberMisscheduled":0,"desiredNumberScheduled":0,"numberReady":0}}'
# a match key that appears twice in the selector, which is not ratcheted
- etcd:
    put: "/registry/daemonsets/{ns}/keys"
    value: '{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":{"name":"keys","namespace":"ns-sbeed961c","uid":"00000000-0000-4000-8000-000000000019","generation":1,"creationTimestamp":"2026-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"1"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1","imagePullPolicy":"IfNotPresent","resources":{},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File"}],"restartPolicy":"Always","terminationGracePeriodSeconds":30,"dnsPolicy":"ClusterFirst","securityContext":{},"schedulerName":"default-scheduler","topologySpreadConstraints":[{"maxSkew":1,"topologyKey":"t","whenUnsatisfiable":"DoNotSchedule","labelSelector":{"matchExpressions":[{"key":"a","operator":"Exists"},{"key":"a","operator":"Exists"}]},"matchLabelKeys":["a"]}]}},"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":1,"maxSurge":0}},"revisionHistoryLimit":10},"status":{"currentNumberScheduled":0,"numberMisscheduled":0,"desiredNumberScheduled":0,"numberReady":0}}'
# a token with a path that isn't local
- etcd:
    put: "/registry/daemonsets/{ns}/token"
    value: '{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":{"name":"token","namespace":"ns-sbeed961c","uid":"00000000-0000-4000-8000-000000000020","generation":1,"creationTimestamp":"2026-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"1"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1","imagePullPolicy":"IfNotPresent","resources":{},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File"}],"restartPolicy":"Always","terminationGracePeriodSeconds":30,"dnsPolicy":"ClusterFirst","securityContext":{},"schedulerName":"default-scheduler","volumes":[{"name":"v","projected":{"defaultMode":420,"sources":[{"serviceAccountToken":{"path":"/t","expirationSeconds":3600}}]}}]}},"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":1,"maxSurge":0}},"revisionHistoryLimit":10},"status":{"currentNumberScheduled":0,"numberMisscheduled":0,"desiredNumberScheduled":0,"numberReady":0}}'
# a sysctl of the host's network
- etcd:
    put: "/registry/daemonsets/{ns}/sysctl"
    value: '{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":{"name":"sysctl","namespace":"ns-sbeed961c","uid":"00000000-0000-4000-8000-000000000021","generation":1,"creationTimestamp":"2026-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"1"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1","imagePullPolicy":"IfNotPresent","resources":{},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File"}],"restartPolicy":"Always","terminationGracePeriodSeconds":30,"dnsPolicy":"ClusterFirst","securityContext":{"sysctls":[{"name":"net.a","value":"1"}]},"schedulerName":"default-scheduler","hostNetwork":true}},"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":1,"maxSurge":0}},"revisionHistoryLimit":10},"status":{"currentNumberScheduled":0,"numberMisscheduled":0,"desiredNumberScheduled":0,"numberReady":0}}'
# RestartContainer for an init container
- etcd:
    put: "/registry/daemonsets/{ns}/resize"
    value: '{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":{"name":"resize","namespace":"ns-sbeed961c","uid":"00000000-0000-4000-8000-000000000022","generation":1,"creationTimestamp":"2026-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"1"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1","imagePullPolicy":"IfNotPresent","resources":{},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File"}],"restartPolicy":"Always","terminationGracePeriodSeconds":30,"dnsPolicy":"ClusterFirst","securityContext":{},"schedulerName":"default-scheduler","initContainers":[{"name":"i","image":"img:1","imagePullPolicy":"IfNotPresent","resources":{},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","resizePolicy":[{"resourceName":"cpu","restartPolicy":"RestartContainer"}]}]}},"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":1,"maxSurge":0}},"revisionHistoryLimit":10},"status":{"currentNumberScheduled":0,"numberMisscheduled":0,"desiredNumberScheduled":0,"numberReady":0}}'
# an image volume without reference
- etcd:
    put: "/registry/daemonsets/{ns}/image"
    value: '{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":{"name":"image","namespace":"ns-sbeed961c","uid":"00000000-0000-4000-8000-000000000023","generation":1,"creationTimestamp":"2026-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"1"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1","imagePullPolicy":"IfNotPresent","resources":{},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File"}],"restartPolicy":"Always","terminationGracePeriodSeconds":30,"dnsPolicy":"ClusterFirst","securityContext":{},"schedulerName":"default-scheduler","volumes":[{"name":"v","image":{"pullPolicy":"Always"}}]}},"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":1,"maxSurge":0}},"revisionHistoryLimit":10},"status":{"currentNumberScheduled":0,"numberMisscheduled":0,"desiredNumberScheduled":0,"numberReady":0}}'
# CAP_SYS_ADMIN without privilege escalation
- etcd:
    put: "/registry/daemonsets/{ns}/admin"
    value: '{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":{"name":"admin","namespace":"ns-sbeed961c","uid":"00000000-0000-4000-8000-000000000024","generation":1,"creationTimestamp":"2026-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"1"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1","imagePullPolicy":"IfNotPresent","resources":{},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","securityContext":{"allowPrivilegeEscalation":false,"capabilities":{"add":["CAP_SYS_ADMIN"]}}}],"restartPolicy":"Always","terminationGracePeriodSeconds":30,"dnsPolicy":"ClusterFirst","securityContext":{},"schedulerName":"default-scheduler"}},"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":1,"maxSurge":0}},"revisionHistoryLimit":10},"status":{"currentNumberScheduled":0,"numberMisscheduled":0,"desiredNumberScheduled":0,"numberReady":0}}'
# an invalid pod deletion cost
- etcd:
    put: "/registry/daemonsets/{ns}/cost"
    value: '{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":{"name":"cost","namespace":"ns-sbeed961c","uid":"00000000-0000-4000-8000-000000000025","generation":1,"creationTimestamp":"2026-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"1"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"},"annotations":{"controller.kubernetes.io/pod-deletion-cost":"x"}},"spec":{"containers":[{"name":"c","image":"img:1","imagePullPolicy":"IfNotPresent","resources":{},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File"}],"restartPolicy":"Always","terminationGracePeriodSeconds":30,"dnsPolicy":"ClusterFirst","securityContext":{},"schedulerName":"default-scheduler"}},"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":1,"maxSurge":0}},"revisionHistoryLimit":10},"status":{"currentNumberScheduled":0,"numberMisscheduled":0,"desiredNumberScheduled":0,"numberReady":0}}'
# an invalid container name, which is not ratcheted
- etcd:
    put: "/registry/daemonsets/{ns}/name"
    value: '{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":{"name":"name","namespace":"ns-sbeed961c","uid":"00000000-0000-4000-8000-000000000026","generation":1,"creationTimestamp":"2026-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"1"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"C_","image":"img:1","imagePullPolicy":"IfNotPresent","resources":{},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File"}],"restartPolicy":"Always","terminationGracePeriodSeconds":30,"dnsPolicy":"ClusterFirst","securityContext":{},"schedulerName":"default-scheduler"}},"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":1,"maxSurge":0}},"revisionHistoryLimit":10},"status":{"currentNumberScheduled":0,"numberMisscheduled":0,"desiredNumberScheduled":0,"numberReady":0}}'
# no containerPort, which is not ratcheted
- etcd:
    put: "/registry/daemonsets/{ns}/port"
    value: '{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":{"name":"port","namespace":"ns-sbeed961c","uid":"00000000-0000-4000-8000-000000000027","generation":1,"creationTimestamp":"2026-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"1"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1","imagePullPolicy":"IfNotPresent","resources":{},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","ports":[{"containerPort":0,"protocol":"TCP"}]}],"restartPolicy":"Always","terminationGracePeriodSeconds":30,"dnsPolicy":"ClusterFirst","securityContext":{},"schedulerName":"default-scheduler"}},"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":1,"maxSurge":0}},"revisionHistoryLimit":10},"status":{"currentNumberScheduled":0,"numberMisscheduled":0,"desiredNumberScheduled":0,"numberReady":0}}'
# an invalid toleration key, which is not ratcheted
- etcd:
    put: "/registry/daemonsets/{ns}/toleration"
    value: '{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":{"name":"toleration","namespace":"ns-sbeed961c","uid":"00000000-0000-4000-8000-000000000028","generation":1,"creationTimestamp":"2026-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"1"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1","imagePullPolicy":"IfNotPresent","resources":{},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File"}],"restartPolicy":"Always","terminationGracePeriodSeconds":30,"dnsPolicy":"ClusterFirst","securityContext":{},"schedulerName":"default-scheduler","tolerations":[{"key":"a b","operator":"Exists"}]}},"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":1,"maxSurge":0}},"revisionHistoryLimit":10},"status":{"currentNumberScheduled":0,"numberMisscheduled":0,"desiredNumberScheduled":0,"numberReady":0}}'
- name: "{says}: read"
  for: &objects
  - {object: mode, says: "the mode of an emptyDir"}
  - {object: user, says: "users in a volume"}
  - {object: bind, says: "bindMountOptions"}
  - {object: signal, says: "a stopSignal"}
  - {object: signal-no-os, says: "a stopSignal without os"}
  - {object: group, says: "a schedulingGroup"}
  - {object: responders, says: "evictionResponders"}
  - {object: grpc, says: "the mode of a gRPC probe"}
  - {object: http, says: "the protocol of an HTTP probe"}
  - {object: greater, says: "a toleration with Gt"}
  - {object: network, says: "hostNetwork without the users of the host"}
  - {object: devices, says: "a device without the users of the host"}
  - {object: huge, says: "huge pages that can't be divided"}
  - {object: affinity, says: "a bad value in the selector of an affinity"}
  - {object: label, says: "a bad label in the selector of an affinity, which has no exception"}
  - {object: both, says: "a schedulingGroup and evictionResponders, which have no exception"}
  - {object: node, says: "a bad value in node affinity"}
  - {object: spread, says: "a bad selector in a spread constraint"}
  - {object: keys, says: "a match key that is twice in the selector, which has no exception"}
  - {object: token, says: "a token with a path that isn't local"}
  - {object: sysctl, says: "a sysctl of the host's network"}
  - {object: resize, says: "RestartContainer for an init container"}
  - {object: image, says: "an image volume without reference"}
  - {object: admin, says: "CAP_SYS_ADMIN without privilege escalation"}
  - {object: cost, says: "a bad cost of deletion"}
  - {object: name, says: "a bad name of a container, which has no exception"}
  - {object: port, says: "no containerPort, which has no exception"}
  - {object: toleration, says: "a bad key in a toleration, which has no exception"}
  do: GET {daemonsets}/{object}
- name: "{says}: changed beside the template"
  for: *objects
  do: PATCH {daemonsets}/{object}?fieldManager=m
  type: merge
  body: {spec: {minReadySeconds: 5}}
- name: "{says}: the labels of the object are changed"
  for: *objects
  do: PATCH {daemonsets}/{object}?fieldManager=m
  type: merge
  body: {metadata: {labels: {l: "1"}}}
- name: "{says}: the status is changed"
  for: *objects
  do: PATCH {daemonsets}/{object}/status?fieldManager=m
  type: merge
  body: {status: {numberReady: 1}}
- name: "{says}: the template is changed in another place"
  for: *objects
  do: PATCH {daemonsets}/{object}?fieldManager=m
  type: merge
  body: {spec: {template: {metadata: {annotations: {a: b}}}}}
- name: "{object}: the same kind again, {value}"
  for:
  - {object: mode, value: {volumes: [{name: v, emptyDir: {mode: 511}}, {name: w, emptyDir: {mode: 1}}]}}
  - {object: mode, value: {volumes: [{name: v, emptyDir: {mode: 1024}}]}}
  - {object: user, value: {volumes: [{name: v, configMap: {name: m, defaultUser: -1, items: [{key: k, path: p, user: 6}]}}]}}
  - {object: bind, value: {containers: [{name: c, image: i, volumeMounts: [{name: v, mountPath: /v, bindMountOptions: [nodev, nodev, exec]}]}]}}
  - {object: signal, value: {containers: [{name: c, image: i, lifecycle: {stopSignal: SIGNOTHING}}]}}
  - {object: signal, value: {containers: [{name: c, image: i, lifecycle: {stopSignal: "SIGRTMIN+5"}}]}}
  - {object: group, value: {schedulingGroup: {podGroupName: G_}}}
  - {object: group, value: {schedulingGroup: {}}}
  - {object: group, value: {evictionResponders: [{name: a.b/c, priority: 1000}]}}
  - {object: responders, value: {evictionResponders: [{name: bad, priority: -1}, {name: "x.k8s.io/c", priority: 5}, {name: a.b/c, priority: 5}, {}]}}
  - {object: responders, value: {schedulingGroup: {podGroupName: g}}}
  - {object: grpc, value: {containers: [{name: c, image: i, livenessProbe: {grpc: {port: 80, mode: Other}}}]}}
  - {object: http, value: {containers: [{name: c, image: i, livenessProbe: {httpGet: {port: 80, protocol: "HTTP3"}}, readinessProbe: {httpGet: {port: 80, scheme: HTTPS, protocol: "HTTP2"}}, startupProbe: {httpGet: {port: 80, host: h, protocol: "HTTP2"}}}]}}
  - {object: greater, value: {tolerations: [{key: a, operator: Lt, value: x}, {key: b, operator: Gt, value: "01"}, {key: b, operator: Gt, value: "9223372036854775808"}]}}
  - {object: network, value: {hostPID: true}}
  - {object: huge, value: {containers: [{name: c, image: i, resources: {limits: {cpu: 1, hugepages-2Mi: "5Mi"}}}]}}
  - {object: keys, value: {topologySpreadConstraints: [{maxSkew: 1, topologyKey: t, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {a: b}}, matchLabelKeys: [a]}]}}
  - {object: keys, value: {topologySpreadConstraints: [{maxSkew: 1, topologyKey: t, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {a: b}}, matchLabelKeys: [c]}]}}
  - {object: affinity, value: {affinity: {podAntiAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, podAffinityTerm: {topologyKey: t, labelSelector: {matchExpressions: [{key: a, operator: NotIn, values: ["b c"]}]}}}]}}}}
  - {object: both, value: {schedulingGroup: null}}
  - {object: token, value: {volumes: [{name: v, projected: {sources: [{serviceAccountToken: {path: ../t}}]}}]}}
  - {object: sysctl, value: {hostIPC: true, securityContext: {sysctls: [{name: kernel.msgmax, value: "1"}]}}}
  - {object: image, value: {volumes: [{name: v, image: {}}, {name: w, image: {}}]}}
  - {object: admin, value: {initContainers: [{name: i, image: i, securityContext: {allowPrivilegeEscalation: false, capabilities: {add: [CAP_SYS_ADMIN]}}}]}}
  - {object: node, value: {affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: a, operator: In, values: ["x y"]}]}]}}}}}
  do: PATCH {daemonsets}/{object}?dryRun=All&fieldManager=m
  type: merge
  body: {spec: {template: {spec: "{value}"}}}
- name: "{says}: replaced with a plain one"
  for: *objects
  do: PUT {daemonsets}/{object}?fieldManager=m
  body: {base: daemonset, set: {/metadata/name: "{object}"}}
