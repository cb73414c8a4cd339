// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"bytes"
	"context"
	"crypto/ecdsa"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"testing"
	"time"

	"k8s.io/client-go/util/cert"
	"k8s.io/client-go/util/keyutil"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/testing/acmeclient"
	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/offlineroot"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

// Both CAs are intermediates under one root. As with enrollmentSigners, nothing expires while the fixture is in use.
const intermediateSigners = `apiVersion: pinnace.dev/v1alpha1
kind: SignersConfiguration
authorities:
- name: web
- {name: hsm, externalKey: {program: device, name: hsm}}
signers:
- {signerName: example.com/web, authority: web, maxDuration: 438000h}
- {signerName: example.com/hsm, authority: hsm, maxDuration: 438000h}
`

const (
	acmeURL     = "https://acme.test"
	orderedName = "web.example.test"
)

func acmeFixture(release string) string { return filepath.Join("testdata", release, "acme.zip") }

// acmeServer runs on the directory of an ACME fixture. Each account has the files NAME.json, NAME.key and NAME.account there.
type acmeServer struct {
	*recorder
	env  *envtest.Environment
	http *http.Client
}

func startACME(t *testing.T, r *recorder, args ...string) acmeServer {
	t.Helper()
	port, err := kube.HoldPort()
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, port.Close()) })
	address := fmt.Sprint("127.0.0.1:", port.Number)
	env := startStandalone(t, r.dir, r.program, append(args,
		"--acme-url="+acmeURL, "--acme-address="+address, "--acme-serving-signer=example.com/web")...)
	r.kubeconfig = env.KubeconfigPath
	roots, err := cert.NewPoolFromBytes(readFile(t, r.dir, "root.crt"))
	require.NoError(t, err)
	return acmeServer{r, env, &http.Client{Timeout: ts.Timeout, Transport: &http.Transport{
		DisableKeepAlives: true,
		TLSClientConfig:   &tls.Config{RootCAs: roots},
		DialContext: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, network, address)
		},
	}}}
}

func (r *recorder) deviceFlag() string { return "--key-program-dir=" + filepath.Join(r.dir, "device") }

// register creates an account with the credential NAME.json.
func (s acmeServer) register(t *testing.T, name string) error {
	t.Helper()
	var credential struct{ KeyID, Secret string }
	require.NoError(t, json.Unmarshal(readFile(t, s.dir, name+".json"), &credential))
	secret, err := base64.RawURLEncoding.DecodeString(credential.Secret)
	require.NoError(t, err)
	client := acmeclient.New(s.http, acmeURL)
	if err := client.Register(t.Context(), credential.KeyID, secret); err != nil {
		return err
	}
	key, err := keyutil.MarshalPrivateKeyToPEM(client.Key)
	require.NoError(t, err)
	s.writeFile(t, name+".key", key)
	s.writeFile(t, name+".account", []byte(client.Account))
	return nil
}

func (s acmeServer) account(t *testing.T, name string) *acmeclient.Client {
	t.Helper()
	key, err := keyutil.ParsePrivateKeyPEM(readFile(t, s.dir, name+".key"))
	require.NoError(t, err)
	return &acmeclient.Client{HTTP: s.http, URL: acmeURL, Key: key.(*ecdsa.PrivateKey), Account: string(readFile(t, s.dir, name+".account"))}
}

func (s acmeServer) obtain(t *testing.T, account string) ([]byte, error) {
	t.Helper()
	key, err := certs.GenerateKey()
	require.NoError(t, err)
	csr, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{DNSNames: []string{orderedName}}, key)
	require.NoError(t, err)
	return s.account(t, account).Obtain(t.Context(), csr, orderedName)
}

// wantCertificate checks that an account gets a certificate from the intermediate that was imported for a CA.
func (s acmeServer) wantCertificate(t *testing.T, account, ca string) *x509.Certificate {
	t.Helper()
	chain, err := s.obtain(t, account)
	require.NoError(t, err)
	intermediate := readFile(t, s.dir, ca+"-ca.crt")
	verifyCertificate(t, chain, intermediate, orderedName, time.Now())
	if !bytes.Contains(chain, intermediate) {
		t.Errorf("the chain lacks the intermediate of CA %s:\n%s", ca, chain)
	}
	return parseCertificate(t, chain)
}

