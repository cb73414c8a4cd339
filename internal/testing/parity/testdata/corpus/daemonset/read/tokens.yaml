shows: an unknown bearer token is rejected on every path, not treated as anonymous
rows: [daemonset.read, daemonset.create, definition.apiversions]
steps:
- name: "{path}, {who}, {says}"
  for:
    who: [anonymous, bob]
    path: ["/apis/apps/v1/daemonsets", /version, /apis, /livez, /nothing]
    token:
    - {says: a token, authorization: Bearer junk}
    - {says: a token in small letters, authorization: bearer junk}
    - {says: a token after two spaces, authorization: Bearer  junk}
    - {says: no token at all, authorization: Bearer}
    - {says: a password, authorization: Basic YTpi}
    - {says: something else, authorization: junk}
  do: GET {path}
  as: "{who}"
  headers: {Authorization: "{authorization}"}
  only: [/kind, /message, /reason, /code, /status]
- name: "a token in the protocols of a web socket, {says}"
  for:
  - {says: with another one, protocols: "v1.json, base64url.bearer.authorization.k8s.io.anVuaw"}
  - {says: alone, protocols: base64url.bearer.authorization.k8s.io.anVuaw}
  - {says: that can't be read, protocols: "v1.json, base64url.bearer.authorization.k8s.io.+"}
  - {says: twice, protocols: "v1.json, base64url.bearer.authorization.k8s.io.anVuaw, base64url.bearer.authorization.k8s.io.anVuaw"}
  do: GET {daemonsets}?watch=true&timeoutSeconds=1
  as: anonymous
  headers: {Connection: Upgrade, Upgrade: websocket, Sec-WebSocket-Version: "13", Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==, Sec-WebSocket-Protocol: "{protocols}"}
- name: a creation with a token, accept {accept}
  for: {accept: [json, yaml, protobuf, text/html]}
  do: POST {daemonsets}
  as: anonymous
  accept: "{accept}"
  headers: {Authorization: Bearer junk}
  body: {base: daemonset}
- name: an authorization that comes twice
  do: GET {daemonsets}
  as: anonymous
  headers: {Authorization: [Basic YTpi, Bearer junk]}
