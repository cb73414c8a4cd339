shows: the first PEM block of spec.request has to be a certificate request
rows: [csr.create, csr.request]
report: [8, 59, 61]
steps:
- name: create, {file}
  for:
  - {file: blanks, value: "{b64:blanks.csr.pem}"}
  - {file: indented, value: "{b64:indented.csr.pem}"}
  - {file: crlf, value: "{b64:crlf.csr.pem}"}
  - {file: no-newline, value: "{b64:no-newline.csr.pem}"}
  - {file: after, value: "{b64:after.csr.pem}"}
  - {file: before, value: "{b64:before.csr.pem}"}
  - {file: text, value: "{b64:text.csr.pem}"}
  - {file: two, value: "{b64:two.csr.pem}"}
  - {file: headers, value: "{b64:headers.csr.pem}"}
  - {file: new, value: "{b64:new.csr.pem}"}
  - {file: wrong-type, value: "{b64:wrong-type.csr.pem}"}
  - {file: no-end, value: "{b64:no-end.csr.pem}"}
  - {file: one-line, value: "{b64:one-line.csr.pem}"}
  - {file: empty, value: "{b64:empty.csr.pem}"}
  - {file: not-der, value: "{b64:not-der.csr.pem}"}
  - {file: blank-before, value: "{b64:blank-before.csr.pem}"}
  - {file: bad-signature, value: "{b64:bad-signature.csr.pem}"}
  - {file: bad-subject, value: "{b64:bad-subject.csr.pem}"}
  - {file: trailing-der, value: "{b64:trailing-der.csr.pem}"}
  - {file: cut, value: "{b64:cut.csr.pem}"}
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{id}{file}", /spec/request: "{value}"}}
- name: create, {says}
  for:
  - {says: a certificate, value: "{b64:robot.cert.pem}"}
  - {says: bare DER, value: MIHhMIGIAgEAMCYxETAPBgNVBAoMCGRldi10ZWFtMREwDwYDVQQDDAhyb2JvdC0xNzBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABMy6Eb2vQVAFz1ikG+1HzgOornI2VwQqcI6rTy0Rp+pzQAM7HVo8jPY4cO7IR50XRAu508KCYFNMhvvSosTpmmmgADAKBggqhkjOPQQDAgNIADBFAiEA2fZaMW9+oj3Wo0avrfGn5Kukvg3NA8bEVWExxLQpa5ECIE+2pi/iJF+qKR6FUQ3zMPboMDwbLPW3PFmomEyNEgj0}
  - {says: plain words, value: "{b64=plain words}"}
  - {says: nothing, value: ""}
  - {says: null, value: null}
  - {says: text that is not base64, value: "***"}
  - {says: base64 without its padding, value: YWI}
  - {says: base64 for URLs, value: "-_-_"}
  - {says: base64 with a line break, value: "YWJj\nZGVm"}
  - {says: PEM as it is, value: "{text:robot.csr.pem}"}
  - {says: a number, value: 7}
  - {says: a list of bytes, value: [45, 45]}
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{id}{case}", /spec/request: "{value}"}}
- name: create without a request
  do: POST {csrs}
  body: {base: csr, remove: [/spec/request]}
- name: create, another block before, {kind}
  for:
  - {kind: EC PRIVATE KEY, value: "{b64:key-label-first.csr.pem}"}
  - {kind: CERTIFICATE, value: "{b64:certificate-first.csr.pem}"}
  - {kind: EC PARAMETERS, value: "{b64:params-first.csr.pem}"}
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{id}before{case}", /spec/request: "{value}"}}
