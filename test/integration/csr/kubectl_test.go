// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package csr

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// checkKubectl runs kubectl and compares its output with want. In want, $NAME expands to name, and $CSR to "type/name".
func checkKubectl(t *testing.T, k ts.Kubectl, name string, want ts.Output, stdin string, arguments ...string) {
	t.Helper()
	fill := strings.NewReplacer("$CSR", "certificatesigningrequest.certificates.k8s.io/"+name, "$NAME", name)
	want.Stdout, want.Stderr = fill.Replace(want.Stdout), fill.Replace(want.Stderr)
	if diff := cmp.Diff(want, k.Run(t, stdin, arguments...)); diff != "" {
		t.Errorf("kubectl %s (-want +got):\n%s", strings.Join(arguments, " "), diff)
	}
}

func csrManifest(t *testing.T, metadata string, options ...gen.CSROption) string {
	t.Helper()
	spec, err := json.Marshal(ts.CSR(t, "", options...)["spec"])
	require.NoError(t, err)
	return "apiVersion: certificates.k8s.io/v1\nkind: CertificateSigningRequest\nmetadata: " + metadata + "\nspec: " + string(spec) + "\n"
}

func TestCSRKubectlCertificate(t *testing.T) {
	t.Parallel()
	k := ts.NewKubectl(t, "")
	const (
		approved = "certificatesigningrequest.certificates.k8s.io/$NAME approved\n"
		denied   = "certificatesigningrequest.certificates.k8s.io/$NAME denied\n"
	)
	decision := func(name string, want ...string) {
		t.Helper()
		if diff := cmp.Diff(want, ts.Conditions(ts.GetCSR(t, name))); diff != "" {
			t.Errorf("conditions (-want +got):\n%s", diff)
		}
	}
	c, _ := ts.CreateCSR(t)
	checkKubectl(t, k, c, ts.Output{Stdout: approved}, "", "certificate", "approve", c)
	decision(c, "Approved=True/KubectlApprove")
	first := ts.GetCSR(t, c)
	checkField(t, first, "status.conditions.0.message", "This CSR was approved by kubectl certificate approve.")
	checkKubectl(t, k, c, ts.Output{Stdout: approved}, "", "certificate", "approve", c)
	ts.WantCSRUnchanged(t, c, first)
	checkKubectl(t, k, c, ts.Output{Stdout: approved}, "", "certificate", "approve", c, "--force")
	decision(c, "Approved=True/KubectlApprove")
	checkKubectl(t, k, c, ts.Output{Code: 1, Stderr: "error: certificate signing request \"$NAME\" is already Approved\n"}, "", "certificate", "deny", c)
	decision(c, "Approved=True/KubectlApprove")

	d, _ := ts.CreateCSR(t)
	checkKubectl(t, k, d, ts.Output{Stdout: denied}, "", "certificate", "deny", d)
	decision(d, "Denied=True/KubectlDeny")
	checkKubectl(t, k, d, ts.Output{Code: 1, Stderr: "error: certificate signing request \"$NAME\" is already Denied\n"}, "", "certificate", "approve", d)
	decision(d, "Denied=True/KubectlDeny")

	missing := ts.UniqueName("csr")
	checkKubectl(t, k, missing, ts.Output{
		Code: 1, Stderr: "Error from server (NotFound): certificatesigningrequests.certificates.k8s.io \"$NAME\" not found\n",
	}, "", "certificate", "approve", missing)
}

