shows: usages must be among the 23 known values, without duplicates
rows: [csr.create, csr.usages]
steps:
- name: create with {usage}
  for: {usage: [signing, digital signature, content commitment, key encipherment, key agreement, data encipherment, cert sign, crl sign, encipher only, decipher only, any, server auth, client auth, code signing, email protection, s/mime, ipsec end system, ipsec tunnel, ipsec user, timestamping, ocsp signing, microsoft sgc, netscape sgc]}
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{id}{case}", /spec/usages: ["{usage}"]}}
- name: create with usages, {says}
  for:
  - {says: all, value: [signing, digital signature, content commitment, key encipherment, key agreement, data encipherment, cert sign, crl sign, encipher only, decipher only, any, server auth, client auth, code signing, email protection, s/mime, ipsec end system, ipsec tunnel, ipsec user, timestamping, ocsp signing, microsoft sgc, netscape sgc]}
  - {says: none, value: []}
  - {says: null, value: null}
  - {says: unknown, value: [frob]}
  - {says: with capitals, value: [Client Auth]}
  - {says: as in Go, value: [clientAuth]}
  - {says: with a space before, value: [" client auth"]}
  - {says: empty text, value: [""]}
  - {says: a null in the list, value: [null]}
  - {says: one twice, value: [client auth, client auth]}
  - {says: one three times, value: [client auth, server auth, client auth, client auth]}
  - {says: an unknown one twice, value: [frob, frob]}
  - {says: two unknown, value: [b, client auth, a]}
  - {says: order that is kept, value: [server auth, key encipherment, client auth, digital signature]}
  - {says: a text, value: client auth}
  - {says: a number, value: [7]}
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{id}u{case}", /spec/usages: "{value}"}}
- name: create without usages
  do: POST {csrs}
  body: {base: csr, remove: [/spec/usages]}
