# An early kube-proxy with the rescheduler annotation, the deprecated serviceAccount field and a beta label.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: kube-proxy-old
  labels:
    component: kube-proxy
    k8s-app: kube-proxy
spec:
  selector:
    matchLabels:
      component: kube-proxy
      k8s-app: kube-proxy
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: {maxUnavailable: 10%}
  template:
    metadata:
      labels:
        component: kube-proxy
        k8s-app: kube-proxy
      annotations:
        scheduler.alpha.kubernetes.io/critical-pod: ""
    spec:
      hostNetwork: true
      nodeSelector:
        beta.kubernetes.io/kube-proxy-ds-ready: "true"
        beta.kubernetes.io/os: linux
      containers:
      - name: kube-proxy
        image: k8s.gcr.io/kube-proxy:v1.9.11
        resources: {requests: {cpu: 150m}}
        command:
        - /bin/sh
        - -c
        - exec kube-proxy --cluster-cidr=10.0.0.0/14 --oom-score-adj=-998 --v=2 >>/var/log/kube-proxy.log 2>&1
        env:
        - name: KUBERNETES_SERVICE_HOST
          value: "10.128.0.2"
        securityContext: {privileged: true}
        volumeMounts:
        - {mountPath: /etc/ssl/certs, name: etc-ssl-certs, readOnly: true}
        - {mountPath: /var/log, name: varlog, readOnly: false}
      serviceAccount: kube-proxy
      volumes:
      - {name: etc-ssl-certs, hostPath: {path: /usr/share/ca-certificates}}
      - {name: varlog, hostPath: {path: /var/log}}
