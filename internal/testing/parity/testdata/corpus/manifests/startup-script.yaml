# A cloud's startup script runner: a whole script in the environment.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: startup-script
spec:
  selector: {matchLabels: {app: startup-script}}
  template:
    metadata:
      labels:
        app: startup-script
    spec:
      hostPID: true
      containers:
      - name: startup-script
        image: gcr.io/google-containers/startup-script:v2
        imagePullPolicy: Always
        securityContext: {privileged: true}
        env:
        - name: STARTUP_SCRIPT
          value: |
            #!/bin/bash
            set -euo pipefail
            for f in /etc/sysctl.d/9?-*.conf; do
              [ -e "$f" ] && sysctl -p "$f"
            done
            echo "done: $(date -u +%FT%TZ)"
