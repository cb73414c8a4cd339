// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"bytes"
	"crypto/x509"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
	"github.com/pinnace-io/pinnace/pkg/generated/clientset"
)

// A record holds its certificate's exact bytes, so the tests cannot sign the certificates again with other dates. Instead, they
// last 50 years, and their CAs 100.
const enrollmentSigners = `apiVersion: pinnace.dev/v1alpha1
kind: SignersConfiguration
authorities: [{name: web}]
signers:
- {signerName: kubernetes.io/kube-apiserver-client, authority: pinnace, maxDuration: 438000h}
- {signerName: example.com/web, authority: web, maxDuration: 438000h}
`

const (
	webSignerFlag   = "--signer=example.com/web"
	loginSignerFlag = "--signer=kubernetes.io/kube-apiserver-client"
)

// recordEnrollment archives a data directory with tokens and self-renewing certificates, and the files of their machines.
func recordEnrollment(t *testing.T) {
	t.Helper()
	r := newRecorder(t, *recordWith)
	r.writeFile(t, "signers.yaml", []byte(enrollmentSigners))
	r.writeLongLivedCA(t, serverPKI)
	r.writeLongLivedCA(t, webPKI)
	env := startStandalone(t, r.dir, *recordWith)
	r.kubeconfig = env.KubeconfigPath
	r.writeFile(t, "server-url", []byte(env.Config.Host))
	createToken := func(name string, flags ...string) {
		r.writeFile(t, name+".sh", r.run(t, append([]string{"token", "create"}, flags...)...))
	}
	enroll := func(name string, flags ...string) {
		createToken(name, flags...)
		require.NoError(t, r.enroll(t, name))
	}
	login := func(name string) []string {
		return []string{loginSignerFlag, "--usage=client-auth", "--common-name=" + name, "--path=" + name}
	}

	createToken("unused", webSignerFlag, "--dns=unused.example.com", "--path=unused")
	enroll("ada", "--login=ada")
	enroll("web", webSignerFlag, "--dns=web.example.com", "--path=web")
	r.run(t, "certificate", "renew", "web", "--force", "--pem", "--crl", "--peer-signer=kubernetes.io/kube-apiserver-client")

	// Each certificate of this series has another key: first, second and series. The unrelated certificate twin has that of first.
	enroll("series", login("series")...)
	for _, earlier := range []string{"first", "second"} {
		r.copyPair(t, "series", earlier)
		r.run(t, "certificate", "renew", "series", "--force", "--new-key")
	}
	r.writeFile(t, "twin.key", readFile(t, r.dir, "first.key"))
	r.run(t, "certificate", "request", "twin", loginSignerFlag, "--usage=client-auth", "--common-name=twin", "--approve")

	enroll("ended", login("ended")...)
	r.copyPair(t, "ended", "revoked")
	r.run(t, "certificate", "renew", "ended", "--force", "--new-key")
	r.run(t, "certificate", "revoke", "revoked.crt")

	require.NoError(t, env.Stop(t.Context()))
	pack(t, enrollmentFixture(*recordRelease), r.dir)
}

func (r *recorder) writeLongLivedCA(t *testing.T, dir string) {
	t.Helper()
	now := time.Now()
	ca, err := servercerts.NewCA(servercerts.CertificateConfig{Name: dir, NotBefore: now.Add(-time.Hour), NotAfter: now.AddDate(100, 0, 0)})
	require.NoError(t, err)
	require.NoError(t, os.MkdirAll(filepath.Join(r.dir, dir), 0o700))
	r.writeFile(t, filepath.Join(dir, "ca.crt"), ca.CertPEM)
	r.writeFile(t, filepath.Join(dir, "ca.key"), ca.KeyPEM)
}

func (r *recorder) copyPair(t *testing.T, from, to string) {
	t.Helper()
	for _, extension := range []string{".crt", ".key"} {
		r.writeFile(t, to+extension, readFile(t, r.dir, from+extension))
	}
}

// enroll runs NAME.sh, which holds the command that "token create" printed.
func (r *recorder) enroll(t *testing.T, name string) error {
	t.Helper()
	_, err := r.try(t, "sh", "-c", `pinnace() { "$0" "$@"; }; . "./$1.sh"`, r.program, name)
	return err
}

