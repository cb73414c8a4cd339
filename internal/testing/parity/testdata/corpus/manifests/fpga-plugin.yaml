# An FPGA plugin: device limits without requests, a mode that differs from its default.
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: fpga-plugin
spec:
  selector:
    matchLabels:
      app: intel-fpga-plugin
  template:
    metadata:
      labels:
        app: intel-fpga-plugin
    spec:
      nodeSelector: {kubernetes.io/arch: amd64}
      initContainers:
      - {name: intel-fpga-initcontainer, image: "intel/intel-fpga-initcontainer:0.29.0", securityContext: {readOnlyRootFilesystem: true}, resources: {limits: {fpga.intel.com/af-d8424dc4a4a3c413f89e433683f9040b: "1"}}, volumeMounts: [{mountPath: /opt/intel/fpga-sw, name: intel-fpga-sw}]}
      containers:
      - {name: intel-fpga-plugin, image: "intel/intel-fpga-plugin:0.29.0", args: [-mode=region], env: [{name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}], volumeMounts: [{name: devfs, mountPath: /dev, readOnly: true}], terminationMessagePath: /tmp/termination-log}
      volumes: [{name: devfs, hostPath: {path: /dev}}, {name: intel-fpga-sw, hostPath: {path: /opt/intel/fpga-sw, type: DirectoryOrCreate}}]
