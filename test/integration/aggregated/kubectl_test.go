// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"encoding/base64"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
)

func kubectl(t *testing.T, home, stdin string, arguments ...string) string {
	t.Helper()
	command := exec.CommandContext(t.Context(), shared.cluster.Kubectl(), arguments...)
	command.Env = append(os.Environ(), "HOME="+home, "KUBECACHEDIR="+filepath.Join(home, "cache"), "KUBECONFIG="+shared.cluster.Kubeconfig())
	command.Stdin = strings.NewReader(stdin)
	out, err := command.CombinedOutput()
	if err != nil {
		t.Fatalf("kubectl %s: %v\n%s", strings.Join(arguments, " "), err, out)
	}
	return string(out)
}

// kubectl learns about the renamed kinds only through discovery and OpenAPI.
func TestKubectl(t *testing.T) {
	in, home := namespace(t), t.TempDir()
	const (
		sets     = "daemonsets." + renamedApps
		requests = "certificatesigningrequests." + renamedCertificates
	)
	daemon := func(image string) string {
		return `
apiVersion: apps.pinnace.dev/v1
kind: DaemonSet
metadata: {name: a, namespace: ` + in + `}
spec:
  selector: {matchLabels: {app: x}}
  template:
    metadata: {labels: {app: x}}
    spec: {containers: [{name: c, image: '` + image + `'}]}
`
	}
	csr := `
apiVersion: certificates.pinnace.dev/v1
kind: CertificateSigningRequest
metadata: {name: ` + in + `}
spec: {signerName: example.com/robot, usages: [client auth], request: ` + base64.StdEncoding.EncodeToString(gen.RobotRequest()) + `}
`
	for _, step := range []struct {
		what, stdin, arguments, want string
	}{
		{"create", daemon("img:1") + "---" + csr, "apply -f -",
			"daemonset.apps.pinnace.dev/a created\ncertificatesigningrequest.certificates.pinnace.dev/" + in + " created"},
		{"the same manifest", daemon("img:1"), "apply -f - --dry-run=server", "unchanged"},
		{"another client adds a container", "", "patch " + sets + " a --type=strategic -p " +
			`{"spec":{"template":{"spec":{"containers":[{"name":"d","image":"img:9"}]}}}}`, "patched"},
		{"a changed manifest", daemon("img:2"), "apply -f -", "configured"},
		{"apply merges lists", "", "get " + sets + " a -o=jsonpath={.spec.template.spec.containers[*].image}", "img:9 img:2"},
		{"server-side apply", daemon("img:3"), "apply -f - --server-side --force-conflicts", "serverside-applied"},
		{"columns", "", "get " + sets + " -o wide", "NODE SELECTOR"},
		{"CSR columns", "", "get " + requests, "REQUESTEDDURATION"},
		// Without --api-version, kubectl reads daemonsets.apps as the kind and the rest as a field path.
		{"explain", "", "explain daemonsets.spec.updateStrategy --api-version=apps.pinnace.dev/v1",
			"GROUP:      apps.pinnace.dev\nKIND:       DaemonSet\nVERSION:    v1"},
		{"explain requests", "", "explain " + requests + ".spec.signerName", "GROUP:      certificates.pinnace.dev\nKIND:       CertificateSigningRequest"},
		{"wait for a value", "", "wait " + sets + "/a --for=jsonpath={.status.numberReady}=0", "condition met"},
		{"approve", "", "patch " + requests + " " + in + " --subresource=approval --type=merge -p " +
			`{"status":{"conditions":[{"type":"Approved","status":"True","reason":"R"}]}}`, "patched"},
		{"wait for a condition", "", "wait " + requests + "/" + in + " --for=condition=Approved", "condition met"},
		{"describe", "", "describe " + sets + " a", "API Version:  apps.pinnace.dev/v1"},
		{"short names select the native group", "", "get ds", "No resources found in " + in},
		{"short names select native CSRs", "", "get csr --field-selector=metadata.name=" + in, "No resources found"},
		{"both kinds are in the category", "", "get all", "daemonset.apps.pinnace.dev/a "},
		{"delete and wait", "", "delete " + sets + "/a", "deleted"},
	} {
		t.Run(step.what, func(t *testing.T) {
			out := kubectl(t, home, step.stdin, append(strings.Fields(step.arguments), "--namespace="+in)...)
			if !strings.Contains(out, step.want) {
				t.Errorf("kubectl %s: want %q in\n%s", step.arguments, step.want, out)
			}
			if strings.Count(out, "Warning: ") > strings.Count(out, "Warning: not projected: This DaemonSet is only stored") {
				t.Errorf("kubectl %s warns:\n%s", step.arguments, out)
			}
		})
	}
}
