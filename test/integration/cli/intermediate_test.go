// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/pinnace-io/pinnace/internal/files/atomicfile"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/testing/offlineroot"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// subordinate is a server whose CA "corp" is to be under an offline root.
type subordinate struct {
	session
	root    offlineroot.Root
	device  offlineroot.Device
	process *ts.Process
}

func newSubordinate(t *testing.T) *subordinate {
	t.Parallel()
	s := &subordinate{root: offlineroot.New(t, "Offline Root"), device: offlineroot.NewDevice(t, "first", "second")}
	s.session = session{t: t, dir: t.TempDir()}
	s.kubeconfig = s.path("data/admin.kubeconfig")
	return s
}

// configure gives "corp" the fields of an authority, in which @ is the session's directory.
func (s *subordinate) configure(fields string) {
	s.write("signers.yaml", []byte(`
apiVersion: pinnace.dev/v1alpha1
kind: SignersConfiguration
authorities: [{name: other}, {name: corp, `+strings.ReplaceAll(fields, "@", s.dir+"/")+`}]
signers:
- {signerName: example.com/web, authority: corp, selfRenewal: true}
- {signerName: example.com/other, authority: other}
- {signerName: kubernetes.io/kube-apiserver-client, authority: pinnace}
`))
}

func (s *subordinate) write(name string, content []byte) {
	require.NoError(s.t, atomicfile.Write(s.path(name), content, 0o600))
}

// restart keeps the port, which machines remember. The function runs while no server does.
func (s *subordinate) restart(meanwhile func()) {
	args := []string{"--signers-config=" + s.path("signers.yaml"), "--key-program-dir=" + s.device.Dir}
	if s.process != nil {
		require.NoError(s.t, s.process.Stop(s.t, syscall.SIGTERM))
		host := s.process.Config.Host
		args = append(args, "--secure-port"+strings.Replace(host[strings.LastIndex(host, ":"):], ":", "=", 1))
	}
	meanwhile()
	s.process = ts.StartProcess(s.t, s.path("data"), args...)
	s.eventually("ca list", `corp +\w+ +Active`)
}

func (s *subordinate) eventually(line, pattern string) {
	s.t.Helper()
	require.Eventually(s.t, func() error {
		command := s.start(line)
		<-command.code
		if !regexp.MustCompile("(?s)" + pattern).MatchString(command.text()) {
			return fmt.Errorf("%s: no match of %q in:\n%s", line, pattern, command.text())
		}
		return nil
	})
}

// rotate gives the CA's next key a certificate that expires in 30 days.
func (s *subordinate) rotate(flags, extensions string) {
	s.t.Helper()
	s.write("ca.crt", s.root.Sign([]byte(s.ok("ca csr corp "+flags, "")), 30, offlineroot.CA+extensions))
	s.ok("ca import corp --publish-for=0s @ca.crt "+s.root.File, "signs now")
}

func (s *subordinate) enroll(name string) {
	s.t.Helper()
	_, command := s.createToken("@"+name, "--signer=example.com/web --dns="+name+".corp.test")
	s.machine().ok(command+" --crl", "Issued")
}

// chain verifies NAME.crt as a client that has only the offline root.
func (s *subordinate) chain(name string) []*x509.Certificate {
	s.t.Helper()
	file := s.path(name + ".crt")
	offlineroot.OpenSSL(s.t, nil, "verify", "-x509_strict", "-trusted", s.root.File, "-untrusted", file, file)
	chain, _, err := userfile.Certificates([]byte(s.read(name + ".crt")))
	require.NoError(s.t, err)
	if chain[0].NotAfter.After(chain[1].NotAfter) {
		s.t.Errorf("%s outlives its issuer", name)
	}
	return chain
}

// revoke checks that the key that issued a certificate lists it.
func (s *subordinate) revoke(name string) {
	s.t.Helper()
	chain := s.chain(name)
	s.ok("certificate revoke @"+name+".crt", "Revoked")
	for block, rest := pem.Decode([]byte(s.ok("ca crl corp", ""))); block != nil; block, rest = pem.Decode(rest) {
		crl, err := x509.ParseRevocationList(block.Bytes)
		require.NoError(s.t, err)
		for _, entry := range crl.RevokedCertificateEntries {
			if entry.SerialNumber.Cmp(chain[0].SerialNumber) == 0 && crl.CheckSignatureFrom(chain[1]) == nil {
				return
			}
		}
	}
	s.t.Fatalf("no CRL of its issuer lists %s", name)
}

