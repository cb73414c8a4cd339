// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package docs

import (
	"strings"
	"testing"
)

// beforeTheLoss is what the page describes in words. The pauses fix the order of the lists.
const beforeTheLoss = `
$ pinnace standalone --data-dir=.pinnace
$ export KUBECONFIG=$PWD/.pinnace/admin.kubeconfig
$ kubectl create clusterrolebinding dev --clusterrole=pinnace:enrollment-token-issuer --group=dev > /dev/null
$ enroll() { pinnace token create "$@" 2> /dev/null | sh > /dev/null 2>&1; }
$ enroll --login=ada --group=dev --path=laptop.kubeconfig
$ enroll --login=adam --group=dev
$ enroll --dns=canada.example.test --path=canada
$ until kubectl --kubeconfig=laptop.kubeconfig auth can-i -q -A create enrollmenttokens; do sleep 0.1; done
$ enroll --kubeconfig=laptop.kubeconfig --dns=web.example.test --path=web; sleep 1
$ enroll --kubeconfig=laptop.kubeconfig --login=ops --group=dev
$ pinnace token create --kubeconfig=laptop.kubeconfig --dns=spare.example.test --path=spare > spare.sh 2> /dev/null
`

// afterTheProcedure checks that only the laptop and the thief have lost access.
const afterTheProcedure = `
$ sh ada.sh > /dev/null 2>&1
$ for user in laptop ops ada adam; do
>   kubectl --kubeconfig=$user.kubeconfig get --raw=/api > /dev/null 2>&1 && echo $user logs in
>   pinnace kubeconfig renew $user.kubeconfig --force > /dev/null 2>&1 && echo $user renews
> done
ada logs in
ada renews
adam logs in
adam renews
$ for host in web canada; do pinnace certificate renew $host --force > /dev/null && echo $host renews; done
web renews
canada renews
$ sh spare.sh > /dev/null 2>&1 || echo refused
refused
`

func TestLostLaptop(t *testing.T) {
	t.Parallel()
	block := func(steps string) string { return "```console" + steps + "```\n" }
	page{path: "docs/operations/revocation.md", tools: []string{"sh", "awk"}, usesCLI: true, edit: func(text string) string {
		if !strings.Contains(text, "\n## A lost laptop\n") {
			t.Fatal("the page lacks the procedure")
		}
		return block(beforeTheLoss) + text + block(afterTheProcedure)
	}}.run(t)
}
