// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package lastrelease

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestCalls(t *testing.T) {
	t.Parallel()
	page := strings.ReplaceAll(`Run ^pinnace ca
list^, but not ^helm install pinnace chart^. The CA is named ^pinnace^.

^^^sh
bin/pinnace standalone --a=1 \
  --b='x y' # --comment
eval "$(pinnace setup-envtest --print=env)" && sudo -u ca pinnace backup "$(date +%F).tar" 2>log
kubectl exec deploy/pinnace -n pinnace-system -- /pinnace version | pinnace restore -
^^^

   ^^^console
   $ KUBECONFIG=k pinnace ca list
   pinnace   Active
   $ until true; do
   >   pinnace token list \
   >     --output=json
   ^^^

^^^ini
ExecStart=/usr/local/bin/pinnace certificate renew --watch
^^^
`, "^", "`")
	want := []Call{
		{Args: []string{"standalone", "--a=1", "--b=x y"}},
		{Args: []string{"setup-envtest", "--print=env"}},
		{Args: []string{"backup", "$(date +%F).tar"}},
		{Args: []string{"version"}},
		{Args: []string{"restore", "-"}},
		{Args: []string{"ca", "list"}},
		{Args: []string{"token", "list", "--output=json"}},
		{Args: []string{"certificate", "renew", "--watch"}},
		{Args: []string{"ca", "list"}, Mention: true},
	}
	if diff := cmp.Diff(want, Calls(page)); diff != "" {
		t.Errorf("calls (-want +got):\n%s", diff)
	}
}
