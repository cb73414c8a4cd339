# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Sourced before every command of the end-to-end tests, so that the documented commands run unchanged.

set -euo pipefail

# The last --name wins, which keeps the tests away from clusters that you created by following the tutorials.
kind() {
  if [[ $1 == create ]]; then
    # --retain keeps the logs of a cluster that fails to start.
    set -- "$@" --retain --image="${KIND_NODE_IMAGE:-}"
  fi
  # set -e overlooks a failure before &&, and without a cluster the next kubectl would fall back to localhost:8080.
  command kind "$@" --name="$CLUSTER" || exit
}

# standalone is kubectl for the standalone server.
standalone() {
  kubectl --kubeconfig=standalone.kubeconfig "$@"
}

# in_docker runs an image with access to the working directory.
in_docker() {
  docker run --rm --user="$(id -u):$(id -g)" --volume="$PWD:/work" --workdir=/work "$@"
}

pinnace() {
  kind get kubeconfig --internal >internal.kubeconfig
  in_docker --network=kind --env=KUBECONFIG=internal.kubeconfig pinnace:dev "$@"
}

# pinnace_standalone is pinnace for the standalone server, which a container reaches through the node port.
pinnace_standalone() {
  in_docker --network=kind --env=KUBECONFIG=standalone.kubeconfig pinnace:dev "$@" \
    --server="https://$CLUSTER-control-plane:30743" --tls-server-name=localhost
}

# in_volume NAMESPACE CLAIM SCRIPT runs a script in the directory that backs a PersistentVolumeClaim.
in_volume() {
  local volume node path
  volume=$(kubectl get pvc "$2" -n "$1" -o 'jsonpath={.spec.volumeName}')
  node=$(kubectl get pv "$volume" -o 'jsonpath={.spec.nodeAffinity..values[0]}')
  path=$(kubectl get pv "$volume" -o 'jsonpath={.spec..path}')
  docker exec --workdir="${path:?}" "$node" sh -ec "$3"
}

if ! command -v openssl >/dev/null; then
  openssl() { in_docker golang:1.27 openssl "$@"; }
  export -f openssl in_docker
fi