// moves checks that a machine renews early, and gets a certificate from another key.
func (s *subordinate) moves(name string) {
	s.t.Helper()
	before := s.chain(name)[1]
	s.machine().ok("certificate renew @"+name, "its CA has a new key.*Renewed")
	if s.chain(name)[1].Equal(before) {
		s.t.Errorf("%s has the same issuer as before", name)
	}
}

func TestImportRefusals(t *testing.T) {
	s := newSubordinate(t)
	s.restart(func() { s.configure("") })
	s.write("foreign.pem", s.root.Intermediate("Foreign", 30))
	s.fails("ca import corp @foreign.pem", `wrong key.*run "pinnace ca csr corp" first`)
	s.fails("ca csr pinnace", "own CA stays local")
	s.fails("ca csr example.com/web", "is a signer; its CA is corp")
	s.fails("ca csr corp --subject=nonsense", "invalid subject")

	csr := []byte(s.ok("ca csr corp --subject=CN=Issuing,O=Example", "Have your root sign"))
	s.restart(func() {})
	s.fails("ca csr corp --key-type=ed25519", "still waits for its certificate.*--new-key")
	describe := func(csr []byte) string {
		return string(offlineroot.OpenSSL(t, csr, "req", "-verify", "-noout", "-subject", "-pubkey"))
	}
	if again := []byte(s.ok("ca csr corp", "")); describe(again) != describe(csr) {
		t.Errorf("a repeated CSR has %s, want %s", describe(again), describe(csr))
	}
	good, root := s.root.Sign(csr, 30, offlineroot.CA), s.root.PEM()
	for want, files := range map[string][2][]byte{
		"wrong key.*but the CSR of CA corp":             {[]byte(s.read("foreign.pem")), root},
		"is a leaf":                                     {s.root.Sign(csr, 30, "basicConstraints=CA:FALSE"), root},
		"needs the key usages keyCertSign and cRLSign":  {s.root.Sign(csr, 30, "basicConstraints=CA:TRUE\nkeyUsage=keyCertSign"), root},
		"expired at":                                    {s.root.Sign(csr, -1, offlineroot.CA), root},
		"before it would start to sign":                 {s.root.Sign(csr, 1, offlineroot.CA), root},
		"broken chain.*Offline Root.* is missing":       {good, good},
		"broken chain.*not signed by the key":           {good, offlineroot.New(t, "Offline Root").PEM()},
		"cannot use this.*critical extensions":          {s.root.Sign(csr, 30, offlineroot.CA+"1.2.3.4=critical,DER:0500"), root},
		"signer example.com/web.* none of the purposes": {s.root.Sign(csr, 30, offlineroot.CA+"extendedKeyUsage=codeSigning"), root},
		"b.pem: no PEM certificate found":               {good, csr},
	} {
		s.write("a.pem", files[0])
		s.write("b.pem", files[1])
		s.fails("ca import corp @a.pem @b.pem", want)
	}
	s.ok("ca list", `^CA corp waits for the certificate.*corp +\w+ +Active[^\n]*\nother`)

	// Whoever imports a root can issue certificates, so the right to rotate is not enough.
	s.write("a.pem", good)
	ts.MustSend(t, ts.Request{Config: s.restConfig(), Method: http.MethodPost, Path: "/apis/rbac.authorization.k8s.io/v1/clusterroles",
		Body: `{"metadata": {"name": "r"}, "rules": [{"apiGroups": ["*"], "resources": ["certificateauthorities"], "verbs": ["*"]}]}`})
	ts.MustSend(t, ts.Request{Config: s.restConfig(), Method: http.MethodPost, Path: "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings",
		Body: `{"metadata": {"name": "r"}, "roleRef": {"kind": "ClusterRole", "name": "r"}, "subjects": [{"kind": "User", "name": "lou"}]}`})
	lou := s.newUser("lou", "")
	lou.fails("ca import corp @a.pem "+s.root.File, `cannot create resource "certificateauthorities/import"`)
	lou.fails("ca csr corp --new-key", `cannot create resource "certificateauthorities/csr"`)

	s.ok("ca import corp "+s.root.File+" @foreign.pem @a.pem", `ignored "CN=Foreign".*Imported "CN=Issuing,O=Example".*signs from.*--publish-for=0s`)
	s.fails("ca rotate corp", "about to switch to an imported key")
	s.ok("ca import corp @a.pem --publish-for=0s", "signs now")
	s.fails("ca rotate corp", `run "pinnace ca csr corp"`)
}

