shows: kubectl rollout without a running controller
rows: [client.kubectl]
report: 110
steps:
- files: {ds.yaml: {base: daemonset}}
- name: there is one
  run: kubectl create -f ds.yaml
- name: restart
  run: kubectl rollout restart ds/x
# One DaemonSet was restarted in each second of this minute, so that a slow kubectl hits one too, unless the minute ends first.
- name: restart within the second of the last restart
  run: |
    for attempt in 1 2 3 4 5; do
      minute=$(date -u +%FT%H:%M)
      for second in {0..5}{0..9}; do
        echo "---"
        echo "apiVersion: apps/v1"
        echo "kind: DaemonSet"
        echo "metadata: {name: at-$attempt-$second, labels: {attempt: a$attempt}}"
        echo "spec: {selector: {matchLabels: {app: at}}, template: {spec: {containers: [{name: c, image: i}]},"
        echo "  metadata: {labels: {app: at}, annotations: {kubectl.kubernetes.io/restartedAt: '$minute:${second}Z'}}}}"
      done | kubectl create --validate=false -f - >out
      TZ=UTC kubectl rollout restart ds -l attempt=a$attempt >out 2>err || break
    done
    sed 's/at-[0-9-]*/NAME/g' err | grep -o 'failed to create patch for NAME: [a-z, ]*another' | uniq
- name: both generations were raised by the same number
  run: |
    kubectl get ds x -o jsonpath='{.metadata.generation} {.metadata.annotations.deprecated\.daemonset\.template\.generation}' | { read a b; [ $a = $b ] && [ $a -gt 1 ] && echo yes; }
    kubectl get ds x -o jsonpath='{.spec.template.metadata.annotations}'
- name: "{says}"
  run: kubectl {args}
  for:
  - {says: status, args: rollout status ds/x --watch=false}
  - {says: status with a short wait, args: rollout status ds/x --timeout=2s 2>&1 | grep -v reflector.go}
  - {says: undo, args: rollout undo ds/x}
  - {says: undo to a revision, args: rollout undo ds/x --to-revision=3}
  - {says: history, args: rollout history ds/x}
  - {says: history of a revision, args: rollout history ds/x --revision=1}
  - {says: pause, args: rollout pause ds/x}
  - {says: resume, args: rollout resume ds/x}
  - {says: scale, args: scale ds/x --replicas=2}
  - {says: a wrong container, args: set image ds/x nope=img:2}
  - {says: a container, args: "set image ds/x c=img:2"}
  - {says: status of what there is not, args: rollout status ds/nope}
  - {says: restart of what there is not, args: rollout restart ds/nope}
  - {says: restart by label, args: rollout restart ds -l app=none}
  - {says: restart of a revision, args: rollout restart controllerrevision/x}
- name: write a status that is {says}
  run: |
    generation=$(kubectl get ds x -o jsonpath='{.metadata.generation}')
    kubectl patch ds x --subresource=status --type=merge -p '{"status":{"observedGeneration":'$generation',"desiredNumberScheduled":3,"updatedNumberScheduled":{updated},"numberAvailable":{available}}}'
    kubectl rollout status ds/x --watch=false
  for:
  - {says: behind in updates, updated: 1, available: 3}
  - {says: behind in availability, updated: 3, available: 2}
  - {says: complete, updated: 3, available: 3}
- name: status on another strategy
  run: |
    kubectl patch ds x -p '{"spec":{"updateStrategy":{"$retainKeys":["type"],"type":"OnDelete"}}}'
    kubectl rollout status ds/x
