#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Applies workloads.yaml to the cluster in KUBECONFIG, and prints the state of each pod. It waits for the expected output,
# which is its argument, and then some more to see whether that state lasts.

set -euo pipefail
: "${KUBECONFIG:?}"

outcomes() {
  local conditions='{.status.conditions[?(@.type=="Ready")].status} {.status.conditions[?(@.type=="PodScheduled")].reason}'
  kubectl get pods --all-namespaces --selector=workload \
    -o "jsonpath={range .items[*]}{.metadata.labels.workload} {.status.phase} $conditions {.status.containerStatuses[*].state.waiting.reason} {.status.reason}{'\n'}{end}" |
    awk '$2 == "Failed" {print $1, $2, $NF; next} {$1 = $1; print}' | LC_ALL=C sort
}

{
  kubectl wait nodes --all --for=condition=Ready --timeout=3m
  kubectl create namespace limited
  kubectl create quota pods --namespace=limited --hard=pods=1
  kubectl wait quota/pods --namespace=limited --for='jsonpath={.status.used.pods}=0' --timeout=3m
  kubectl wait serviceaccount/default --for=create --timeout=3m
  kubectl create --filename="$(dirname "$0")/workloads.yaml"
  kubectl rollout status daemonset/surge --timeout=3m
  # This port is not that of the DaemonSet, because the scheduler takes a port as free once any pod that asks for it has failed.
  kubectl rollout status deployment/good --timeout=3m
  kubectl run taken-port --image=pinnace-mtls:dev --labels=workload=taken-port --override-type=strategic --overrides='{"spec": {
    "nodeName": "'"$(kubectl get nodes -o 'jsonpath={.items[0].metadata.name}')"'",
    "containers": [{"name": "taken-port", "ports": [{"containerPort": 9443, "hostPort": 9443}]}]}}'
  kubectl rollout restart daemonset/surge
} >&2

SECONDS=0
until [[ $(outcomes) == "$1" ]] || ((SECONDS > 180)); do sleep 1; done
sleep 5
outcomes
