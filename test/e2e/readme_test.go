// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"path/filepath"
	"strings"
)

// quickStart returns the README's commands for a cluster: those that create it, and those that use it.
func quickStart(sh *shell) (create, use string) {
	const firstUse = "kubectl create namespace"
	create, use, found := strings.Cut(sh.block(filepath.Join(sh.root, "README.md"), "Three ways to run it", 1), firstUse)
	if !found {
		sh.Fatalf("the README's quick start lacks %q", firstUse)
	}
	return create, firstUse + use
}

// createReadmeCluster also binds a policy, which stays for the whole scenario. It skips make, because the image is already built.
func createReadmeCluster(sh *shell) {
	create, _ := quickStart(sh)
	sh.run("make() { :; }\n" + create)
	sh.run(`kubectl apply -f testdata/policy.yaml`)
}

func followQuickStart(sh *shell) {
	_, use := quickStart(sh)
	wantVerified(sh, sh.run("{\n"+use+"\n} 2>&1"), "api.demo.svc")
	sh.expect(`kubectl get certificatesigningrequests.certificates.pinnace.dev/ada -o 'jsonpath={.status.certificate}' |
		openssl base64 -d -A > ada.crt; openssl x509 -in ada.crt -noout -subject -nameopt RFC2253`, "subject=CN=ada")
	sh.expect(`kubectl get pods -n demo -l app=sleeper -o 'jsonpath={.items[*].status.phase}'`, "Running Running Running")
	wantPriorityLevels(sh)
	// Namespace deletion is what an unready Pinnace would block.
	sh.run(`kubectl delete namespace demo`)
	stopChart(sh)
	sh.run(sh.docs(helmPage, "Uninstall", 2))
}

// installForMTLS follows the mTLS tutorial in the cluster that already exists.
func installForMTLS(sh *shell) {
	_, create, _ := strings.Cut(sh.docs(mtlsPage, "Create a cluster", 1), "kind create cluster")
	_, loadImages, _ := strings.Cut(create, "\n")
	sh.run(loadImages)
	sh.run(sh.docs(mtlsPage, "Install Pinnace", 1))
}