func TestCSRKubectlGet(t *testing.T) {
	t.Parallel()
	k := ts.NewKubectl(t, "")
	f := newCSRSet(t)
	ts.Approve(t, f.a)
	requestor := ts.GetCSR(t, f.a).Text("spec.username")
	rows := func(out ts.Output) []string {
		lines := strings.Split(strings.TrimSpace(regexp.MustCompile(` +`).ReplaceAllString(out.Stdout, " ")), "\n")
		for i, line := range lines {
			if cells := strings.Split(line, " "); len(cells) == 6 && justCreated.MatchString(cells[1]) {
				cells[1] = "AGE"
				lines[i] = strings.Join(cells, " ")
			}
		}
		return lines
	}
	header := "NAME AGE SIGNERNAME REQUESTOR REQUESTEDDURATION CONDITION"
	row := func(name, signer, condition string) string {
		return name + " AGE " + signer + " " + requestor + " <none> " + condition
	}
	for args, want := range map[string][]string{
		"get csr --field-selector spec.signerName=" + f.one:                  {header, row(f.a, f.one, "Approved"), row(f.b, f.one, "Pending")},
		"get csr -l family=" + f.label + ",color=red":                        {header, row(f.a, f.one, "Approved"), row(f.c, f.other, "Pending")},
		"get certificatesigningrequest " + f.c:                               {header, row(f.c, f.other, "Pending")},
		"get certificatesigningrequests.v1.certificates.k8s.io " + f.b:       {header, row(f.b, f.one, "Pending")},
		"get csr/" + f.a + " --subresource=status":                           {header, row(f.a, f.one, "Approved")},
		"get csr --no-headers -o name --field-selector metadata.name=" + f.a: {"certificatesigningrequest.certificates.k8s.io/" + f.a},
		"get csr " + f.a + " -o jsonpath={.status.conditions[*].type}":       {"Approved"},
	} {
		got := k.Run(t, "", strings.Split(args, " ")...)
		if diff := cmp.Diff(want, rows(got)); got.Code != 0 || diff != "" {
			t.Errorf("kubectl %s: code %d, %s (-want +got):\n%s", args, got.Code, got.Stderr, diff)
		}
	}
	checkKubectl(t, k, "", ts.Output{Stderr: "No resources found\n"}, "", "get", "csr", "--field-selector", "spec.signerName="+f.one+".not")
	got := k.Run(t, "", "get", "csr", "--field-selector", "spec.username=x")
	const unsupported = `Error from server (BadRequest): Unable to find "certificates.k8s.io/v1, Resource=certificatesigningrequests" that match label selector "", ` +
		`field selector "spec.username=x": field label not supported: spec.username` + "\n"
	if diff := cmp.Diff(ts.Output{Code: 1, Stderr: unsupported}, got); diff != "" {
		t.Errorf("an unsupported field (-want +got):\n%s", diff)
	}
	described := k.Run(t, "", "describe", "csr", f.a)
	for _, line := range []string{"Name: ", "Requesting User: ", "Signer: ", "Status: ", "Common Name: "} {
		if !strings.Contains(regexp.MustCompile(` +`).ReplaceAllString(described.Stdout, " "), line) {
			t.Errorf("describe shows no %q: %s%s", line, described.Stdout, described.Stderr)
		}
	}
}

func TestCSRKubectlWait(t *testing.T) {
	t.Parallel()
	k := ts.NewKubectl(t, "")
	name, _ := ts.CreateCSR(t)
	ts.Approve(t, name)
	checkKubectl(t, k, name, ts.Output{Stdout: "certificatesigningrequest.certificates.k8s.io/$NAME condition met\n"}, "", "wait", "--for=condition=Approved", "csr/"+name)
	// A timeout of 0 checks once. A short one could end before the first response.
	k.WantError(t, "condition not met", "wait", "--for=condition=Denied", "csr/"+name, "--timeout=0")
	waited := make(chan ts.Output, 1)
	go func() { waited <- k.Run(t, "", "wait", "--for=condition=Failed", "csr/"+name, "--timeout=2m") }()
	ts.SetConditions(t, name, ts.Condition("Approved"), ts.Condition("Failed"))
	want := ts.Output{Stdout: "certificatesigningrequest.certificates.k8s.io/" + name + " condition met\n"}
	if diff := cmp.Diff(want, <-waited); diff != "" {
		t.Errorf("wait for Failed (-want +got):\n%s", diff)
	}
}