func TestIntermediateRotates(t *testing.T) {
	require.FullRun(t)
	s := newSubordinate(t)
	s.restart(func() { s.configure("") })
	s.rotate("--subject=CN=Issuing --key-type=rsa-2048", "nameConstraints=critical,permitted;DNS:corp.test")
	s.ok("ca retire corp", "no longer trusts")
	for _, name := range []string{"moved", "revoked", "idle"} {
		s.enroll(name)
	}
	s.fails("certificate request @outside --approve --signer=example.com/web --dns=outside.test", "would not verify under CA")
	s.machine().start("backup @before.tar.gz --data-dir=@data").exits(0, "")

	// The root's owner insists on the same subject.
	s.rotate("--subject=CN=Issuing", "")
	s.restart(func() {
		s.machine().ok("restore @before.tar.gz --data-dir=@data --overwrite", `CA "corp" keeps the newer key`)
	})
	s.ok("certificate resume-renewals", "")
	if bundle := s.ok("ca bundle example.com/web", ""); bundle != string(s.root.PEM()) {
		t.Errorf("the bundle is not just the root:\n%s", bundle)
	}
	s.moves("moved")
	if crls := strings.Count(s.read("moved-ca.crl"), "BEGIN X509 CRL"); crls != 2 {
		t.Errorf("the machine has %d CRLs, want one for each key", crls)
	}
	s.revoke("revoked")
	s.fails("ca retire corp", `cuts off 1 machine:\n  DNS:idle`)

	s.fails("ca replace corp", `have its issuer revoke it.*Replaced CA corp.*has a root of its own now`)
	s.machine().fails("certificate renew @moved --force", "")
	s.ok("ca rotate corp --publish-for=0s", "signs now")
}

func TestProvidedIntermediateIsReplaced(t *testing.T) {
	require.FullRun(t)
	s := newSubordinate(t)
	replaceFiles := func() { s.write("ca.pem", s.root.Intermediate("Issuing", 30)) }
	replaceFiles()
	s.restart(func() { s.configure("certificateFile: @ca.pem, keyFile: @ca.pem") })
	first := s.read("ca.pem")
	for _, name := range []string{"moved", "revoked", "idle"} {
		s.enroll(name)
	}
	s.fails("ca csr corp", "comes from files")

	// Like cert-manager's tls.crt, the second file lacks the root.
	s.write("ca.pem", bytes.TrimSuffix(s.root.Intermediate("Issuing", 30), s.root.PEM()))
	s.eventually("ca list", `^NAME.*corp +\w+ +Retiring`)
	s.moves("moved")
	s.restart(replaceFiles)
	s.eventually("ca list", `^NAME.*Retiring.*Retiring`)
	s.moves("moved")
	s.revoke("revoked")

	// A replica can start with outdated files.
	active := s.chain("moved")[1]
	s.restart(func() { s.write("ca.pem", []byte(first)) })
	s.eventually("ca list", "its files on the leader have the earlier key")
	s.ok("ca retire corp --force", `1 machine:\n  DNS:idle.*still valid under its root.*no longer trusts`)
	s.machine().fails("certificate renew @idle --force", "")
	s.ok("certificate list --state=retired --name=idle", "idle.corp.test")
	s.machine().ok("certificate renew @moved --force", "Renewed")

	// Outdated files do not bring a retired key back.
	s.restart(func() {})
	s.machine().fails("certificate renew @idle --force", "")
	s.machine().ok("certificate renew @moved --force", "Renewed")
	if !s.chain("moved")[1].Equal(active) {
		t.Error("the issuer has changed")
	}

	// Without files, the CA keeps its keys, and rotates by import.
	s.configure("")
	s.eventually("ca csr corp", "BEGIN CERTIFICATE REQUEST")
	s.rotate("", "")
	s.moves("moved")
}

