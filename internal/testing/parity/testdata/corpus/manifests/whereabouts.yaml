# An address manager with a cron schedule from a ConfigMap.
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: whereabouts
spec:
  selector:
    matchLabels:
      name: whereabouts
      app: whereabouts
  template:
    metadata:
      labels:
        name: whereabouts
        app: whereabouts
    spec:
      hostNetwork: true
      serviceAccountName: whereabouts
      nodeSelector:
        beta.kubernetes.io/arch: amd64
      tolerations:
      - operator: Exists
        effect: NoSchedule
      containers:
      - name: whereabouts
        image: ghcr.io/k8snetworkplumbingwg/whereabouts:v0.6.3
        command: [/bin/sh]
        args:
        - -c
        - >
          SLEEP=false /install-cni.sh &&
          /ip-control-loop -log-level debug
        env:
        - name: NODENAME
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: spec.nodeName
        - name: WHEREABOUTS_NAMESPACE
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: metadata.namespace
        resources:
          limits:
            cpu: 100m
            memory: 200Mi
          requests:
            cpu: 100m
            memory: 50Mi
        securityContext: {privileged: true}
        volumeMounts:
        - mountPath: /host/opt/cni/bin
          name: cnibin
        - mountPath: /cron-schedule
          name: cron-scheduler-configmap
      volumes:
      - hostPath:
          path: /opt/cni/bin
        name: cnibin
      - name: cron-scheduler-configmap
        configMap:
          name: "cron-scheduler-configmap"
          defaultMode: 0744
          items:
          - key: "cron-expression"
            path: "config"
            mode: 0444