// upgraded is a release's enrollment fixture with the current server and commands. The commands get no kubeconfig.
type upgraded struct {
	*recorder
	env *envtest.Environment
}

func upgrade(t *testing.T, release, program string) upgraded {
	t.Helper()
	r := &recorder{dir: unpack(t, enrollmentFixture(release)), program: program}
	r.extendExpiration(t, "enrollmenttokens")
	env := startStandalone(t, r.dir, "")
	r.setServerURL(t, env.Config.Host)
	return upgraded{r, env}
}

// setServerURL updates the files of the clients, because the server listens on another port after each startup.
func (r *recorder) setServerURL(t *testing.T, url string) {
	t.Helper()
	recorded := readFile(t, r.dir, "server-url")
	for _, pattern := range []string{"*.sh", ".*.state", "*.kubeconfig"} {
		paths, err := filepath.Glob(filepath.Join(r.dir, pattern))
		require.NoError(t, err)
		for _, path := range paths {
			r.writeFile(t, filepath.Base(path), bytes.ReplaceAll(readFile(t, path), recorded, []byte(url)))
		}
	}
	r.writeFile(t, "server-url", []byte(url))
}

// openDatabase starts the embedded etcd of a server that is not running.
func (r *recorder) openDatabase(t *testing.T) (_ clientv3.KV, stop func()) {
	t.Helper()
	database, err := etcd.Start(t.Context(), etcd.EmbeddedConfig{DataDir: filepath.Join(r.dir, "data", "etcd")})
	require.NoError(t, err)
	return database.KV(), func() { require.NoError(t, database.Close(t.Context())) }
}

// extendExpiration makes the stored objects of a resource expire in a day, and changes nothing else in them. The API allows
// no long-lived ones.
func (r *recorder) extendExpiration(t *testing.T, resource string) {
	t.Helper()
	database, stop := r.openDatabase(t)
	defer stop()
	stored, err := database.Get(t.Context(), "/registry/pki.pinnace.dev/"+resource+"/", clientv3.WithPrefix())
	require.NoError(t, err)
	if len(stored.Kvs) == 0 {
		t.Fatalf("the fixture has no %s", resource)
	}
	field := regexp.MustCompile(`("expirationTime":")[^"]+`)
	for _, kv := range stored.Kvs {
		extended := field.ReplaceAllString(string(kv.Value), "${1}"+time.Now().AddDate(0, 0, 1).UTC().Format(time.RFC3339))
		if extended == string(kv.Value) {
			t.Fatalf("found no expiration time in %s", kv.Value)
		}
		_, err := database.Put(t.Context(), string(kv.Key), extended)
		require.NoError(t, err)
	}
}

func (u upgraded) certificate(t *testing.T, file string) *x509.Certificate {
	t.Helper()
	return parseCertificate(t, readFile(t, u.dir, file))
}

// wantRenewal checks that the server recorded a certificate as the renewal of old.
func (u upgraded) wantRenewal(t *testing.T, old, renewed *x509.Certificate) {
	t.Helper()
	config := rest.CopyConfig(u.env.Config)
	config.ContentType = ""
	records := clientset.NewForConfigOrDie(config).PKIV1alpha1().IssuedCertificates()
	before, err := records.Get(t.Context(), certs.Serial(old.SerialNumber), metav1.GetOptions{})
	require.NoError(t, err)
	after, err := records.Get(t.Context(), certs.Serial(renewed.SerialNumber), metav1.GetOptions{})
	require.NoError(t, err)
	if got := after.Spec.SelfRenewal; got == nil || got.Renews != before.Name || got.Origin != before.Spec.SelfRenewal.Origin {
		t.Errorf("selfRenewal = %+v, want a renewal of %s in the series of %+v", got, before.Name, before.Spec.SelfRenewal)
	}
	if got, want := renewed.NotAfter.Sub(renewed.NotBefore), old.NotAfter.Sub(old.NotBefore); got != want {
		t.Errorf("the renewal lasts %s, want %s", got, want)
	}
}

