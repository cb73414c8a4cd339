// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"testing"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/cli/certfiles"
	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func TestMachineFiles(t *testing.T) {
	require.FullRun(t)
	// A machine must not find the developer's kubeconfig or data directory.
	for _, name := range []string{"HOME", "XDG_DATA_HOME", "PINNACE_DATA_DIR"} {
		t.Setenv(name, t.TempDir())
	}
	t.Setenv("KUBECONFIG", "")
	t.Setenv("KUBERNETES_SERVICE_HOST", "")
	admin := startServer(t, enrollmentSigners)
	t.Run("parallel", func(t *testing.T) {
		for name, test := range map[string]func(*testing.T, session){
			"manual run": testManualRunIsReloaded, "reload commands": testReloadCommands,
			"second enrollment": testSecondEnrollment, "repeated enrollment": testRepeatedEnrollment,
			"unavailable server": testUnavailableServer, "lost state": testLostState,
			"PEM additions": testPEMAdditions, "keytool": testKeytoolChanges, "warnings": testRequestWarnings,
		} {
			t.Run(name, func(t *testing.T) { test(t, admin.forSubtest(t)) })
		}
	})
	t.Run("proxy", func(t *testing.T) {
		testRenewalThroughProxy(t, session{t: t, kubeconfig: admin.kubeconfig, dir: t.TempDir()})
	})
}

// enroll creates a token for the files at path, and uses it.
func (s session) enroll(path, tokenFlags, enrollFlags string) (command string) {
	s.t.Helper()
	_, command = s.createToken(path, tokenFlags)
	s.machine().ok(command+" "+enrollFlags, "Issued")
	return command
}

func (s session) awaitCopy(original, duplicate string) {
	s.t.Helper()
	require.Eventually(s.t, func() error {
		content, _ := os.ReadFile(s.path(duplicate)) // the reload command may not have run yet
		return ts.DiffError(s.read(original), string(content))
	})
}

func testManualRunIsReloaded(_ *testing.T, s session) {
	machine := s.machine()
	s.enroll("@web", "--dns=manual.test", "--peer-signer=pinnace.dev/client")
	s.enroll("@ada", "--common-name=ada --usage=client-auth", "")
	s.enroll("@login", "--login=manuel", "")
	files := machine.start("certificate renew @web --watch --crl-interval=5m",
		"--reload-command=cp @web-peers.crl @loaded.crl")
	login := machine.start("kubeconfig renew @login --watch", "--reload-command=cp @login @loaded")
	files.await("is due")
	login.await("is due")

	s.ok("certificate revoke @ada.crt", "Revoked")
	machine.ok("certificate renew @web --reload-command=true", "Updated")
	machine.ok("kubeconfig renew @login --force", "Renewed")
	s.awaitCopy("web-peers.crl", "loaded.crl")
	s.awaitCopy("login", "loaded")
	for _, watch := range []*backgroundCommand{files, login} {
		watch.interrupt()
		watch.exits(0, "")
	}
}

func testReloadCommands(t *testing.T, s session) {
	s.enroll("@web", "--dns=reloads.test", "--pem")
	s.enroll("@login", "--login=rita", "")
	for _, renew := range []string{"certificate renew @web", "kubeconfig renew @login"} {
		commands := []string{"--reload-command=echo first; rm @ready", "--reload-command=echo second"}
		s.machine().start(renew, commands...).exits(0, `^\S+ is due`)
		s.machine().start(renew+" --force", commands...).exits(exitFailure, "^first\n.*second\n.*reload command failed")
		ts.WriteFile(t, s.path("ready"), "")
		s.machine().start(renew, commands...).exits(0, `^first\n\S+ is due`)
		s.machine().start(renew, commands...).exits(0, `^\S+ is due`)
	}
	const adapt = "--reload-command=echo adapted; echo >> @web.pem"
	s.machine().start("certificate renew @web --force", adapt).exits(0, "^adapted\nRenewed")
	s.machine().start("certificate renew @web", adapt).exits(0, `^\S+ is due`)
}

func testSecondEnrollment(t *testing.T, s session) {
	machine := s.machine()
	s.enroll("@db", "--dns=db.test,db2.test", "")
	files := s.read("db.crt") + s.read("db.key") + s.read("db-ca.crt")
	var enroll string
	for flags, lost := range map[string]string{
		"--common-name=db.test --usage=client-auth": "name db.test.*usage server auth",
		"--dns=db.test": "name db2.test",
		"--dns=db.test,db2.test --signer=example.com/limited": "issuer",
	} {
		_, enroll = s.createToken("@db", flags)
		for _, flag := range []string{"", " --new-key"} {
			machine.fails(enroll+flag, "db.crt is valid.*"+lost+".*the token was not used.*--force")
		}
	}
	require.NoError(t, ts.DiffError(files, s.read("db.crt")+s.read("db.key")+s.read("db-ca.crt")))
	s.enroll("@db", "--dns=db.test,db2.test,db3.test", "")
	machine.ok(enroll+" --force", "Issued")
}

