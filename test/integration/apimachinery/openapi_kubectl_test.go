// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apimachinery

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/pinnace-io/pinnace/internal/builtingroups"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// kubectlVariable is the environment variable that selects a kubectl binary other than the one in PATH.
const kubectlVariable = "KUBECTL"

// kubectlFor returns a function that runs kubectl as an administrator and returns its combined output. It skips the test if
// kubectl is missing.
func kubectlFor(t *testing.T) func(arguments ...string) (string, error) {
	t.Helper()
	program := ts.OrDefault(os.Getenv(kubectlVariable), "kubectl")
	require.Kubectl(t, program, require.OldestKubectl)
	dir := t.TempDir()
	kubeconfig := filepath.Join(dir, "kubeconfig")
	require.NoError(t, clientcmd.WriteToFile(kubeconfigOf(ts.Config()), kubeconfig))
	return func(arguments ...string) (string, error) {
		command := exec.CommandContext(t.Context(), program, arguments...)
		command.Env = append(os.Environ(), "KUBECONFIG="+kubeconfig, "HOME="+dir)
		out, err := command.CombinedOutput()
		return string(out), err
	}
}

func kubeconfigOf(c *rest.Config) clientcmdapi.Config {
	config := clientcmdapi.NewConfig()
	config.Clusters["test"] = &clientcmdapi.Cluster{
		Server: c.Host, CertificateAuthority: c.CAFile, CertificateAuthorityData: c.CAData, InsecureSkipTLSVerify: c.Insecure, TLSServerName: c.ServerName,
	}
	config.AuthInfos["test"] = &clientcmdapi.AuthInfo{
		ClientCertificate: c.CertFile, ClientCertificateData: c.CertData, ClientKey: c.KeyFile, ClientKeyData: c.KeyData, Token: c.BearerToken, TokenFile: c.BearerTokenFile,
	}
	config.Contexts["test"] = &clientcmdapi.Context{Cluster: "test", AuthInfo: "test"}
	config.CurrentContext = "test"
	return *config
}

func TestOpenAPIExplain(t *testing.T) {
	t.Parallel()
	kubectl := kubectlFor(t)
	daemonSet := []string{"GROUP:      apps\n", "KIND:       DaemonSet\n", "VERSION:    v1\n"}
	request := []string{"GROUP:      certificates.k8s.io\n", "KIND:       CertificateSigningRequest\n", "VERSION:    v1\n"}
	namespace := []string{"KIND:       Namespace\n", "VERSION:    v1\n"}
	cases := map[string][]string{
		"ds":              append([]string{"DaemonSet represents the configuration of a daemon set."}, daemonSet...),
		"daemonsets.apps": daemonSet,
		"DaemonSet":       daemonSet,
		"daemonset.spec":  append([]string{"FIELD: spec <DaemonSetSpec>\n", "  minReadySeconds\t<integer>\n", "  template\t<PodTemplateSpec> -required-\n"}, daemonSet...),
		"ds.spec.updateStrategy": append([]string{"FIELD: updateStrategy <DaemonSetUpdateStrategy>\n", "  rollingUpdate\t<RollingUpdateDaemonSet>\n", "  type\t<string>\n  enum: OnDelete, RollingUpdate\n",
			" - `\"OnDelete\"` Replace the old daemons only when it's killed\n"}, daemonSet...),
		"ds.spec.template.spec.containers.ports": append([]string{"FIELD: ports <[]ContainerPort>\n", "  protocol\t<string>\n  enum: SCTP, TCP, UDP\n"}, daemonSet...),
		"csr":                                    append([]string{"CertificateSigningRequest objects provide a mechanism to obtain x509"}, request...),
		"csr.status.conditions":                  append([]string{"FIELD: conditions <[]CertificateSigningRequestCondition>\n", "  type\t<string> -required-\n"}, request...),
		"csr.spec":                               append([]string{"  request\t<string> -required-\n", "  signerName\t<string> -required-\n", "  usages\t<[]string>\n"}, request...),
		"ns":                                     namespace,
		"ns.status":                              append([]string{"  phase\t<string>\n  enum: Active, Terminating\n"}, namespace...),
		"clusterrole.aggregationRule":            {"GROUP:      rbac.authorization.k8s.io\n", "KIND:       ClusterRole\n", "  clusterRoleSelectors\t<[]LabelSelector>\n"},
		"rolebindings.roleRef":                   {"FIELD: roleRef <RoleRef>", "  apiGroup\t<string>", "  kind\t<string> -required-\n"},
		"controllerrevisions":                    {"KIND:       ControllerRevision\n", "  data\t<RawExtension> -required-\n", "  revision\t<integer>\n"},
	}
	for what, parts := range cases {
		t.Run(what, func(t *testing.T) {
			t.Parallel()
			out, err := kubectl("explain", what)
			if err != nil {
				t.Fatalf("%v: %s", err, out)
			}
			for _, part := range parts {
				if !strings.Contains(out, part) {
					t.Errorf("the kubectl output does not contain %q:\n%s", part, out)
				}
			}
		})
	}
	for _, what := range []string{"csr.spec.bogus", "ds.bogus"} {
		out, err := kubectl("explain", what)
		if err == nil || !strings.HasSuffix(out, "\n\nerror: field \"bogus\" does not exist\n") {
			t.Errorf("%s: %v: %s", what, err, out)
		}
	}
}

