shows: kubectl rollout without a running controller
rows: [client.kubectl]
report: 110
steps:
- files: {ds.yaml: {base: daemonset}}
- name: there is one
  run: kubectl create -f ds.yaml
- name: restart until two fall into one second
  run: |
    for i in {1..40}; do
      kubectl rollout restart ds/x >out 2>err || break
      good="$(cat out)"
    done
    echo "$good"; cat err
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