func testRepeatedEnrollment(_ *testing.T, s session) {
	machine := s.machine()
	for path, flags := range map[string][3]string{
		"@web":   {"--dns=repeated.test", "certificate renew @web --force --new-key", "@web.crt"},
		"@login": {"--login=rupert", "kubeconfig renew @login --force", "@login"},
	} {
		token, enroll := s.createToken(path, flags[0])
		machine.ok(enroll, "^Issued")
		machine.ok(enroll, "^Already enrolled")
		machine.ok(flags[1], "^Renewed")
		machine.ok(enroll, "^Already enrolled")
		s.ok("token delete "+token.Name, "Deleted")
		machine.ok(enroll, "^Already enrolled")
		s.ok("certificate revoke "+flags[2], "Revoked")
		machine.fails(enroll, "get a new token")
	}
	enroll := s.enroll("@once", "--dns=once.test --self-renewal=false", "--new-key")
	machine.ok(enroll+" --new-key --pem", `^Already enrolled.*once.pem\n$`)
	s.ok("certificate revoke @once.crt", "Revoked")
	machine.fails(enroll, "already used")

	_, enroll = s.createToken("@login", "--login=other")
	machine.fails(enroll, "already exists")
}

func testUnavailableServer(_ *testing.T, s session) {
	const dropped = 1
	var fault atomic.Int32
	anonymous := rest.AnonymousClientConfig(s.restConfig())
	proxy := s.proxy(anonymous, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		switch code := fault.Load(); code {
		case 0:
			forward.ServeHTTP(w, r)
		case dropped:
			panic(http.ErrAbortHandler)
		default:
			w.WriteHeader(int(code))
		}
	})
	for _, code := range []int32{dropped, http.StatusServiceUnavailable} {
		name := fmt.Sprint("@web", code)
		_, enroll := s.createToken(name, "--dns=unavailable.test")
		enroll, _, _ = strings.Cut(enroll, " --server=")
		enroll += " --server=" + proxy.URL + " --fingerprint=sha256:" + enrollauth.Fingerprint(proxy.Certificate())
		fault.Store(code)
		s.machine().fails(enroll+" --timeout=100ms", "timed out after")
		for _, command := range []string{enroll, "certificate renew --force --timeout=1m " + name} {
			fault.Store(code)
			waiting := s.machine().start(command)
			waiting.await("Retrying in")
			fault.Store(0)
			waiting.exits(0, "Issued|Renewed")
		}
	}
}

func testLostState(t *testing.T, s session) {
	const extras = " --pem --crl --peer-signer=example.com/rotating --pkcs12-password-file=@password"
	ts.WriteFile(t, s.path("password"), "sesame\n")
	s.enroll("@web", "--dns=state.test --signer=example.com/rotating", extras)
	saved, machine := certfiles.Set(s.path("web")).Server(), s.machine()
	require.NoError(t, os.Remove(s.path(".web.state")))
	ts.WriteFile(t, s.path("root.crt"), saved.Roots)
	const stale = "web.pem is not kept current: set --pem.*web.p12 is not.*web-ca.crl is not.*web-peers.crl is not"
	machine.ok("certificate renew @web --certificate-authority=@root.crt --server="+saved.URL, stale)
	machine.ok("certificate renew @web --force", stale)
	machine.ok("certificate renew @web --pem=false --crl=false --peer-signer= --pkcs12-password-file=", `^\S+ is due`)
	machine.ok("certificate renew @web"+extras, `^Updated \S+web.pem\nUpdated \S+web.p12\n`)
	machine.ok("certificate renew @web --force", "^Renewed")
}

func testPEMAdditions(t *testing.T, s session) {
	s.enroll("@web", "--dns=additions.test", "--pem --peer-signer=example.com/rotating")
	parameters := string(pem.EncodeToMemory(&pem.Block{Type: "DH PARAMETERS", Bytes: []byte("parameters")}))
	for _, name := range []string{"web.pem", "web.crt", "web.key"} {
		ts.WriteFile(t, s.path(name), s.read(name)+parameters)
	}
	for _, flag := range []string{"", " --new-key"} {
		s.machine().ok("certificate renew @web --force"+flag, "^Renewed")
		for _, name := range []string{"web.pem", "web.crt", "web.key"} {
			if got := strings.Count(s.read(name), parameters); got != 1 {
				t.Errorf("after a renewal with %q, %s has the DH parameters %d times", flag, name, got)
			}
		}
	}
	for _, name := range []string{"web.pem", "web.crt", "web-peers.crt"} {
		ts.WriteFile(t, s.path(name), s.read(name)+s.read("web-ca.crt"))
		s.machine().ok("certificate renew @web --force", `Warning: removing CN=serving-ca from \S+/`+name)
	}
}

