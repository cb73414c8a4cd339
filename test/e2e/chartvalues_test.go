// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package e2e

const (
	// firstChartRelease is the first commit with a released chart. That chart has no default signer.
	firstChartRelease = "09c8497997142ba3a13b1f5833417e1f603360eb"
	platformRelease   = " pinnace artifacts/charts/pinnace -n platform --set=platformAssignsIDs=true --wait "
)

// keepDefaultSigner checks that an upgrade neither adds nor removes the default signer unless asked to. It starts no pods.
func keepDefaultSigner(sh *shell) {
	const (
		values  = ` -n upgraded --set='replicas=0,etcd.external.servers={https://etcd.example.test:2379}' `
		upgrade = `helm upgrade pinnace artifacts/charts/pinnace` + values
		signers = `>&2; kubectl get configmap pinnace-signers -n upgraded --ignore-not-found -o name`
	)
	sh.run(`git -C "$ROOT" archive --prefix=released/ ` + firstChartRelease + ` artifacts/charts | tar -xf -
		helm install pinnace released/artifacts/charts/pinnace --create-namespace` + values)
	for _, flag := range []string{"--reuse-values", "--reset-then-reuse-values", "--reset-values"} {
		sh.expect(upgrade+flag+signers, "")
	}
	sh.expect(upgrade+`--set=defaultSigner=true`+signers, "configmap/pinnace-signers")
	sh.expect(upgrade+`--reset-values`+signers, "configmap/pinnace-signers")
	sh.expect(upgrade+`--set=defaultSigner=false`+signers, "")
	sh.run(`helm uninstall pinnace -n upgraded --wait`)
}

// wantNoPodSigner checks that the release has the default signers for CSRs, but not the one for pods.
func wantNoPodSigner(sh *shell) {
	sh.expect(`kubectl get configmap pinnace-signers -n pinnace-system -o 'jsonpath={.data.*}' | grep -oE 'pinnace.dev/(serving|pods)'`, "pinnace.dev/serving")
}

// installWithPlatformIDs checks that Pinnace and etcd work with user and group IDs that the cluster assigns.
func installWithPlatformIDs(sh *shell) {
	const users = `kubectl get pods -n platform -o 'jsonpath={range .items[*]}{.spec.securityContext.runAsUser}{"\n"}{end}' | sort -u`
	sh.run(`kubectl apply -f testdata/platform-ids.yaml`)
	sh.retry(`kubectl run probe -n platform --image=probe --dry-run=server -o yaml | grep fsGroup`)

	sh.run(`helm install` + platformRelease)
	sh.expect(users, "1000680000")
	sh.retry(`pinnace certificate request platform --dns=platform.example.test --approve`)
	sh.run(`helm uninstall pinnace -n platform --wait`)

	sh.run(`helm install` + platformRelease + `--set=mode=standalone`)
	sh.expect(users, "1000680000")
	// The kubelet changes the volume's group and permissions when it starts a pod.
	sh.preserves(`kubectl exec pinnace-0 -n platform -- /pinnace kubeconfig admin | cksum`, func() {
		sh.run(`kubectl delete pod pinnace-0 -n platform; kubectl rollout status statefulset/pinnace -n platform`)
	})
}
