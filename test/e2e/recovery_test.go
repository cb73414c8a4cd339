// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"fmt"
	"strings"
)

const (
	backupPage       = "operations/backup-restore.md"
	scheduleHeading  = "Schedule backups"
	namespaceHeading = "Recover from a deleted namespace"
	// backupDir is the directory on the node that receives the scheduled backups.
	backupDir = "/var/pinnace-backups"
	// projectedPods is a script whose output changes if a projected DaemonSet or one of its pods or containers is replaced.
	projectedPods = workloads + `; kubectl get pods -n demo -o 'jsonpath={..containerID}'`
	podRoots      = `kubectl get clustertrustbundles.certificates.k8s.io/example.com:pods:pods -o 'jsonpath={.spec.trustBundle}'`
)

func recoverySteps() []step {
	return []step{
		{"cluster", func(sh *shell) { sh.run(`kind create cluster; kind load docker-image pinnace:dev pinnace-mtls:dev`) }},
		{"install", installWithSchedule},
		{"network-policy", isolateEtcd},
		{"revoke", revokeRenamed},
		{"rotate", rotateCA},
		{"daemonset", startProjectedPods},
		{"backup", documented(backupPage, "Back up", 1)},
		{"scheduled-backup", backUpBySchedule},
		{"restore-in-place", restoreInPlace},
		{"lost-volumes", restoreAfterVolumeLoss},
		{"documented-recovery", recoverAsDocumented},
		{"delete-namespace", restoreAfterNamespaceDeletion},
		{"update-daemonset", updateRestoredAgent},
		{"doctor", doctor},
		{"service-account-key", replaceServiceAccountKey},
	}
}

func installWithSchedule(sh *shell) {
	sh.run(`docker exec $CLUSTER-control-plane install -d -o 65532 -m 700 ` + backupDir)
	sh.run(`cp examples/mtls/values.yaml values.yaml
		echo 'backup: {schedule: "0 0 29 2 *", keep: 1, volume: {hostPath: {path: ` + backupDir + `}}}' >> values.yaml`)
	sh.run(strings.Replace(sh.docs(mtlsPage, "Install Pinnace", 1), "examples/mtls/values.yaml", "values.yaml", 1))
}

func startProjectedPods(sh *shell) {
	sh.run(sh.docs(mtlsPage, "Run the DaemonSet", 1))
	sh.run(`kubectl apply -n demo -f testdata/agent.yaml`)
	awaitAgent(sh, "v1", 1, 1)
}

func scheduledBackups(sh *shell) (names []string) {
	for _, row := range strings.Split(sh.run(sh.docs(backupPage, scheduleHeading, 2)), "\n")[1:] {
		names = append(names, strings.Fields(row)[0])
	}
	return names
}

// backUpBySchedule runs one Job by hand, and then waits for the schedule to replace its archive.
func backUpBySchedule(sh *shell) {
	const schedule = `helm upgrade pinnace artifacts/charts/pinnace -n pinnace-system --values=values.yaml`
	list := `docker exec $CLUSTER-control-plane ls ` + backupDir
	sh.run(sh.docs(backupPage, scheduleHeading, 1))
	first := sh.run(list)
	sh.run(schedule + ` --set='backup.schedule=* * * * *'`)
	sh.retry(`files=$(` + list + `); [[ $files == pinnace-* && $files != *` + first + `* ]]`)
	sh.run(schedule)
}

// restoreInPlace checks that a restore deletes a newer object, but keeps what was issued and revoked after the backup.
func restoreInPlace(sh *shell) {
	sh.run(requestDevice + `late --common-name=late; pinnace certificate revoke late.crt`)
	sh.run(`kubectl apply -n default -f testdata/agent.yaml`)
	sh.preserves(projectedPods, func() { sh.run(sh.docs(backupPage, "Restore", 1)) })
	sh.expect(`kubectl get daemonsets.apps.pinnace.dev -n default -o name`, "")
	sh.expectError(verifyWithCRL("late"), "certificate revoked")
	sh.run(`pinnace certificate list --state=revoked | grep CN=late`)
	checkRestoredCertificates(sh)
}

