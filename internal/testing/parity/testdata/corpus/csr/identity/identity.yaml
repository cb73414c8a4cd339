shows: the identity in spec comes from the authenticated user
rows: [csr.identity, csr.create]
report: 13
steps:
- name: create as alice without rights
  do: POST {csrs}
  headers: {Impersonate-User: alice, Impersonate-Uid: "77", Impersonate-Group: devs, Impersonate-Extra-Scopes: view}
  body: {base: csr, set: {/metadata/name: "{id}alice"}}
- name: create as alice who is a master too
  do: POST {csrs}
  headers: {Impersonate-User: alice, Impersonate-Uid: "77", Impersonate-Group: [devs, system:masters], Impersonate-Extra-Scopes: view}
  body: {base: csr, set: {/metadata/name: "{id}alice"}}
- name: create as bert of two groups
  do: POST {csrs}
  headers: {Impersonate-User: bert, Impersonate-Group: [system:masters, devs, devs], "Impersonate-Extra-Acme.Com%2fproject": [p1, p2, p1]}
  body: {base: csr, set: {/metadata/name: "{id}bert"}}
- name: create as a user of masters alone
  do: POST {csrs}
  headers: {Impersonate-User: carl, Impersonate-Group: system:masters, Impersonate-Uid: "78", Impersonate-Extra-Scopes: [view, edit]}
  body: {base: csr, set: {/metadata/name: "{id}carl"}}
- name: create as a service account
  do: POST {csrs}
  headers: {Impersonate-User: "system:serviceaccount:default:robot"}
  body: {base: csr, set: {/metadata/name: "{id}sa"}}
- name: create as a service account that is a master
  do: POST {csrs}
  headers: {Impersonate-User: "system:serviceaccount:default:robot", Impersonate-Group: [system:masters]}
  body: {base: csr, set: {/metadata/name: "{id}sam"}}
- name: create as anonymous with the group of masters
  do: POST {csrs}
  headers: {Impersonate-User: "system:anonymous", Impersonate-Group: system:masters}
  body: {base: csr, set: {/metadata/name: "{id}anon"}}
- name: impersonate a uid alone
  do: POST {csrs}
  headers: {Impersonate-Uid: "77"}
  body: {base: csr, set: {/metadata/name: "{id}uid"}}
- name: impersonate a group alone
  do: POST {csrs}
  headers: {Impersonate-Group: devs}
  body: {base: csr, set: {/metadata/name: "{id}group"}}
- name: impersonate extra alone
  do: POST {csrs}
  headers: {Impersonate-Extra-Scopes: view}
  body: {base: csr, set: {/metadata/name: "{id}extra"}}
- name: impersonate nobody
  do: POST {csrs}
  headers: {Impersonate-User: ""}
  body: {base: csr, set: {/metadata/name: "{id}nobody"}}
- name: create as a user whose extra has capitals and signs
  do: POST {csrs}
  headers: {Impersonate-User: dina, Impersonate-Group: [system:masters, system:authenticated], "Impersonate-Extra-Team%20X": [a, b]}
  body: {base: csr, set: {/metadata/name: "{id}dina"}}
- name: create as a user of letters outside ASCII
  do: POST {csrs}
  headers: {Impersonate-User: "jürgen müller", Impersonate-Group: [système, system:masters]}
  body: {base: csr, set: {/metadata/name: "{id}letters"}}
- name: apply creates for its user too
  do: PATCH {csrs}/{id}applied?fieldManager=m
  type: apply
  headers: {Impersonate-User: alice, Impersonate-Uid: "77", Impersonate-Group: system:masters}
  body: {base: csr, set: {/metadata/name: "{id}applied", /spec/username: eve, /spec/uid: "5"}}
- name: create with {says}
  for:
  - {says: another user, at: /spec/username, value: eve}
  - {says: another uid, at: /spec/uid, value: "5"}
  - {says: other groups, at: /spec/groups, value: [system:nodes]}
  - {says: other extra, at: /spec/extra, value: {a: [b]}}
  - {says: groups that are none, at: /spec/groups, value: x}
  - {says: extra that is none, at: /spec/extra, value: {a: b}}
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{id}forced{case}", "{at}": "{value}"}}
- name: replace as another user
  do: PUT {csrs}/{id}forcedc1
  headers: {Impersonate-User: dora, Impersonate-Group: system:masters}
  body: {base: csr, set: {/metadata/name: "{id}forcedc1", /metadata/labels/by: dora, /spec/username: dora}}
- name: approve as another user
  do: PATCH {csrs}/{id}forcedc1/approval
  type: merge
  headers: {Impersonate-User: dora, Impersonate-Group: system:masters}
  body: {status: {conditions: [{type: Approved, status: "True"}]}}
