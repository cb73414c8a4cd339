# A manifest whose AppArmor annotation and field differ (rejected).
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: apparmor-both
spec:
  selector:
    matchLabels:
      app: apparmor-both
  template:
    metadata:
      annotations:
        container.apparmor.security.beta.kubernetes.io/c: localhost/k8s-old
      labels:
        app: apparmor-both
    spec:
      securityContext: {appArmorProfile: {type: Unconfined}}
      containers: [{name: c, image: "registry.example.com/app/c:1", securityContext: {appArmorProfile: {type: RuntimeDefault}}}]
