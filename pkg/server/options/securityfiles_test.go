// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package options

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// loadFile does what a server does with its files before it starts. The file is the value of the last flag.
func loadFile(t *testing.T, flags, content string) error {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	require.NoError(t, os.WriteFile(path, []byte(content), 0o600))
	o, err := NewStandalone()
	require.NoError(t, err)
	if flags == "" {
		o.Admission.ConfigFile = path
	} else {
		require.NoError(t, o.Parse(append(strings.Fields(flags), path)))
	}
	o.DataDir = t.TempDir()
	completed, err := o.Complete()
	require.NoError(t, err)
	if err := completed.Validate(); err != nil {
		return err
	}
	_, files, err := completed.OpenFiles(t.Context())
	if err != nil {
		return err
	}
	return files.Close()
}

func checkLoad(t *testing.T, input string, err error, want string) {
	t.Helper()
	if (err == nil) != (want == "") || (err != nil && !strings.Contains(err.Error(), want)) {
		t.Errorf("%s: got the error %v, want %q", input, err, want)
	}
}

func TestAuditPolicyMistakes(t *testing.T) {
	for fields, want := range map[string]string{
		`resources: [{group: "", resources: [secrets, pods/log, endpoints, "*/status", services/*, serviceaccounts/token]}]`:           "",
		`resources: [{group: extensions}, {group: metrics.k8s.io, resources: [pods]}, {group: "*", resources: [widgets/spin]}]`:        "",
		`resources: [{group: policy, resources: [podsecuritypolicies]}, {group: apiextensions.k8s.io, resources: ["*"]}]`:              "",
		`resources: [{group: scheduling.x-k8s.io, resources: [podgroups]}, {group: pki.pinnace.dev}]`:                                  "",
		`users: ["Doe, Ann", "*.example.com"], verbs: [deletecollection, post], namespaces: ["", kube-system]`:                         "",
		`resources: [{group: "", resources: [pods, deployments, pods/logs]}, {group: custom.metrics.k8s.io, resources: [namespaces]}]`: "",
		`resources: [{group: "*", resources: [secret]}]`:                                                                               `use the plural "secrets"`,
		`resources: [{group: rbac.k8s.io, resources: [roles]}]`:                                                                        `roles is in the API group "rbac.authorization.k8s.io"`,
		`users: [], nonResourceURLs: ["/api*"]`:                                                                                        "",
		`resource: [{resources: [configmaps]}]`:                                                                                        `--audit-policy-file: unknown field "rules[1].resource"`,
		`resources: [{Resources: [configmaps]}]`:                                                                                       `unknown field "rules[1].resources[0].Resources"`,
		`verbs: get`:                                                                                                                   "rules[1].verbs: ",
		`resources: [{resources: [secret]}]`:                                                                                           "rules[1].resources[0].resources[0]: ",
		`resources: [{resources: [Secrets]}]`:                                                                                          "rules[1].resources[0].resources[0]: ",
		`resources: [{resources: ["secrets, configmaps"]}]`:                                                                            "a list item of its own",
		`resources: [{resources: [secrets, tokenreviews]}]`:                                                                            `resources[1]: Invalid value: "tokenreviews": tokenreviews is in the API group "authentication.k8s.io"`,
		`resources: [{group: core, resources: [secrets]}]`:                                                                             `no API group "core"`,
		`resources: [{group: v1}]`:                                                                                                     "rules[1].resources[0].group: ",
		`resources: [{group: certificate.k8s.io}]`:                                                                                     `use "certificates.k8s.io"`,
		`resources: [{resources: [serviceaccounts/tokens]}]`:                                                                           `no subresource "tokens"`,
		`resources: [{resources: ["*/*"]}]`:                                                                                            "matches nothing",
		`resources: [{group: pki.pinnace.dev, resources: [enrolmenttokens]}]`:                                                          "no such resource",
		`resources: [{resources: [secrets], resourceNames: [db-*]}]`:                                                                   "resourceNames[0]: ",
		`verbs: ["*"]`:         "rules[1].verbs[0]: ",
		`verbs: [get, Create]`: "rules[1].verbs[1]: ",
		`namespaces: ["*"]`:    "rules[1].namespaces[0]: ",
		`users: ["system:serviceaccount:kube-system:*"]`:                                    "rules[1].users[0]: ",
		`userGroups: ["system:nodes, system:masters"]`:                                      "rules[1].userGroups[0]: ",
		`nonResourceURLs: ["/healthz, /livez"]`:                                             "rules[1].nonResourceURLs[0]: ",
		`omitStages: []}, {level: Metadata, resources: [{resources: [secrets]}], users: []`: "rules[2]: Forbidden: never applies, because rules[1]",
	} {
		policy := "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: None, users: [probe]}, {level: Request, " + fields + "}, {level: None}]"
		checkLoad(t, fields, loadFile(t, "--audit-policy-file", policy), want)
	}
}