// installWithReplicas installs as someone does who has not noticed the loss.
func installWithReplicas(sh *shell) {
	sh.run(strings.Replace(sh.docs(backupPage, namespaceHeading, 2), " --set=replicas=0", "", 1))
}

func deleteNamespace(sh *shell) {
	sh.run(`kubectl delete namespace pinnace-system --wait=false`)
	sh.eventually(`kubectl get namespace pinnace-system -o 'jsonpath={.status.conditions[?(@.type=="NamespaceDeletionDiscoveryFailure")].status}'`, "True")
	sh.run(sh.docs(backupPage, namespaceHeading, 1))
}

// recoverAsDocumented restores a scheduled backup before any replica runs. Its volume is a directory of the node, which needs no claim.
func recoverAsDocumented(sh *shell) {
	sh.preserves(projectedPods+`; `+podRoots, func() {
		deleteNamespace(sh)
		sh.run(sh.docs(backupPage, namespaceHeading, 2))
		names := scheduledBackups(sh)
		sh.run(`rm pinnace.tar.gz; NAME=` + names[len(names)-1] + `; ` + sh.docs(backupPage, namespaceHeading, 4))
		sh.run(sh.docs(backupPage, namespaceHeading, 5))
		sh.run(sh.docs(helmPage, "Upgrade", 1))
	})
	sh.expect(`kubectl get deployment/pinnace -n pinnace-system -o 'jsonpath={.status.readyReplicas}'`, "2")
	sh.eventually(verifyWithCRL("kept"), "kept.crt: OK")
	checkRestoredCertificates(sh)
}

// restoreAfterVolumeLoss starts from what a restore of the cluster's objects leaves: the Secrets, and an empty etcd.
func restoreAfterVolumeLoss(sh *shell) {
	stopChart(sh)
	sh.run(`kubectl delete pvc -n pinnace-system --all`)
	installWithReplicas(sh)
	doctorReports(sh, "accept-loss --database")
	sh.run(sh.docs(backupPage, "Restore", 1))
	checkRestoredCertificates(sh)
	doctor(sh)
}

// checkRestoredCertificates does not retry, because a restore reports success only once its effect holds.
func checkRestoredCertificates(sh *shell) {
	sh.expect(verifyWithCRL("kept"), "kept.crt: OK")
	sh.expect(verifyWithCRL("new"), "new.crt: OK")
	sh.expectError(verifyWithCRL("lost"), "certificate revoked")
}

// restoreAfterNamespaceDeletion restores a scheduled backup into a new installation, which has already signed a certificate and
// taken a backup of its own.
func restoreAfterNamespaceDeletion(sh *shell) {
	names := scheduledBackups(sh)
	if len(names) != 1 {
		sh.Fatalf("got scheduled backups %q, want one", names)
	}
	sh.preserves(projectedPods+`; `+podRoots, func() {
		roots := sh.run(podRoots)
		deleteNamespace(sh)
		installWithReplicas(sh)
		sh.retry(requestDevice + `interim --common-name=interim`)
		sh.retry(fmt.Sprintf(`[[ $(%s) != '%s' ]]`, podRoots, roots))
		sh.run(sh.docs(backupPage, scheduleHeading, 1))

		output := sh.run(`NAME=` + names[0] + "; {\n" + sh.docs(backupPage, scheduleHeading, 3) + "\n} 2>&1")
		if !strings.Contains(output, `CA "devices" no longer trusts key`) || strings.Contains(output, "grpc:") {
			sh.Errorf("want a report of the new installation's key, and no gRPC log lines:\n%s", output)
		}
	})
	checkRestoredCertificates(sh)
	sh.expectError(verifyWithCRL("interim"), "verification failed")
	sh.run(requestDevice + `restored --common-name=restored`)
	sh.expect(`openssl verify -CAfile new-ca.crt restored.crt`, "restored.crt: OK")
}

func updateRestoredAgent(sh *shell) {
	updateAgent(sh, "v2", openPort)
	awaitAgent(sh, "v2", 1, 1)
	sh.expect(`kubectl get`+agent+projectedReason, "Synced")
}
