shows: kubectl creates and prints ConfigMaps and Secrets, and uses a Secret as an ApplySet parent
rows: [data.create, data.read, client.kubectl]
steps:
- name: kubectl {args}
  run: kubectl {args}
  for:
    args:
    - create configmap a --from-literal=k=v
    - create secret generic a --from-literal=k=v
    - create secret docker-registry b --docker-server=example.com --docker-username=u --docker-password=p
    - get cm
    - get secrets
    - describe cm/a secret/a
    - explain secret.stringData
    - delete cm,secrets --all
- files:
    first.yaml: {base: configmap}
    second.yaml: {base: configmap, set: {/metadata/name: second}}
- name: apply the {file} ApplySet
  for: {file: [first, second]}
  run: KUBECTL_APPLYSET=true kubectl apply --namespace={ns} --prune --applyset=set -f {file}.yaml