func TestEncryptionMistakes(t *testing.T) {
	const (
		key      = "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY="
		header   = "apiVersion: apiserver.config.k8s.io/v1\nkind: EncryptionConfiguration\n"
		provider = "aesgcm: {keys: [{name: a, secret: " + key + "}]}"
	)
	listing := func(resources string) string {
		return fmt.Sprintf("%sresources:\n- providers: [{%s}]\n  resources:\n  - %s\n", header, provider, strings.ReplaceAll(resources, " + ", "\n  - "))
	}
	for content, want := range map[string]string{
		listing("secrets + persistentvolumes + events + deployments.apps + pandas.awesome.bears.example"):           "",
		listing(`"*.batch" + "*." + customresourcedefinitions.apiextensions.k8s.io + acmeaccounts.pki.pinnace.dev`): "",
		listing(`"*.*"`):               "",
		listing("secrets, configmaps"): `resources[0].resources[0]: Invalid value: "secrets, configmaps"`,
		listing("configmaps + secret"): "resources[0].resources[1]: ",
		listing("daemonsets"):          `daemonsets is in the API group "apps"`,
		listing("daemonsets.apps.pinnace.dev + roles.authorization.openshift.io"): "",
		listing("secrets.core.k8s.io"):                                            `secrets is in the API group ""`,
		listing("enrollmenttokens.pinnace.dev"):                                   `enrollmenttokens is in the API group "pki.pinnace.dev"`,
		listing("secrets.v1"):                                                     `no API group "v1"`,
		listing("secrets.core"):                                                   `no API group "core"`,
		listing("apps/daemonsets"):                                                "not the name of a resource",
		listing("daemonsets.v1.apps"):                                             `use "apps"`,
		listing("daemonsets.apps, secrets"):                                       "no API group",
		listing("acmeaccount.pki.pinnace.dev"):                                    "no such resource",
		listing("acmeaccounts.pki.pinace.dev"):                                    `use "pki.pinnace.dev"`,
		listing(key):                                                              "resources[0].resources[0]: ",
		strings.Replace(listing("secrets"), "resources:\n", "resources:\n- {resources: [secrets], providers: [identity: {}]}\n", 1): "resources[0] comes first",
		strings.Replace(listing("secrets"), "aesgcm", "identity: {}, aesgcm", 1):                                                    "resources[0].providers[0]: ",
		strings.Replace(listing("secrets"), "secret: ", "secret:", 1):                                                               `unknown field "resources[0].providers[0].aesgcm.keys[0].secret:`,
		strings.Replace(listing("secrets"), "kind", "Kin", 1):                                                                       "kind is missing",
		strings.Replace(listing("secrets"), "apiVersion", "version", 1):                                                             "kind is missing",
		strings.Replace(listing("secrets"), "\n  - secrets", " secrets", 1):                                                         "resources[0].resources: ",
	} {
		for _, flags := range []string{"--encryption-provider-config", "--encryption-provider-config-automatic-reload --encryption-provider-config"} {
			err := loadFile(t, flags, content)
			checkLoad(t, content, err, want)
			if err != nil && strings.Contains(err.Error(), key[:12]) {
				t.Errorf("the error has the key: %v", err)
			}
		}
	}
}

func TestAdmissionConfigMistakes(t *testing.T) {
	const header = "apiVersion: apiserver.config.k8s.io/v1\nkind: AdmissionConfiguration\n"
	for content, want := range map[string]string{
		header + "plugins: [{name: PodSecurity, configuration: {}}, {name: EventRateLimit, path: missing.yaml}]": "",
		"apiVersion: apiserver.k8s.io/v1alpha1\nkind: AdmissionConfiguration\nplugins: []":                       "",
		"imagePolicy: {allowTTL: 50}":                                  "",
		header + "plugins: [{name: PodSecurty, configuration: {}}]":    `plugins[0].name: Invalid value: "PodSecurty"`,
		header + "plugins: [{name: PodSecurity}, {name: PodSecurity}]": "plugins[1].name: ",
		header + "plugins: [{configuration: {}}]":                      "plugins[0].name: ",
		header + "plugins: [{name: PodSecurity, config: {}}]":          `unknown field "plugins[0].config"`,
		header + "plugins: [{name: PodSecurity, path: missing.yaml}]":  "plugins[0].path: ",
	} {
		checkLoad(t, content, loadFile(t, "", content), want)
	}
}

func TestAnonymousPathMistakes(t *testing.T) {
	for path, want := range map[string]string{"/livez": "", "livez": "anonymous.conditions[0].path: ", "/livez*": "anonymous.conditions[0].path: "} {
		content := "apiVersion: apiserver.config.k8s.io/v1\nkind: AuthenticationConfiguration\nanonymous: {enabled: true, conditions: [path: " + path + "]}"
		checkLoad(t, path, loadFile(t, "--authentication-config", content), want)
	}
}
