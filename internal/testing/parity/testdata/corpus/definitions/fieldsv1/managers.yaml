shows: how the field manager name is determined, and which names are rejected
rows: [definition.fieldsv1, parameter.fieldmanager]
steps:
- name: the user agent {agent}
  for: {agent: ["kubectl/v1.37.2 (linux/amd64)", "a b/c", "/x", "only-a-name", "{repeat:200:u}/x", "é/1"]}
  do: POST {daemonsets}?dryRun=All
  headers: {User-Agent: "{agent}"}
  body: {base: daemonset}
- name: no user agent
  do: POST {daemonsets}?dryRun=All
  headers: {User-Agent: ""}
  body: {base: daemonset}
- name: fieldManager={manager}
  for: {manager: ["a%20b", "%E2%98%83", "{repeat:128:m}", "{repeat:129:m}", "{repeat:43:%E2%98%83}", "a%0Ab", "%7F", "%C2%A0", "%FF", "a&fieldManager=b", "before-first-apply", "ancient-changes"]}
  do: POST {daemonsets}?dryRun=All&fieldManager={manager}
  body: {base: daemonset}
- name: a CSR and its status by the user agent
  do: POST {csrs}
  headers: {User-Agent: "agent/1"}
  body: {base: csr, set: {/metadata/labels: {a: b}}}
- name: the approval by a manager
  do: PATCH {csrs}/{id}/approval?fieldManager=appr
  type: merge
  body: {status: {conditions: [{type: Approved, status: "True", reason: r}]}}