func (u upgraded) renew(t *testing.T, name string, flags ...string) {
	t.Helper()
	old := u.certificate(t, name+".crt")
	u.run(t, append([]string{"certificate", "renew", name, "--force"}, flags...)...)
	u.wantRenewal(t, old, u.certificate(t, name+".crt"))
}

func (u upgraded) login(t *testing.T, name string) error {
	t.Helper()
	config := rest.AnonymousClientConfig(u.env.Config)
	config.CertData, config.KeyData = readFile(t, u.dir, name+".crt"), readFile(t, u.dir, name+".key")
	return kubernetes.NewForConfigOrDie(config).RESTClient().Get().AbsPath("/api").Do(t.Context()).Error()
}

// wantEnded checks that a machine cannot renew, and that neither it nor the earlier certificates of its series can log in.
func (u upgraded) wantEnded(t *testing.T, machine string, earlier ...string) {
	t.Helper()
	for _, name := range append(earlier, machine) {
		if err := u.login(t, name); !apierrors.IsUnauthorized(err) {
			t.Errorf("a login with %s.crt got %v, want 401", name, err)
		}
	}
	_, err := u.try(t, u.program, "certificate", "renew", machine, "--force")
	wantError(t, err, "is revoked")
}

func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("got %v, want an error with %q", err, text)
	}
}

func TestReleasedEnrollment(t *testing.T) {
	program := ts.Binary(t)
	eachRelease(t, releasesWithEnrollment, func(t *testing.T, release string) {
		u := upgrade(t, release, program)
		t.Run("an unused token enrolls", func(t *testing.T) {
			require.NoError(t, u.enroll(t, "unused"))
			verifyCertificate(t, readFile(t, u.dir, "unused.crt"), readFile(t, u.dir, webPKI, "ca.crt"), "unused.example.com", time.Now())
			u.renew(t, "unused")
		})
		t.Run("a used token stays used", func(t *testing.T) {
			other := &recorder{dir: t.TempDir(), program: program}
			other.writeFile(t, "web.sh", readFile(t, u.dir, "web.sh"))
			wantError(t, other.enroll(t, "web"), "already used")
		})
		t.Run("a state file renews its certificate and extra files", func(t *testing.T) {
			extras := []string{"web-ca.crl", "web-peers.crt", "web-peers.crl"}
			for _, file := range extras {
				require.NoError(t, os.Remove(filepath.Join(u.dir, file)))
			}
			u.renew(t, "web")
			for _, file := range extras {
				if len(readFile(t, u.dir, file)) == 0 {
					t.Errorf("%s is empty", file)
				}
			}
			if !u.certificate(t, "web.pem").Equal(u.certificate(t, "web.crt")) {
				t.Error("web.pem does not have the renewed certificate")
			}
		})
		t.Run("a kubeconfig renews", func(t *testing.T) {
			certificate := func() *x509.Certificate {
				config, err := clientcmd.BuildConfigFromFlags("", filepath.Join(u.dir, "ada.kubeconfig"))
				require.NoError(t, err)
				return parseCertificate(t, config.CertData)
			}
			old := certificate()
			u.run(t, "kubeconfig", "renew", "ada.kubeconfig", "--force")
			u.wantRenewal(t, old, certificate())
		})
		t.Run("a revoked series stays revoked", func(t *testing.T) { u.wantEnded(t, "ended", "revoked") })

		for name, args := range map[string][]string{
			"revoking the first certificate ends its series": {"first.crt"},
			"revoking a key ends a series that had it":       {"twin.crt", "--reason=keyCompromise"},
		} {
			t.Run(name, func(t *testing.T) {
				u := upgrade(t, release, program)
				// The series now has records of both versions.
				u.copyPair(t, "series", "third")
				u.renew(t, "series", "--new-key")
				earlier := []string{"first", "second", "third"}
				for _, name := range append(earlier, "series") {
					require.NoError(t, u.login(t, name))
				}
				u.run(t, append([]string{"certificate", "revoke", "--kubeconfig=" + u.env.KubeconfigPath}, args...)...)
				u.wantEnded(t, "series", earlier...)
				u.renew(t, "web")
			})
		}
	})
}
