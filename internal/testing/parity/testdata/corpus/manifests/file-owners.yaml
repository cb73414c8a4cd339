# A manifest for a non-root user who owns the mounted files.
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: file-owners
spec:
  selector:
    matchLabels:
      app: file-owners
  template:
    metadata:
      labels:
        app: file-owners
    spec:
      securityContext: {runAsUser: 1000, runAsNonRoot: true}
      containers:
      - name: c
        image: registry.example.com/app/c:1
        volumeMounts:
        - mountPath: /tls
          name: tls
          readOnly: true
        - mountPath: /conf
          name: conf
          readOnly: true
        - mountPath: /all
          name: all
          readOnly: true
        - mountPath: /info
          name: info
          readOnly: true
      volumes:
      - name: tls
        secret: {secretName: tls, defaultMode: 0400, defaultUser: 1000, items: [{key: tls.key, path: key.pem, mode: 0400, user: 1001}]}
      - name: conf
        configMap: {name: conf, defaultUser: 1000}
      - name: all
        projected: {defaultUser: 1000, sources: [{secret: {name: a}}, {serviceAccountToken: {path: t, user: 1002}}]}
      - name: info
        downwardAPI: {defaultUser: 1000, items: [{path: ns, fieldRef: {fieldPath: metadata.namespace}}]}