func TestKeyInADevice(t *testing.T) {
	require.FullRun(t)
	s := newSubordinate(t)
	s.restart(func() { s.configure("externalKey: {program: device, name: first}") })
	s.ok("doctor", "warning.*outside the device")
	s.rotate("", "")
	s.ok("ca retire corp", "no longer trusts")
	s.enroll("moved")
	s.enroll("revoked")
	s.configure("externalKey: {program: device, name: second}")
	s.eventually("ca csr corp", "^-*Have your root")
	s.rotate("", "")
	s.moves("moved")
	s.revoke("revoked")
	s.write("ca.crt", s.root.Sign([]byte(s.ok("ca csr corp", "this CSR renews key")), 60, offlineroot.CA))
	s.ok("ca import corp @ca.crt", "signs now\n$")
	s.machine().ok("certificate renew @moved --force", "Renewed")
	if !strings.HasSuffix(s.read("moved.crt"), s.read("ca.crt")) {
		t.Error("the chain lacks the renewed certificate of the CA")
	}
	s.machine().ok("backup @backup.tar.gz --data-dir=@data", "CA corp that is in a device is NOT INCLUDED")
	if stored := s.read("data/pki/authorities/corp/ca.key") + s.read("data/pki/authorities/corp/rotation.json"); strings.Contains(stored, "BEGIN PRIVATE") {
		t.Errorf("the data directory has a private key:\n%s", stored)
	}

	_, enroll := s.createToken("@late", "--signer=example.com/web --dns=late.corp.test")
	plugIn := s.device.Unplug()
	// On a slow machine, the command can time out before the server's first response.
	require.Eventually(t, func() error {
		refused := s.machine().start(enroll + " --timeout=2s")
		refused.exits(exitFailure, "")
		if !strings.Contains(refused.text(), "external key is unavailable") {
			return fmt.Errorf("the output does not name the cause: %s", refused.text())
		}
		return nil
	})
	s.ok("ca crl corp", "X509 CRL") // the last ones are still complete
	s.restart(func() {})
	s.eventually("doctor", `1 problem.*cannot sign \(key program device: exit status 3\)`)
	require.Until(t, "the metric to show the key as unavailable", func() bool {
		metrics := ts.MustSend(t, ts.Request{Config: s.restConfig(), Path: "/metrics"})
		return regexp.MustCompile(`pinnace_external_key_available{authority="corp",key="\w+"} 0`).Match(metrics.Raw)
	})
	s.fails("ca crl corp", "no current CRL")
	waiting := s.start("certificate request @csr --approve --via-csr --signer=example.com/web --dns=csr.corp.test")
	s.ok("certificate request @other --approve --via-csr --signer=example.com/other --dns=other.test", "Issued")
	s.ok("ca crl other", "X509 CRL")
	require.Until(t, "the command to name the cause", func() bool { return strings.Contains(waiting.stderr.String(), "cannot sign") })
	plugIn()
	waiting.exits(0, "Issued")
	s.machine().ok(enroll, "Issued")
	s.eventually("doctor", "no CA reports a problem")

	// A leaked data directory has no key of the device.
	s.ok("ca replace --all", "CA corp keeps key")
	s.ok("ca list", `corp +\w+ +Retiring`)
	s.ok("certificate request @after --approve --signer=example.com/web --dns=after.corp.test", "Issued")
	s.chain("after")
}

func TestProvidedCertificateWithKeyInADevice(t *testing.T) {
	s := newSubordinate(t)
	csr := offlineroot.OpenSSL(t, nil, "req", "-new", "-subj", "/CN=Issuing", "-key", s.device.Dir+"/first.key")
	s.write("ca.pem", append(s.root.PEM(), s.root.Sign(csr, 30, offlineroot.CA)...))
	s.restart(func() { s.configure("certificateFile: @ca.pem, externalKey: {program: device, name: second}") })
	s.eventually("ca list", "printed no valid ECDSA-SHA256 signature")
	s.configure("certificateFile: @ca.pem, externalKey: {program: device, name: first}")
	s.eventually("ca list", "^NAME")
	s.enroll("web")
	s.revoke("web")
}

func TestSelfSignedKeyInADevice(t *testing.T) {
	s := newSubordinate(t)
	s.device.Generate("first", "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-384")
	s.restart(func() { s.configure("externalKey: {program: device, name: first}") })
	s.ok("ca csr corp", "")
	s.write("ca.crt", offlineroot.OpenSSL(t, nil, "req", "-x509", "-subj", "/CN=Root", "-key", s.device.Dir+"/first.key"))
	s.ok("ca import corp @ca.crt", "signs from")

	// A key that has signed nothing does not hold up the CRL of the one that signs.
	plugIn := s.device.Unplug()
	s.ok("ca crl corp", "X509 CRL")
	plugIn()
	s.ok("ca import corp @ca.crt --publish-for=0s", "signs now")
	s.restart(func() {})
	s.enroll("web")
	s.verify("web")
}
