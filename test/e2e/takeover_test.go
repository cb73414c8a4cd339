// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package e2e

import "strings"

const (
	takeoverPage = "operations/takeover.md"
	moveHeading  = "Move to renamed groups"
	// mountedRoots prints the file that the pod of mountTrustBundle sees.
	mountedRoots = `docker exec $CLUSTER-control-plane cat \
		/var/lib/kubelet/pods/$(kubectl get pod trust-bundle -o 'jsonpath={.metadata.uid}')/volumes/kubernetes.io~projected/roots/ca.crt`
)

// keptByMove is a script whose output must not change during the move.
var keptByMove = secretChecksum("pinnace-ca-devices pinnace-ca-pods pinnace-ca-pinnace-serving") +
	`; kubectl get issuedcertificates,certificaterevocations,certificateauthorities` + uids

// onControlPlane runs a documented script on the control plane node.
func onControlPlane(sh *shell, block int) {
	sh.run("docker exec -i $CLUSTER-control-plane bash -e <<'END'\n" + sh.docs(takeoverPage, moveHeading, block) + "\nEND")
}

// prepareMove creates a valid and a revoked certificate, and a trust bundle that Pinnace does not manage.
func prepareMove(sh *shell) {
	sh.retry(`pinnace doctor | grep '^warning .*ends with Kubernetes 1.38'`)
	sh.run(`kubectl logs deployment/pinnace -n pinnace-system | grep 'ends with Kubernetes 1.38'`)
	sh.run(`helm get notes pinnace -n pinnace-system | grep 'ends with Kubernetes 1.38'`)
	revokeRenamed(sh)
	sh.run(`cp devices.crl before.crl`)
	sh.run(`kubectl apply -f - <<END
{apiVersion: certificates.k8s.io/v1, kind: ClusterTrustBundle, metadata: {name: own}, spec: {trustBundle: "$(sed 's/$/\\n/' kept-ca.crt | tr -d '\n')"}}
END`)
	sh.run(sh.docs(takeoverPage, moveHeading, 1))
}

func moveToRenamedGroups(sh *shell) {
	move := sh.docs(takeoverPage, moveHeading, 2)
	sh.expectError(`helm upgrade pinnace artifacts/charts/pinnace -n pinnace-system --set=replicas=1`, "would hide the stored objects")
	sh.expectError(move+` --set=apiGroupSuffix=example.com`, "would hide the revocations")
	sh.expectError(move+` --set='etcd.external.servers={https://etcd.example:2379}'`, "would hide the revocations")
	sh.expectError(move+` --set=defaultSigner=false`, `would drop the CA "pinnace-serving"`)
	sh.expectError(move, "would stop serving certificates.k8s.io")
	sh.run(`sed 's/^    authority: devices$/&\n    nativeRequests: true/' pinnace-values.yaml > edited.yaml; mv edited.yaml pinnace-values.yaml`)
	sh.preserves(keptByMove+"; "+mountedRoots, func() {
		sh.run(move)
		sh.eventually(`kubectl get`+serverPods+`-o 'jsonpath={..metadata.deletionTimestamp}'`, "")
	})

	// The cluster has no CSR API now.
	awaitRevoked(sh, "lost")
	sh.retry(`(pinnace doctor || true) | grep '^problem .*does not serve certificates.k8s.io/v1'`)
}

func restoreAPIServer(sh *shell) {
	onControlPlane(sh, 3)
	sh.retry(sh.docs(takeoverPage, moveHeading, 4))
	sh.expect(`kubectl get clustertrustbundles.certificates.k8s.io own -o 'jsonpath={.spec.trustBundle}'`, sh.run(`cat kept-ca.crt`))
	// Neither Pinnace nor kube-controller-manager needs a restart to sign.
	signAutomatically(sh, "certificates.k8s.io")
	signNative(sh, "kubectl")
	sh.retry(`pinnace doctor | grep '^warning .*feature gate is off in kube-controller-manager'`)

	// The running kubelet follows the bundle, which Pinnace now updates in kube-apiserver.
	sh.run(`pinnace ca rotate devices`)
	sh.eventually(`kubectl annotate --overwrite pod trust-bundle example.com/refresh=$RANDOM >&2; `+mountedRoots+` | grep -c BEGIN`, "2")
}

func restoreComponents(sh *shell) {
	onControlPlane(sh, 5)
	onControlPlane(sh, 6)
	sh.expect(`docker exec $CLUSTER-control-plane sh -c \
		'! grep -rE "PodCertificateRequest|certificates.k8s.io|publisher" /etc/kubernetes/manifests /var/lib/kubelet/config.yaml'`, "")
	restartNode(sh, "pinnace-system")
}

func checkMoved(sh *shell) {
	sh.expect(`kubectl get apiservice v1.certificates.k8s.io -o 'jsonpath={.spec.service}'`, "")
	awaitRevoked(sh, "lost")
	sh.expect(verifyWithCRL("kept"), "kept.crt: OK")
	sh.run(`number() { openssl crl -in $1 -noout -crlnumber | sed 's/.*=\(0x\)\{0,1\}/0x/'; }; (( $(number devices.crl) > $(number before.crl) ))`)

	sh.retry(`pinnace certificate renew --force --approve kept`)
	sh.expect(`openssl verify -CAfile lost-ca.crt kept.crt`, "kept.crt: OK")
	signAutomatically(sh, "certificates.k8s.io")
	signNative(sh, "kubectl")
	sh.run(`kubectl get podcertificaterequests`)

	// Both warnings are about the cluster's only node.
	report := sh.retry(`pinnace doctor | tee doctor.txt; tail -1 doctor.txt | grep -x 'no problems, 2 warnings'`)
	if !strings.Contains(report, `no native CSR waits for "`+deviceSigner+`", "pinnace.dev/client", "pinnace.dev/peer" and 1 more`) {
		sh.Fatalf("want nativeRequests for all signers, got:\n%s", report)
	}
}