func testKeytoolChanges(t *testing.T, s session) {
	if _, err := exec.LookPath("keytool"); err != nil {
		t.Skip("keytool not found: install it")
	}
	keytool := func(want string, args ...string) {
		t.Helper()
		args = append(args, "-keystore", s.path("web.p12"), "-storepass", "sesame", "-noprompt")
		output, err := exec.CommandContext(t.Context(), "keytool", args...).CombinedOutput()
		if err != nil || !strings.Contains(string(output), want) {
			t.Fatalf("keytool %q: %v; want %q in:\n%s", args, err, want, output)
		}
	}
	machine := s.machine()
	ts.WriteFile(t, s.path("password"), "sesame\n")
	s.enroll("@web", "--dns=keytool.test", "--pkcs12-password-file=@password")
	keytool("", "-changealias", "-alias", "1", "-destalias", "tomcat")
	keytool("", "-importcert", "-alias", "root", "-file", s.path("web-ca.crt"))
	machine.ok("certificate renew @web", `^\S+ is due`)
	machine.ok("certificate renew @web --force --new-key",
		`^Warning: removing CN=serving-ca from \S+web.p12[^\n]*\nRenewed`)
	keytool("PrivateKeyEntry", "-list", "-alias", "tomcat")

	machine.ok("certificate renew @web --pkcs12-alias=Jetty", `from "tomcat" to "Jetty".*Updated \S+web.p12`)
	require.NoError(t, os.Remove(s.path("web.p12")))
	machine.ok("certificate renew @web", `^Updated \S+web.p12`)
	keytool("PrivateKeyEntry", "-list", "-alias", "jetty")
	machine.fails("certificate renew @web --pkcs12-alias=bücher", "printable ASCII")
	machine.fails("certificate renew @web --pkcs12-alias=a --pkcs12-password-file=", "requires --pkcs12-password-file")
}

func testRequestWarnings(t *testing.T, s session) {
	const request = "certificate request @web --dns=warnings.test --approve "
	for _, flag := range []string{"", "--via-csr"} {
		s.ok(request+"--signer=example.com/limited --duration=1h "+flag,
			"Warning: [^\n]*extended the lifetime to 24h\nIssued")
	}
	ts.WriteFile(t, s.path("password"), "sesame\r\n")
	s.ok(request+"--pkcs12-password-file=@password", "\nWarning: OpenSSL cannot open [^\n]*CRLF to LF\nIssued")
}

// testRenewalThroughProxy uses an address at which only the proxy finds the server.
func testRenewalThroughProxy(t *testing.T, s session) {
	unreachable := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(unreachable.Close)
	address, server := "https://"+unreachable.Listener.Addr().String(), strings.TrimPrefix(s.restConfig().Host, "https://")
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		backend, err := net.Dial("tcp", server)
		if err != nil {
			t.Error(err)
			return
		}
		defer backend.Close()
		client, _, err := http.NewResponseController(w).Hijack()
		if err != nil {
			t.Error(err)
			return
		}
		defer client.Close()
		_, _ = io.WriteString(client, "HTTP/1.1 200 OK\r\n\r\n")
		go func() { _, _ = io.Copy(client, backend) }()
		_, _ = io.Copy(backend, client)
	}))
	t.Cleanup(proxy.Close)

	machine := s.machine()
	s.enroll("@web", "--dns=proxy.test", "--crl")
	s.enroll("@login", "--login=pia", "")
	config, err := clientcmd.LoadFromFile(s.path("login"))
	require.NoError(t, err)
	for _, cluster := range config.Clusters {
		cluster.Server, cluster.ProxyURL = address, proxy.URL
	}
	require.NoError(t, clientcmd.WriteToFile(*config, s.path("login")))
	machine.ok("kubeconfig renew @login --force", "^Renewed")
	machine.ok("certificate renew @web --force --server="+address+" --proxy-url="+proxy.URL, "^Renewed")
	t.Setenv("KUBECONFIG", s.path("login"))
	machine.ok("certificate renew @web --force", "^Renewed")
}