// recordACME archives a data directory with imported intermediates and ACME accounts. The directory "held" is the same
// after a restore.
func recordACME(t *testing.T) {
	t.Helper()
	const days = 100 * 365
	r := newRecorder(t, *recordWith)
	root := offlineroot.NewValidFor(t, "Fixture Root", days)
	r.writeFile(t, "root.crt", root.PEM())
	r.writeFile(t, "signers.yaml", []byte(intermediateSigners))
	r.writeLongLivedCA(t, serverPKI)
	require.NoError(t, os.Rename(offlineroot.NewDevice(t, "hsm").Dir, filepath.Join(r.dir, "device")))
	s := startACME(t, r, r.deviceFlag())
	for _, ca := range []string{"web", "hsm"} {
		r.writeFile(t, ca+"-ca.crt", root.Sign(r.run(t, "ca", "csr", ca, "--subject=CN="+ca), days-1, offlineroot.CA))
		r.run(t, "ca", "import", ca, ca+"-ca.crt", "root.crt", "--publish-for=0s")
		r.run(t, "ca", "retire", ca, "--force")
	}
	// After a restart, the listener has a certificate from the intermediate.
	require.NoError(t, s.env.Stop(t.Context()))
	s = startACME(t, r, r.deviceFlag())

	for name, ca := range map[string]string{"web": "web", "hsm": "hsm", "withdrawn": "web", "unused": "web"} {
		r.writeFile(t, name+".json", r.run(t, "acme", "create", orderedName, "--signer=example.com/"+ca, "--output=json"))
		if name != "unused" {
			require.NoError(t, s.register(t, name))
			r.writeFile(t, name+".der", s.wantCertificate(t, name, ca).Raw)
		}
	}
	r.run(t, "acme", "withdraw", path.Base(s.account(t, "withdrawn").Account), "--revoke")
	r.run(t, "backup", "backup.tar.gz", "--data-dir=data")
	require.NoError(t, s.env.Stop(t.Context()))
	r.run(t, "restore", "backup.tar.gz", "--data-dir=held")
	pack(t, acmeFixture(*recordRelease), r.dir)
}

func TestReleasedACME(t *testing.T) {
	program := ts.Binary(t)
	eachRelease(t, releasesWithACME, func(t *testing.T, release string) {
		r := &recorder{dir: unpack(t, acmeFixture(release)), program: program}
		r.extendExpiration(t, "acmecredentials")
		s := startACME(t, r, r.deviceFlag())
		t.Run("an account orders from an imported intermediate", func(t *testing.T) { s.wantCertificate(t, "web", "web") })
		t.Run("a key in a device signs", func(t *testing.T) { s.wantCertificate(t, "hsm", "hsm") })
		t.Run("an unused credential registers", func(t *testing.T) {
			require.NoError(t, s.register(t, "unused"))
			s.wantCertificate(t, "unused", "web")
		})
		t.Run("a used credential stays used", func(t *testing.T) { wantError(t, s.register(t, "web"), "used") })
		t.Run("a withdrawn account stays withdrawn", func(t *testing.T) {
			_, err := s.obtain(t, "withdrawn")
			wantError(t, err, "deactivated")
		})
		t.Run("the intermediate's CRL has old and new revocations", func(t *testing.T) {
			request := acmeclient.Object{"certificate": base64.RawURLEncoding.EncodeToString(readFile(t, r.dir, "web.der"))}
			_, err := s.account(t, "web").Post(t.Context(), acmeURL+"/revoke-cert", request)
			require.NoError(t, err)
			block, _ := pem.Decode(r.run(t, "ca", "crl", "web"))
			crl, err := x509.ParseRevocationList(block.Bytes)
			require.NoError(t, err)
			require.NoError(t, crl.CheckSignatureFrom(parseCertificate(t, readFile(t, r.dir, "web-ca.crt"))))
			if got := len(crl.RevokedCertificateEntries); got != 2 {
				t.Errorf("the CRL has %d entries, want 2", got)
			}
		})
	})
}

func TestReleasedHold(t *testing.T) {
	program := ts.Binary(t)
	eachRelease(t, releasesWithACME, func(t *testing.T, release string) {
		for _, restoredBy := range []string{"released", "current"} {
			t.Run("restored by the "+restoredBy+" version", func(t *testing.T) {
				r := &recorder{dir: unpack(t, acmeFixture(release)), program: program}
				data := filepath.Join(r.dir, "data")
				require.NoError(t, os.RemoveAll(data))
				if restoredBy == "released" {
					require.NoError(t, os.Rename(filepath.Join(r.dir, "held"), data))
				} else {
					r.run(t, "restore", "backup.tar.gz", "--data-dir=data")
				}
				s := startACME(t, r, r.deviceFlag())
				_, err := s.obtain(t, "web")
				wantError(t, err, "hold")
				r.run(t, "certificate", "resume-renewals")
				s.wantCertificate(t, "web", "web")
			})
		}
	})
}
