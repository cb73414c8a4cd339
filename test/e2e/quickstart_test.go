// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package e2e

import "strings"

const kindPage = "tutorials/kind.md"

// quickStart returns the kind tutorial's commands: those that create the cluster, and those that use it.
func quickStart(sh *shell) (create, use string) {
	var blocks []string
	for _, heading := range []string{"Install Pinnace", "Issue a certificate", "Run a DaemonSet", "Give a pod a certificate", "Check the installation"} {
		blocks = append(blocks, sh.docs(kindPage, heading, 1))
	}
	return sh.docs(kindPage, "Create a cluster", 1), strings.Join(blocks, "\n")
}

// createTutorialCluster also binds a policy, which stays for the whole scenario. It skips make, because the image is already built.
func createTutorialCluster(sh *shell) {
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
