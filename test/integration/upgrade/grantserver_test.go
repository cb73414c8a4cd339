// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"crypto"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/cli/certfiles"
	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
	"github.com/pinnace-io/pinnace/internal/pki/grantstate"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	typed "github.com/pinnace-io/pinnace/pkg/generated/clientset/typed/pki/v1alpha1"
)

const (
	active            = "Active"
	bootstrapAuthFlag = "--enable-bootstrap-token-auth"
)

// grantServer creates and uses the grants of a fixture. A grant's name starts with its kind: token, bootstrap, machine or acme.
// The file NAME.id has the name by which the server knows it.
type grantServer struct{ acmeServer }

func startGrantServer(t *testing.T, r *recorder, args ...string) grantServer {
	t.Helper()
	s := grantServer{startACME(t, r, args...)}
	r.setServerURL(t, s.env.Config.Host)
	return s
}

// newGrantRecorder returns a recorder whose ACME clients trust a long-lived CA "web".
func newGrantRecorder(t *testing.T, signers string) *recorder {
	t.Helper()
	r := newRecorder(t, *recordWith)
	r.writeFile(t, "signers.yaml", []byte(signers))
	r.writeFile(t, "server-url", nil)
	r.writeLongLivedCA(t, webPKI)
	r.writeFile(t, "root.crt", readFile(t, r.dir, webPKI, "ca.crt"))
	return r
}

func (s grantServer) stop(t *testing.T) {
	t.Helper()
	require.NoError(t, s.env.Stop(t.Context()))
}

func (s grantServer) id(t *testing.T, name string) string {
	t.Helper()
	return string(readFile(t, s.dir, name+".id"))
}

func (s grantServer) createToken(t *testing.T, name string, flags ...string) {
	t.Helper()
	var token struct{ Name, Command string }
	args := []string{"token", "create", "--output=json", "--dns=" + name + ".example.test", "--path=" + name}
	require.NoError(t, json.Unmarshal(s.run(t, append(args, flags...)...), &token))
	s.writeFile(t, name+".sh", []byte(token.Command))
	s.writeFile(t, name+".id", []byte(token.Name))
}

func (s grantServer) createBootstrapToken(t *testing.T, name string, flags ...string) {
	t.Helper()
	var token struct{ ID, Token string }
	args := []string{"token", "create", "--output=json", "--bootstrap", "--ttl=438000h"}
	require.NoError(t, json.Unmarshal(s.run(t, append(args, flags...)...), &token))
	s.writeFile(t, name+".token", []byte(token.Token))
	s.writeFile(t, name+".id", []byte(token.ID))
}

func (s grantServer) createMachine(t *testing.T, name string, flags ...string) {
	t.Helper()
	s.createToken(t, name, flags...)
	require.NoError(t, s.enroll(t, name))
	s.identifyMachine(t, name)
}

func (s grantServer) identifyMachine(t *testing.T, name string) {
	t.Helper()
	s.writeFile(t, name+".id", []byte(certs.Serial(parseCertificate(t, readFile(t, s.dir, name+".crt")).SerialNumber)))
}

// createAccount creates an ACME credential, and registers an account with it.
func (s grantServer) createAccount(t *testing.T, name string, flags ...string) {
	t.Helper()
	settings := s.run(t, append([]string{"acme", "create", orderedName, "--output=json"}, flags...)...)
	var credential struct{ KeyID string }
	require.NoError(t, json.Unmarshal(settings, &credential))
	s.writeFile(t, name+".json", settings)
	s.writeFile(t, name+".id", []byte(credential.KeyID))
	require.NoError(t, s.register(t, name))
}

// bootstrapSecret returns a token that no command has created. An empty expiration means never.
func bootstrapSecret(id, expiration string) *corev1.Secret {
	return &corev1.Secret{
		Name: "bootstrap-token-" + id,
		Type: corev1.SecretTypeBootstrapToken,
		StringData: map[string]string{
			"token-id": id, "token-secret": "0123456789abcdef", "usage-bootstrap-authentication": "true", "expiration": expiration,
		},
	}
}

