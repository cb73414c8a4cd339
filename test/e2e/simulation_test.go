// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package e2e

// workloadOutcomes lists the pods of testdata/workloads.yaml on one node: workload, phase, readiness and cause.
const workloadOutcomes = `apart Pending Unschedulable
apart Running True
beta-label Running True
claim Running True
deadline Failed DeadlineExceeded
good Running True
huge Pending Unschedulable
image Pending False InvalidImageName
no-bundle Pending False ContainerCreating
no-claim Pending Unschedulable
no-configmap Pending False ContainerCreating
no-secret Pending False CreateContainerConfigError
quota Running True
root Pending False CreateContainerConfigError
subpath Pending False CreateContainerConfigError
surge Pending Unschedulable
surge Running True
sysctl Failed SysctlForbidden
taken-port Failed NodePorts
unmounted Running True
windows Failed PodOSNotSupported`

func compareWithTestCluster(sh *shell) {
	const script = `bash testdata/workloads.sh '` + workloadOutcomes + `'`
	sh.expect(script, workloadOutcomes)
	sh.timeout = buildTimeout
	sh.run(`make -C "$ROOT" build`)
	sh.expect(`"$ROOT/bin/pinnace" test-cluster --nodes=1 -- `+script, workloadOutcomes)
}
