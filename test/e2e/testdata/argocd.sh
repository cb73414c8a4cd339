# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Runs Redis, and Argo CD's repository server and controller, for the cluster in KUBECONFIG.

mkdir -p argocd/tmp && cd argocd || exit
export HOME=$PWD TMPDIR=$PWD/tmp ARGOCD_FAKE_IN_CLUSTER=true ARGOCD_GPG_ENABLED=false
export ARGOCD_ASK_PASS_SOCK=askpass.sock ARGOCD_PLUGINSOCKFILEPATH=$PWD/plugins
common=(--redis=127.0.0.1:16379 --metrics-port=0 --loglevel=warn)

redis-server --bind 127.0.0.1 --port 16379 --save '' &
ARGOCD_BINARY_NAME=argocd-repo-server argocd "${common[@]}" --disable-tls --address=127.0.0.1 --port=18081 --metrics-address=127.0.0.1 &
ARGOCD_BINARY_NAME=argocd-application-controller argocd "${common[@]}" --kubeconfig="$KUBECONFIG" --namespace=argocd \
  --repo-server=127.0.0.1:18081 --repo-server-plaintext --app-resync=30 --app-resync-jitter=0 &
wait