// use does what the holder of a grant would do with it.
func (s grantServer) use(t *testing.T, name string) error {
	t.Helper()
	var err error
	switch kind, _, _ := strings.Cut(name, "-"); kind {
	case "token":
		err = s.enroll(t, name)
	case "bootstrap":
		client := kubernetes.NewForConfigOrDie(ts.WithToken(s.env.Config, string(readFile(t, s.dir, name+".token"))))
		err = client.RESTClient().Get().AbsPath("/api").Do(t.Context()).Error()
	case "machine":
		// Without a kubeconfig, the certificate can only renew itself.
		machine := &recorder{dir: s.dir, program: s.program}
		_, err = machine.try(t, s.program, "certificate", "renew", name, "--force")
	case "acme":
		_, err = s.obtain(t, name)
	default:
		t.Fatalf("the name %s does not start with a kind of grant", name)
	}
	return err
}

// reportedStates returns each state with its reason, by ID. The server reports a machine only if it has just refused its renewal.
func (s grantServer) reportedStates(t *testing.T) map[string]string {
	t.Helper()
	body, err := kubernetes.NewForConfigOrDie(s.env.Config).RESTClient().Get().AbsPath(grantstate.ReportPath).DoRaw(t.Context())
	require.NoError(t, err)
	var report grantstate.Report
	require.NoError(t, json.Unmarshal(body, &report))
	states := map[string]string{}
	for _, grant := range report.Grants {
		states[grant.Name] = string(grant.State)
		if grant.Reason != "" {
			states[grant.Name] = fmt.Sprintf("%s (%s)", grant.State, grant.Reason)
		}
	}
	return states
}

// requestRenewal sends one request, unlike "certificate renew", which retries for seconds while a machine is suspended.
func (s grantServer) requestRenewal(t *testing.T, name string) error {
	t.Helper()
	pair, err := tls.X509KeyPair(readFile(t, s.dir, name+".crt"), readFile(t, s.dir, name+".key"))
	require.NoError(t, err)
	request, err := cert.MakeCSR(pair.PrivateKey, &pair.Leaf.Subject, pair.Leaf.DNSNames, nil)
	require.NoError(t, err)
	usage := certificatesv1.UsageServerAuth
	if certs.AllowsClientAuth(pair.Leaf) {
		usage = certificatesv1.UsageClientAuth
	}
	config := rest.AnonymousClientConfig(s.env.Config)
	config.Wrap(enrollauth.SelfRenewal(pair.Leaf, pair.PrivateKey.(crypto.Signer)))
	_, err = typed.NewForConfigOrDie(config).CertificateIssuances().Create(t.Context(), &pkiv1alpha1.CertificateIssuance{
		Spec: pkiv1alpha1.CertificateIssuanceSpec{
			SignerName: certfiles.Set(filepath.Join(s.dir, name)).State(pair.Leaf).SignerName,
			Request:    request,
			Usages:     []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, usage},
		},
	}, metav1.CreateOptions{})
	return err
}

// machineState returns the state that the response to a renewal shows.
func (s grantServer) machineState(t *testing.T, name string) string {
	t.Helper()
	err := s.requestRenewal(t, name)
	reported, isReported := s.reportedStates(t)[s.id(t, name)]
	switch {
	case err == nil:
		return active
	case isReported:
		return reported
	case apierrors.IsServiceUnavailable(err) && strings.Contains(err.Error(), "on hold"):
		return "Suspended (Restored)"
	case apierrors.IsUnauthorized(err) && strings.Contains(err.Error(), "is revoked"):
		return "Withdrawn (Revoked)"
	case apierrors.IsUnauthorized(err): // the server gives no reason for a certificate whose CA key it does not know
		return "Withdrawn"
	default:
		return err.Error()
	}
}

// states returns the state of every grant of the fixture, and checks that only the active ones work. That uses up the tokens.
func (s grantServer) states(t *testing.T) map[string]string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(s.dir, "*.id"))
	require.NoError(t, err)
	reported := s.reportedStates(t)
	states := map[string]string{}
	for _, file := range files {
		name := strings.TrimSuffix(filepath.Base(file), ".id")
		if strings.HasPrefix(name, "machine-") {
			states[name] = s.machineState(t, name)
			continue
		}
		states[name] = reported[s.id(t, name)]
		if strings.HasPrefix(name, "token-") && strings.HasPrefix(states[name], "Suspended") {
			continue // the command would retry for minutes
		}
		if err := s.use(t, name); (err == nil) != (states[name] == active) {
			t.Errorf("%s is %s, but using it returned the error %v", name, states[name], err)
		}
	}
	return states
}
