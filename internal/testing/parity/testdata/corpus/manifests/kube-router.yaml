# A router and proxy in one, kubeconfig on the host.
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: kube-router
spec:
  selector:
    matchLabels:
      k8s-app: kube-router
      tier: node
  template:
    metadata:
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "8080"
      labels:
        k8s-app: kube-router
        tier: node
    spec:
      priorityClassName: system-node-critical
      serviceAccountName: kube-router
      containers:
      - name: kube-router
        image: docker.io/cloudnativelabs/kube-router
        imagePullPolicy: Always
        args: [--run-router=true, --run-firewall=true, --run-service-proxy=true, --bgp-graceful-restart=true, --kubeconfig=/var/lib/kube-router/kubeconfig]
        env:
        - name: NODE_NAME
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: spec.nodeName
        - name: KUBE_ROUTER_CNI_CONF_FILE
          value: /etc/cni/net.d/10-kuberouter.conflist
        livenessProbe:
          httpGet:
            path: /healthz
            port: 20244
          initialDelaySeconds: 10
          periodSeconds: 3
        resources:
          requests:
            cpu: 250m
            memory: 250Mi
        securityContext: {privileged: true}
        volumeMounts:
        - mountPath: /lib/modules
          name: lib-modules
          readOnly: true
        - mountPath: /var/lib/kube-router
          name: kubeconfig
          readOnly: true
      initContainers:
      - name: install-cni
        image: docker.io/cloudnativelabs/kube-router
        command:
        - /bin/sh
        - -c
        - test -s /etc/cni/net.d/10-kuberouter.conflist ||
            install -m 0644 /etc/kube-router/cni-conf.json
              /etc/cni/net.d/10-kuberouter.conflist;
          echo "installed by ${HOSTNAME}"
        volumeMounts:
        - mountPath: /etc/cni/net.d
          name: cni-conf-dir
        - mountPath: /etc/kube-router
          name: kube-router-cfg
      hostNetwork: true
      tolerations:
      - effect: NoSchedule
        operator: Exists
      - key: CriticalAddonsOnly
        operator: Exists
      volumes:
      - hostPath:
          path: /lib/modules
        name: lib-modules
      - hostPath:
          path: /etc/cni/net.d
        name: cni-conf-dir
      - name: kube-router-cfg
        configMap: {name: kube-router-cfg}
      - name: kubeconfig
        configMap:
          name: kube-proxy
          items:
          - key: kubeconfig.conf
            path: kubeconfig
