# Two network plugins in one pod, with hostPort probes as strings and leftover fields of an old API.
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: canal
spec:
  selector:
    matchLabels:
      k8s-app: canal
  template:
    metadata:
      annotations:
        scheduler.alpha.kubernetes.io/critical-pod: ""
        scheduler.alpha.kubernetes.io/tolerations: '[{"key":"CriticalAddonsOnly","operator":"Exists"}]'
      labels:
        k8s-app: canal
    spec:
      serviceAccount: canal
      hostNetwork: true
      containers:
      - name: calico-node
        image: quay.io/calico/node:v2.6.2
        env:
        - name: FELIX_LOGSEVERITYSYS
          value: info
        - name: FELIX_IPV6SUPPORT
          value: 'false'
        - name: NODENAME
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: spec.nodeName
        securityContext: {privileged: true}
        livenessProbe:
          httpGet: {path: /liveness, port: 9099}
          periodSeconds: 10
          initialDelaySeconds: 10
          failureThreshold: 6
        volumeMounts:
        - mountPath: /lib/modules
          name: lib-modules
          readOnly: true
      - name: kube-flannel
        image: quay.io/coreos/flannel:v0.9.1
        command: ["/opt/bin/flanneld", "--ip-masq", "--kube-subnet-mgr"]
        securityContext:
          privileged: true
        env:
        - name: FLANNELD_IFACE
          valueFrom:
            configMapKeyRef:
              name: canal-config
              key: canal_iface
      volumes:
      - hostPath:
          path: /lib/modules
        name: lib-modules
  templateGeneration: 1