func TestOpenAPIExplainOtherFormats(t *testing.T) {
	t.Parallel()
	kubectl := kubectlFor(t)
	for _, kind := range []string{"daemonsets", "certificatesigningrequests"} {
		out, err := kubectl("explain", kind, "--recursive")
		if err != nil || !strings.Contains(out, "\n  spec\t") || !strings.Contains(out, "\n    ") {
			t.Errorf("%s: %v: %s", kind, err, out)
		}
		out, err = kubectl("explain", kind, "--output=plaintext-openapiv2")
		if err != nil || !strings.HasPrefix(out, "KIND:     ") || !strings.Contains(out, "\nVERSION:  ") || !strings.Contains(out, "\nFIELDS:\n") {
			t.Errorf("kubectl explain %s with OpenAPI v2: %v: %s", kind, err, out)
		}
	}
}

func TestOpenAPIResources(t *testing.T) {
	t.Parallel()
	kubectl := kubectlFor(t)
	out, err := kubectl("api-resources", "-o", "wide", "--no-headers")
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	var want, got []string
	for _, group := range builtingroups.Standalone() {
		for _, r := range group.Resources {
			line := []string{r.Plural, strings.Join(r.ShortNames, ","), group.GroupVersion().String(), strconv.FormatBool(r.Namespaced), r.Kind,
				strings.Join(r.Verbs, ","), strings.Join(r.Categories, ",")}
			want = append(want, strings.Join(strings.Fields(strings.Join(line, " ")), " "))
		}
	}
	for line := range strings.Lines(out) {
		line = strings.Join(strings.Fields(line), " ")
		if !ts.External() || slices.Contains(want, line) {
			got = append(got, line)
		}
	}
	slices.Sort(want)
	slices.Sort(got)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// TestOpenAPIClientSide checks that kubectl uses the schemas to reject unknown fields and to merge lists by key.
func TestOpenAPIClientSide(t *testing.T) {
	t.Parallel()
	kubectl := kubectlFor(t)
	s := daemonSetFixture(t)
	name := ts.UniqueName("o")
	file := filepath.Join(t.TempDir(), "ds.yaml")
	write := func(containers string) {
		t.Helper()
		text := fmt.Sprintf("apiVersion: apps/v1\nkind: DaemonSet\nmetadata: {name: %s, namespace: %s}\nspec:\n  selector: {matchLabels: {app: x}}\n"+
			"  template:\n    metadata: {labels: {app: x}}\n    spec:\n      containers:\n%s", name, s.namespace, containers)
		require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
	}
	write("      - {name: c, image: \"img:1\", bogus: 1}\n")
	out, err := kubectl("apply", "-f", file)
	if err == nil || !strings.Contains(out, `strict decoding error: unknown field "spec.template.spec.containers[0].bogus"`) {
		t.Errorf("kubectl apply with an unknown field: got %v, want a strict decoding error: %s", err, out)
	}
	write("      - {name: c, image: \"img:1\"}\n")
	if out, err = kubectl("apply", "-f", file); err != nil || out != "daemonset.apps/"+name+" created\n" {
		t.Fatalf("apply: %v: %s", err, out)
	}
	write("      - {name: c, image: \"img:2\"}\n      - {name: d, image: \"img:3\"}\n")
	if out, err = kubectl("apply", "-f", file); err != nil || out != "daemonset.apps/"+name+" configured\n" {
		t.Errorf("apply: %v: %s", err, out)
	}
	a := s.get(t, name)
	if a.Text("spec.template.spec.containers.0.image") != "img:2" || a.Text("spec.template.spec.containers.1.image") != "img:3" {
		t.Errorf("got %s", a.Raw)
	}
	if out, err = kubectl("apply", "-f", file, "--dry-run=server", "--server-side", "--force-conflicts"); err != nil || !strings.HasSuffix(out, "daemonset.apps/"+name+" serverside-applied (server dry run)\n") {
		t.Errorf("server-side: %v: %s", err, out)
	}
}
