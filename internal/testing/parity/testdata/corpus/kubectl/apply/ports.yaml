shows: ports collide in client-side apply, which keys them by number only
rows: [client.kubectl, patch.strategic, patch.apply]
report: [28, 29, 118]
steps:
- for:
  - {says: protocols, name: x, flags: "", ports: [{containerPort: 53, name: t}, {containerPort: 53, protocol: UDP, name: u}]}
  - {says: protocols with another name, name: x, flags: "", ports: [{containerPort: 53, name: t}, {containerPort: 53, protocol: UDP, name: uu}]}
  - {says: protocols by the server, name: x, flags: --server-side --force-conflicts, ports: [{containerPort: 53, name: t}, {containerPort: 53, protocol: UDP, name: u}]}
  - {says: two ports, name: two, flags: "", ports: [{containerPort: 8080}, {containerPort: 8081}]}
  - {says: the same port twice, name: two, flags: "", ports: [{containerPort: 8080}, {containerPort: 8080}]}
  - {says: back to two ports, name: two, flags: "", ports: [{containerPort: 8080}, {containerPort: 8081}]}
  - {says: two ports once more, name: two, flags: "", ports: [{containerPort: 8080}, {containerPort: 8081}]}
  - {says: named ports, name: named, flags: "", ports: [{containerPort: 8080, name: m}, {containerPort: 8181, name: n}]}
  - {says: another number, name: named, flags: "", ports: [{containerPort: 8081, name: m}, {containerPort: 8181, name: n}]}
  steps:
  - name: apply {says}
    run: kubectl apply {flags} -f - && kubectl get ds {name} -o jsonpath='{.spec.template.spec.containers[0].ports}'
    stdin: {base: daemonset, set: {/metadata/name: "{name}", /spec/template/spec/containers/0/ports: "{ports}"}}
- name: add a port by hand
  run: |
    kubectl patch ds named --type=json -p '[{"op":"add","path":"/spec/template/spec/containers/0/ports/-","value":{"containerPort":8282,"name":"x"}}]'
- name: apply another port with the name that was added by hand
  run: kubectl apply -f -
  stdin: {base: daemonset, set: {/metadata/name: named, /spec/template/spec/containers/0/ports: [{containerPort: 8383, name: x}, {containerPort: 8181, name: n}]}}
- name: nothing has changed
  run: kubectl get ds named -o yaml
