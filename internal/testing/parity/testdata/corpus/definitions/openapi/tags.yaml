shows: a request with a matching ETag gets no body
rows: [definition.openapi, definition.apiversions]
report: 98
steps:
- files:
    ask.sh: |
      # $1 a path, $2 what to accept: asks once for the tag, and then with it in several forms.
      rm -f proxy.txt
      kubectl proxy --port=0 >proxy.txt &
      until port=$(grep -oE '[0-9]+$' proxy.txt 2>/dev/null); do sleep 0.05; done
      ask() {
        exec 3<>/dev/tcp/127.0.0.1/$port
        printf 'GET %s HTTP/1.0\r\nHost: localhost\r\nAccept: %s\r\nIf-None-Match: %s\r\n\r\n' "$1" "$2" "$3" >&3
        tr -d '\r\0' <&3 | sed '/^$/q' >answer.txt
        exec 3<&-
      }
      ask "$1" "$2" ''
      tag=$(sed -n 's/^[Ee][Tt][Aa][Gg]: //p' answer.txt)
      if [ -z "$tag" ]; then
        echo there is no tag
      else
        bare=${tag//\"/}
        for sent in "$tag" "$bare" "W/$tag" "$tag, \"0123\""; do
          ask "$1" "$2" "$sent"
          echo "${sent//$bare/TAG}: $(head -1 answer.txt | cut -d' ' -f2-)"
        done
      fi
      kill %1
- name: with the tag of {path} as {as}
  for:
  - {path: /api, as: application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList}
  - {path: /apis, as: application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList}
  - {path: /apis, as: application/json}
  - {path: /openapi/v2, as: application/json}
  - {path: /openapi/v3, as: application/json}
  - {path: /openapi/v3/apis/apps/v1, as: application/json}
  - {path: /openapi/v3/apis/certificates.k8s.io/v1, as: application/json}
  run: bash ask.sh '{path}' '{as}'
- name: the list names a document for each version, with its hash
  run: |
    kubectl get --raw /openapi/v3 | tr '{,' '\n\n' | sed -nE 's/hash=[0-9A-F]{128}"/hash=128 digits"/; s/^"(api|apis)(\/v1|\/(apps|certificates.k8s.io)(\/v1)?)?":$/&/p; /serverRelativeURL":"\/openapi\/v3\/apis\/(apps|certificates.k8s.io)[/?]/p' | grep -v -e alpha -e beta
- name: a document by its hash
  run: |
    for group in apps certificates.k8s.io; do
      url=$(kubectl get --raw /openapi/v3 | grep -oE "/openapi/v3/apis/$group/v1\?hash=[0-9A-F]*")
      kubectl get --raw "$url" | cut -c1-30
      kubectl get --raw "${url%????}" | cut -c1-30
    done
