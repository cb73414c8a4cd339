// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pinnace-io/pinnace/internal/files/atomicfile"
	"github.com/pinnace-io/pinnace/internal/testing/offlineroot"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func corpSigners(t *testing.T, fields string) string {
	return signersFlag(t, "authorities: [{name: corp, "+fields+"}]\nsigners: [{signerName: example.com/device, authority: corp, maxDuration: 30d}]")
}

func (s *restorableServer) awaitOutput(t *testing.T, line, want string) {
	t.Helper()
	require.Eventually(t, func() error {
		if output, _ := s.try(t, line); !strings.Contains(output, want) {
			return fmt.Errorf("pinnace %s lacks %q: %s", line, want, output)
		}
		return nil
	})
}

func TestSeriesOutgrowsAnExpiringIntermediate(t *testing.T) {
	t.Parallel()
	s, root := startRestorableServer(t, corpSigners(t, "")), offlineroot.New(t, "Root")
	s.succeeds(t, s.certify(t, "corp", root, 2, ""))
	m := s.enroll(t, webOrder())
	s.succeeds(t, s.certify(t, "corp", root, 365, ""))
	m = s.mustRenew(t, m)
	require.NoError(t, ts.DiffError(30*24*time.Hour, m.NotAfter.Sub(m.NotBefore)))
}

func TestImportGrantsNoLoginsUnasked(t *testing.T) {
	t.Parallel()
	l, root := &acmeListeners{}, offlineroot.New(t, "Root")
	s := startRestorableServer(t, l.flags(t)...)
	m := s.enroll(t, loginOrder().with(func(o *order) { o.signer, o.subject = "pinnace.dev/client", "CN=ada" }))
	importClient := s.certify(t, "pinnace-client", root, 365, "")
	s.succeeds(t, importClient)

	s.kill(t)
	s.args = append(s.args, "--client-ca-file="+root.File)
	s.start(t)
	s.wantNoRenewal(t, m, http.StatusServiceUnavailable, "now grants logins")
	s.awaitOutput(t, "doctor", "Suspended (GrantsLogins): certificate")
	s.fails(t, s.certify(t, "pinnace-peer", root, 365, ""), "would become logins", "--allow-logins")
	account, _ := s.newAccount(t, l, webCredential())
	s.succeeds(t, s.certify(t, "pinnace-serving", root, 365, ""), "CA pinnace-client has the same root")
	mustOrder(t, account)

	s.succeeds(t, importClient+" --allow-logins")
	require.NoError(t, s.withCredential(s.mustRenew(t, m).credential).login(t.Context()))
}

func TestLoginCAInFilesMovesToAnotherRoot(t *testing.T) {
	t.Parallel()
	root, next := offlineroot.New(t, "Root"), offlineroot.New(t, "Next root")
	file := writeFile(t, root.Intermediate("First", 365))
	files := fmt.Sprintf("certificateFile: %s, keyFile: %[1]s", file)
	s := startRestorableServer(t, corpSigners(t, files), "--client-ca-file="+root.File)
	s.kill(t)
	require.NoError(t, atomicfile.Write(file, next.Intermediate("Second", 365), 0o600))
	s.args = append(s.args, "--client-ca-file="+next.File)
	s.start(t)
	s.awaitOutput(t, "ca list", "set allowLogins")

	s.kill(t)
	s.args = append(s.args, corpSigners(t, files+", allowLogins: true"))
	s.start(t)
	s.awaitKeys(t, "corp", retiring, active)
}

func TestChangedFilesPassTheChecksOfAnImport(t *testing.T) {
	t.Parallel()
	root := offlineroot.New(t, "Root")
	first := root.Intermediate("First", 365)
	file, key := writeFile(t, first), offlineroot.OpenSSL(t, first, "pkey")
	reissue := func(subject, extensions string) []byte {
		csr := offlineroot.OpenSSL(t, nil, "req", "-new", "-key", writeFile(t, key), "-subj", subject)
		return slices.Concat(key, root.Sign(csr, 400, extensions), root.PEM())
	}
	s := startRestorableServer(t, corpSigners(t, fmt.Sprintf("certificateFile: %s, keyFile: %[1]s", file)))
	m := s.enroll(t, webOrder())
	for want, content := range map[string][]byte{
		"must keep its subject":   reissue("/CN=Second", offlineroot.CA),
		"keyCertSign and cRLSign": reissue("/CN=First", "basicConstraints=CA:TRUE\nkeyUsage=keyCertSign"),
		"none of the purposes":    reissue("/CN=First", offlineroot.CA+"extendedKeyUsage=codeSigning"),
		"expired at":              root.Intermediate("Expired", -1),
	} {
		require.NoError(t, atomicfile.Write(file, content, 0o600))
		s.awaitOutput(t, "ca list", want)
		m = s.mustRenew(t, m)
	}
	s.kill(t)
	s.start(t)
	s.mustRevoke(t, s.mustRenew(t, m).credential)
	if !onCRL(t, s.crls(t, "corp"), m.credential) {
		t.Error("the CRL lacks the revoked certificate")
	}
	require.NoError(t, atomicfile.Write(file, root.Intermediate("Next", 365), 0o600))
	s.awaitKeys(t, "corp", retiring, active)
	s.awaitOutput(t, "doctor", "no CA reports a problem")
}

