// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// runOnMachine runs a shell command that has no kubeconfig.
func runOnMachine(t *testing.T, script string) string {
	t.Helper()
	home := t.TempDir()
	require.NoError(t, os.Symlink(ts.Binary(t), home+"/pinnace"))
	command := exec.CommandContext(t.Context(), "sh", "-ec", script)
	command.Env = []string{"HOME=" + home, "PATH=" + home + ":" + os.Getenv("PATH")}
	output, err := command.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v: %s", script, err, output)
	}
	return string(output)
}

// enrollMachine enrolls with the command line, and writes the files with the given prefix.
func (s *restorableServer) enrollMachine(t *testing.T, path string) {
	t.Helper()
	output := s.succeeds(t, "token create --dns=machine.test --duration=90d --signer="+deviceSigner+" --path="+path)
	for line := range strings.Lines(output) {
		if strings.HasPrefix(line, "echo ") {
			runOnMachine(t, line)
		}
	}
}

// shifted returns the certificate that a server with a wrong clock would have issued instead, and moves the record to it.
// caDir is relative to the data directory.
func (s *site) shifted(certPEM []byte, caDir string, by time.Duration) credential {
	t, old := s.t, newCredential(s.t, certPEM, nil)
	pair, err := tls.X509KeyPair(readFile(t, s.dir, caDir, "ca.crt"), readFile(t, s.dir, caDir, "ca.key"))
	require.NoError(t, err)
	template := *old.Certificate
	template.NotBefore = old.NotBefore.Add(by)
	template.NotAfter = old.NotAfter.Add(by)
	der, err := x509.CreateCertificate(rand.Reader, &template, pair.Leaf, old.PublicKey, pair.PrivateKey)
	require.NoError(t, err)

	records := s.pki.IssuedCertificates()
	record, err := records.Get(t.Context(), old.serial(), metav1.GetOptions{})
	require.NoError(t, err)
	require.NoError(t, records.Delete(t.Context(), record.Name, metav1.DeleteOptions{}))
	record.ObjectMeta = metav1.ObjectMeta{Name: record.Name}
	record.Spec.Certificate = der
	record.Spec.NotBefore = metav1.NewTime(template.NotBefore)
	record.Spec.NotAfter = metav1.NewTime(template.NotAfter)
	require.NoError(t, errorOf(records.Create(t.Context(), record, metav1.CreateOptions{})))
	return newCredential(t, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), nil)
}

const (
	day        = 24 * time.Hour
	devicesDir = "pki/authorities/devices"
)

func TestCertificateFromTheFutureIsDue(t *testing.T) {
	t.Parallel()
	const ahead = 70 * day
	s, path := newSite(t), t.TempDir()+"/web"

	s.enrollMachine(t, path)
	ts.WriteFile(t, path+".crt", string(s.shifted(readFile(t, path+".crt"), devicesDir, ahead).certPEM))
	wantMessages(t, runOnMachine(t, "pinnace certificate renew "+path), "is not valid before", "Renewed")
	if renewed := newCredential(t, readFile(t, path+".crt"), nil); renewed.NotBefore.After(time.Now()) {
		t.Errorf("the certificate is not valid before %s", renewed.NotBefore)
	}

	login := path + ".kubeconfig"
	runOnMachine(t, "pinnace token create --login=bob --path="+login+" --kubeconfig="+s.kubeconfig()+" | sh")
	config, err := clientcmd.LoadFromFile(login)
	require.NoError(t, err)
	for _, user := range config.AuthInfos {
		user.ClientCertificateData = s.shifted(user.ClientCertificateData, "pki", ahead).certPEM
	}
	require.NoError(t, clientcmd.WriteToFile(*config, login))
	wantMessages(t, runOnMachine(t, "pinnace kubeconfig renew "+login), "is not valid before", "Renewed")

	ordered := mustOrder(t, s.account)
	ordered.credential = s.shifted(ordered.certPEM, devicesDir, ahead)
	if !isDueNow(t, s.account, ordered) {
		t.Error("an ACME client is told to keep a certificate that is not valid yet")
	}
}