func TestCSRKubectlWrite(t *testing.T) {
	t.Parallel()
	k := ts.NewKubectl(t, "")
	name := ts.UniqueName("csr")
	for _, step := range []struct {
		stdin string
		args  string
		want  ts.Output
	}{
		{csrManifest(t, "{name: "+name+"}"), "create -f -", ts.Output{Stdout: "$CSR created\n"}},
		{csrManifest(t, "{name: "+name+"}"), "create -f -", ts.Output{Code: 1, Stderr: "Error from server (AlreadyExists): error when creating \"STDIN\": certificatesigningrequests.certificates.k8s.io \"$NAME\" already exists\n"}},
		{"", "label csr " + name + " a=b", ts.Output{Stdout: "$CSR labeled\n"}},
		{"", "annotate csr " + name + " a=b", ts.Output{Stdout: "$CSR annotated\n"}},
		{"", "patch csr " + name + " --type=merge -p {\"metadata\":{\"labels\":{\"c\":\"d\"}}}", ts.Output{Stdout: "$CSR patched\n"}},
		{"", "patch csr " + name + " --type=merge -p {\"spec\":{\"signerName\":\"example.com/x\"}}", ts.Output{Stdout: "$CSR patched (no change)\n"}},
		{"", "delete csr " + name + " --dry-run=server", ts.Output{Stdout: "certificatesigningrequest.certificates.k8s.io \"$NAME\" deleted (server dry run)\n"}},
		{"", "get csr " + name + " -o name", ts.Output{Stdout: "$CSR\n"}},
		{"", "delete csr " + name, ts.Output{Stdout: "certificatesigningrequest.certificates.k8s.io \"$NAME\" deleted\n"}},
		{csrManifest(t, "{name: "+name+"}"), "apply -f -", ts.Output{Stdout: "$CSR created\n"}},
		{csrManifest(t, "{name: "+name+"}"), "apply -f -", ts.Output{Stdout: "$CSR unchanged\n"}},
		{csrManifest(t, "{name: "+name+", labels: {a: b}}"), "apply -f -", ts.Output{Stdout: "$CSR configured\n"}},
		{csrManifest(t, "{name: "+name+", labels: {a: c}}"), "apply --server-side -f -", ts.Output{Stdout: "$CSR serverside-applied\n"}},
		{csrManifest(t, "{generateName: x-}"), "apply -f -", ts.Output{Code: 1, Stderr: "error: from x-: cannot use generate name with apply\n"}},
		{"", "delete csr " + name, ts.Output{Stdout: "certificatesigningrequest.certificates.k8s.io \"$NAME\" deleted\n"}},
	} {
		checkKubectl(t, k, name, step.want, step.stdin, strings.Split(step.args, " ")...)
	}
	generated := k.Run(t, csrManifest(t, "{generateName: x-}"), "create", "-f", "-", "-o", "name")
	if !regexp.MustCompile(`^certificatesigningrequest\.certificates\.k8s\.io/x-[a-z0-9]{5}\n$`).MatchString(generated.Stdout) {
		t.Errorf("create with generateName: %v", generated)
	}
}

func TestCSRKubectlExplain(t *testing.T) {
	t.Parallel()
	k := ts.NewKubectl(t, "")
	for args, want := range map[string][]string{
		"explain csr":                                           {"GROUP:      certificates.k8s.io\n", "KIND:       CertificateSigningRequest\n", "VERSION:    v1\n", "  spec\t<CertificateSigningRequestSpec> -required-\n"},
		"explain csr.status.conditions":                         {"FIELD: conditions <[]CertificateSigningRequestCondition>\n", "  lastTransitionTime\t<string>\n", "  type\t<string> -required-\n"},
		"explain csr --recursive":                               {"  expirationSeconds\t<integer>\n"},
		"explain csr --output=plaintext-openapiv2":              {"KIND:     CertificateSigningRequest\n", "VERSION:  certificates.k8s.io/v1\n"},
		"explain csr.spec.usages":                               {"FIELD: usages <[]string>\n"},
		"api-resources --api-group=certificates.k8s.io":         {"certificatesigningrequests"},
		"api-resources --api-group=certificates.k8s.io -o wide": {"create,delete,deletecollection,get,list,patch,update,watch"},
	} {
		got := k.Run(t, "", strings.Split(args, " ")...)
		for _, text := range want {
			if got.Code != 0 || !strings.Contains(got.Stdout, text) {
				t.Errorf("kubectl %s: code %d, no %q in\n%s%s", args, got.Code, text, got.Stdout, got.Stderr)
			}
		}
	}
	bogus := k.Run(t, "", "explain", "csr.spec.bogus")
	if bogus.Code != 1 || bogus.Stderr != "error: field \"bogus\" does not exist\n" {
		t.Errorf("explain of an unknown field: %v", bogus)
	}
}