func TestImportReadsWhatACAReturns(t *testing.T) {
	t.Parallel()
	s, dir := startRestorableServer(t, corpSigners(t, "")), t.TempDir()
	shell := func(script string) string {
		t.Helper()
		command := exec.CommandContext(t.Context(), "sh", "-ec", script)
		command.Dir = dir
		output, err := command.CombinedOutput()
		if err != nil {
			t.Errorf("%s: %v: %s", script, err, output)
		}
		return string(output)
	}
	offlineroot.OpenSSL(t, nil, "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "900", "-subj", "/C=DE/ST=Berlin/O=Example/CN=Root",
		"-keyout", dir+"/root.key", "-out", dir+"/root.crt")
	ts.WriteFile(t, dir+"/ca.csr", s.succeeds(t, "ca csr corp --subject=CN=X,O=Example,ST=Berlin,C=DE"))
	ts.WriteFile(t, dir+"/extensions", offlineroot.CA)
	shell(`sign() { openssl x509 -req -in ca.csr -CA root.crt -CAkey root.key -extfile extensions "$@"; }
sign -days 30 -out first.crt; sign -days 60 -out extended.crt
sign -days 30 -sigopt rsa_padding_mode:pss -sigopt rsa_pss_saltlen:max -out pss.crt
mkdir -p demoCA/newcerts; touch demoCA/index.txt
openssl ca -batch -rand_serial -cert root.crt -keyfile root.key -in ca.csr`)

	importing := "ca import corp --publish-for=0s " + dir + "/root.crt " + dir
	s.fails(t, importing+"/pss.crt", "RSA-PSS")
	s.succeeds(t, importing+"/extended.crt")
	s.fails(t, importing+"/first.crt", "would shorten the CA")
	ts.WriteFile(t, dir+"/next.csr", s.succeeds(t, "ca csr corp"))
	wantMessages(t, shell("openssl req -in next.csr -noout -subject -nameopt RFC2253"), "CN=X,O=Example,ST=Berlin,C=DE")

	issued, rootPEM := strings.TrimSpace(string(readFile(t, dir, "extended.crt"))), strings.TrimSpace(string(readFile(t, dir, "root.crt")))
	reply, err := json.MarshalIndent(map[string][]string{"ca_chain": {issued, rootPEM}, "serial": {"1234"}}, "", "  ")
	require.NoError(t, err)
	for _, content := range []string{string(reply), issued + "\t" + rootPEM} {
		s.succeeds(t, "ca import corp "+writeFile(t, []byte(content)), "Imported")
	}
}

// startWithProgram starts a server whose key program runs a script, and then that of a device with a P-384 key. It also
// returns the directory of both.
func startWithProgram(t *testing.T, script string) (*restorableServer, string) {
	t.Helper()
	device := offlineroot.NewDevice(t)
	device.Generate("key", "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-384")
	content := writeFile(t, []byte("#!/bin/sh\ncd \"${0%/*}\"\n"+script+"\nexec ./device \"$@\"\n"))
	require.NoError(t, exec.CommandContext(t.Context(), "install", content, device.Dir+"/kms").Run()) // see NewDevice
	return startRestorableServer(t, "--key-program-dir="+device.Dir, corpSigners(t, "externalKey: {program: kms, name: key}")), device.Dir
}

func TestKeyPrograms(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	root := offlineroot.New(t, "Root")
	for name, script := range map[string]string{
		"one hash": `echo "$3" >> calls; [ "$1" = public-key ] || [ "$3" = ECDSA-SHA384 ] || exit 1`, "a child": "echo >> calls; sleep 3 &",
	} {
		t.Run(name, func(t *testing.T) {
			s, dir := startWithProgram(t, script)
			s.succeeds(t, s.certify(t, "corp", root, 365, ""))
			s.kill(t)
			require.NoError(t, os.Remove(dir+"/calls"))
			s.start(t)
			require.Eventually(t, func() error { return errorOf(os.Stat(dir + "/calls")) }) // the first probe
			s.mustRenew(t, s.enroll(t, webOrder()))
		})
	}
	t.Run("renamed", func(t *testing.T) {
		s, dir := startWithProgram(t, "")
		s.succeeds(t, s.certify(t, "corp", root, 365, ""))
		s.kill(t)
		require.NoError(t, os.Rename(dir+"/kms", dir+"/renamed"))
		s.args[1] = corpSigners(t, "externalKey: {program: renamed, name: key}")
		s.start(t)
		s.mustRequest(t, webOrder())
	})
	t.Run("wrong PIN", func(t *testing.T) {
		s, dir := startWithProgram(t, `if [ -e wrong ]; then echo attempt >> wrong; exit 77; fi`)
		command := s.certify(t, "corp", root, 365, "")
		ts.WriteFile(t, filepath.Join(dir, "wrong"), "")
		for range 3 {
			s.fails(t, command, "a trial certificate failed", "not run again")
		}
		require.NoError(t, ts.DiffError("attempt\n", string(readFile(t, dir, "wrong"))))
		s.mustRequest(t, webOrder())
		require.NoError(t, errors.Join(os.Remove(dir+"/wrong"), os.Chtimes(dir+"/kms", time.Now(), time.Now())))
		s.succeeds(t, command, "signs now")
	})
}
