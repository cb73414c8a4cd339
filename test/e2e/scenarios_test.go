// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package e2e

const (
	kindPage       = "tutorials/kind.md"
	mtlsPage       = "tutorials/mtls.md"
	helmPage       = "operations/helm.md"
	aggregatedPage = "operations/aggregated.md"
)

func scenarios() []scenario {
	return []scenario{
		{"standalone", []step{
			{"cluster", documented(kindPage, "Standalone", 1)},
			{"install", documented(kindPage, "Standalone", 2)},
			{"kubeconfig", func(sh *shell) { sh.retry(sh.docs(kindPage, "Standalone", 3)) }},
			{"sign", signStandalone},
			{"revoke", revokeStandalone},
			{"backup", backUpAndRestore},
			{"node-restart", restartStandalone},
			{"uninstall", uninstallStandalone},
			{"upgrade", upgradeStandalone},
			{"helm", installStandaloneChart},
			{"default-signer", keepDefaultSigner},
			{"platform-ids", installWithPlatformIDs},
		}},
		{"takeover", []step{
			{"cluster", documented(kindPage, "Takeover", 1)},
			{"install", documented(kindPage, "Takeover", 2)},
			{"sign", signTakeover},
			{"record", recordNative},
			{"doctor", doctor},
			{"node-restart", restartTakeover},
			{"uninstall", uninstallOverlay("takeover")},
			{"helm", installTakeoverChart},
			{"trust-bundle", mountTrustBundle},
			{"prepare-move", prepareMove},
			{"move", moveToRenamedGroups},
			{"restore-apiserver", restoreAPIServer},
			{"restore-components", restoreComponents},
			{"after-move", checkMoved},
		}},
		{"renamed", []step{
			{"cluster", documented(kindPage, "Renamed groups", 1)},
			{"previous-release", installPreviousRenamed},
			{"upgrade", upgradeRenamed},
			{"enable-features", enableFeatures},
			{"sign", signRenamed},
			{"mtls", runGreeter},
			{"node-restart", restartRenamed},
			{"uninstall", uninstallOverlay("renamed-demo")},
			{"install", documented(kindPage, "Renamed groups", 2)},
			{"doctor", doctor},
		}},
		{"helm", []step{
			{"cluster", documented(mtlsPage, "Create a cluster", 1)},
			{"install", documented(mtlsPage, "Install Pinnace", 1)},
			{"doctor", doctor},
			{"sign", signRenamed},
			{"revoke", revokeRenamed},
			{"rotate", rotateCA},
			{"mtls", runGreeter},
			{"denied-pod", denyPod},
			{"daemonset", createAgent},
			{"max-unavailable", updateWithMaxUnavailable},
			{"max-surge", updateWithMaxSurge},
			{"on-delete", updateOnDelete},
			{"drain", drainNode},
			{"authorization", requireNativePermission},
			{"delete-background", deleteInBackground},
			{"delete-foreground", deleteInForeground},
			{"delete-orphan", deleteAndOrphan},
			{"upgrade", upgradeChart},
			{"rollback", rollBackChart},
			{"retention", cleanUpCSRs},
			{"reinstall", reinstallChart},
			{"restored-etcd", restoreEtcd},
			{"empty-etcd", emptyEtcd},
			{"uninstall", uninstallChart},
		}},
		{"clients", []step{
			{"cluster", documented(serviceTLSPage, "Create a cluster", 2)},
			{"default-install", documented(helmPage, "Renamed groups", 1)},
			{"readme", requestAsInReadme},
			{"install", documented(serviceTLSPage, "Install Pinnace", 1)},
			{"kubectl", requestForService},
			{"service-tls", verifyService("Verify the server", "web.demo.svc")},
			{"pod-dns-names", verifyService("Use a pod certificate", "api.demo.svc")},
			{"refused", refuseForeignName},
			{"revoke", revokeNative},
			{"client-signers", addClientSigners},
			{"certificate-manager", renewWithManager},
			{"self-approver", approveOwnCSRs},
			{"kubernetes-signer", leaveKubernetesSigners},
			{"doctor", explainWaitingCSR},
		}},
		{"recovery", recoverySteps()},
		{"etcd", []step{
			{"cluster", createOneNodeCluster},
			{"install", documented(helmPage, "Renamed groups", 1)},
			{"one-lost-volume", loseOneVolume},
			{"restart", restartEtcd},
			{"two-lost-volumes", loseTwoVolumes},
		}},
		{"older-host", []step{
			{"cluster", createOlderHost},
			{"install", documented(helmPage, "Renamed groups", 1)},
			{"doctor", doctor},
			{"external-etcd", installWithExternalEtcd},
		}},
	}
}
