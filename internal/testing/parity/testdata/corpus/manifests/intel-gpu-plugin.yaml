# A plugin with SELinux type and labels by an init container that writes features.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: intel-gpu-plugin
spec:
  selector: {matchLabels: {app: intel-gpu-plugin}}
  template:
    metadata:
      labels:
        app: intel-gpu-plugin
    spec:
      initContainers:
      - {name: intel-gpu-initcontainer, image: "intel/intel-gpu-initcontainer:0.29.0", imagePullPolicy: IfNotPresent, securityContext: {seLinuxOptions: {type: "container_device_plugin_init_t"}, readOnlyRootFilesystem: true}, volumeMounts: [{mountPath: /etc/kubernetes/node-feature-discovery/source.d/, name: nfd-features}]}
      containers:
      - name: intel-gpu-plugin
        env: [{name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}, {name: HOST_IP, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}]
        image: intel/intel-gpu-plugin:0.29.0
        args: [-shared-dev-num=10, -enable-monitoring]
        securityContext: {seLinuxOptions: {type: "container_device_plugin_t"}, readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, seccompProfile: {type: RuntimeDefault}}
        resources: {requests: {memory: 45Mi, cpu: 40m}, limits: {memory: 90Mi, cpu: 100m}}
        volumeMounts: [{name: devfs, mountPath: /dev/dri, readOnly: true}, {name: sysfsdrm, mountPath: /sys/class/drm, readOnly: true}]
      volumes:
      - {name: devfs, hostPath: {path: /dev/dri}}
      - {name: sysfsdrm, hostPath: {path: /sys/class/drm}}
      - {name: nfd-features, hostPath: {path: /etc/kubernetes/node-feature-discovery/source.d/, type: DirectoryOrCreate}}
      nodeSelector: {kubernetes.io/arch: amd64, intel.feature.node.kubernetes.io/gpu: 'true'}
