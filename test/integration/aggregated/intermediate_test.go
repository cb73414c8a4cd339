// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"bytes"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/cmd/pinnace/app"
	"github.com/pinnace-io/pinnace/internal/files/atomicfile"
	"github.com/pinnace-io/pinnace/internal/testing/offlineroot"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// Through kube-apiserver, one CA gets a key in a device, and the files of another are replaced.
func TestIntermediates(t *testing.T) {
	require.FullRun(t)
	needCluster(t)
	dir := t.TempDir()
	t.Setenv("XDG_CACHE_HOME", dir)
	root, device := offlineroot.New(t, "Offline Root"), offlineroot.NewDevice(t, "first")
	files := writeSignersFile(t, string(root.Intermediate("Provided", 30)))
	cluster, server, err := start(t.Context(), nil, "--api-group-suffix=example.test", "--key-program-dir="+device.Dir, signersFlag(t, `
authorities:
- {name: corp, externalKey: {program: device, name: first}}
- {name: provided, certificateFile: `+files+`, keyFile: `+files+`}
signers: [{signerName: example.com/corp, authority: corp}, {signerName: example.com/provided, authority: provided}]`))
	require.NoError(t, err)
	t.Cleanup(func() {
		if err := stop(cleanupContext(t), cluster, server); err != nil {
			t.Error(err)
		}
	})
	// await repeats a command until its output matches.
	await := func(line, pattern string) []byte {
		t.Helper()
		var stdout, stderr bytes.Buffer
		require.Eventually(t, func() error {
			stdout.Reset()
			stderr.Reset()
			args := append(strings.Fields(strings.ReplaceAll(line, "@", dir+"/")), "--kubeconfig="+cluster.Kubeconfig())
			app.Execute(t.Context(), args, &stdout, &stderr)
			if text := stderr.String() + stdout.String(); !regexp.MustCompile("(?s)" + pattern).MatchString(text) {
				return fmt.Errorf("%s: no match of %q in:\n%s", line, pattern, text)
			}
			return nil
		})
		return stdout.Bytes()
	}
	request := func(name string) {
		t.Helper()
		await(fmt.Sprintf("certificate request @%s --approve --dns=web.test --signer=example.com/%[1]s", name), "Issued certificate")
		file := dir + "/" + name + ".crt"
		offlineroot.OpenSSL(t, nil, "verify", "-trusted", root.File, "-untrusted", file, file)
	}
	await("ca list", `corp +\w+ +Active.*provided +\w+ +Active`)
	require.NoError(t, os.WriteFile(dir+"/ca.crt", root.Sign(await("ca csr corp", "BEGIN CERTIFICATE REQUEST"), 30, offlineroot.CA), 0o600))
	await("ca import corp @ca.crt", "broken chain")

	request("provided")
	require.NoError(t, atomicfile.Write(files, root.Intermediate("Provided", 30), 0o600))
	await("ca import corp --publish-for=0s @ca.crt "+root.File, "signs now")
	request("corp")
	await("ca list", `provided +\w+ +Retiring`)
	await("certificate revoke @provided.crt", "Revoked")
	await("ca crl provided", "BEGIN X509 CRL.*BEGIN X509 CRL")

	device.Unplug()
	await("certificate request @late --approve --dns=web.test --signer=example.com/corp --timeout=3s", "cannot sign")
	await("doctor", `problem +authorities +CA corp: key \w+ cannot sign`)
	await("certificate request @other --approve --dns=web.test --signer=example.com/provided", "Issued certificate")
}
