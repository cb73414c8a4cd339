# A log shipper for a hosted service, with a token from a Secret and every variable duplicated.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: fluentd-loggly
spec:
  selector: {matchLabels: {app: fluentd-loggly}}
  template:
    metadata:
      labels:
        app: fluentd-loggly
    spec:
      containers:
      - name: fluentd
        image: fluent/fluentd-kubernetes-daemonset:v1-debian-loggly
        env:
        - {name: LOGGLY_TOKEN, valueFrom: {secretKeyRef: {name: loggly, key: token}}}
        - {name: LOGGLY_TAGS, value: prod}
        - {name: LOGGLY_TOKEN, valueFrom: {secretKeyRef: {name: loggly, key: token}}}
        - {name: LOGGLY_TAGS, value: "$(LOGGLY_TAGS),edge"}
        resources:
          limits:
            cpu: 1
            memory: 200Mi
          requests: {cpu: 100m, memory: 200Mi}
        volumeMounts: [{name: varlog, mountPath: /var/log}]
      volumes: [{name: varlog, hostPath: {path: /var/log}}]
