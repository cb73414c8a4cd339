// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"context"
	"crypto/x509"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/cmd/pinnace/app"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const (
	exitFailure = 1
	exitUsage   = 2
)

// session runs client commands as one user, with a directory for their files.
type session struct {
	t               *testing.T
	kubeconfig, dir string
}

// forSubtest marks t as parallel and returns a copy of the session with its own directory.
func (s session) forSubtest(t *testing.T) session {
	t.Parallel()
	return session{t: t, kubeconfig: s.kubeconfig, dir: t.TempDir()}
}

func (s session) path(name string) string { return filepath.Join(s.dir, name) }

// output collects a command's output, and is safe to read while the command runs.
type output struct {
	mu   sync.Mutex
	text strings.Builder
}

func (o *output) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.Write(p)
}

func (o *output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.String()
}

type backgroundCommand struct {
	t              *testing.T
	stdout, stderr output
	interrupt      context.CancelFunc
	code           chan int
}

// start runs a command line in the background, replacing @ with the session's directory. The line is split at spaces, so
// arguments that contain spaces must be passed in extraArgs.
func (s session) start(line string, extraArgs ...string) *backgroundCommand {
	ctx, cancel := context.WithTimeout(s.t.Context(), 2*ts.Timeout)
	r := &backgroundCommand{t: s.t, interrupt: cancel, code: make(chan int, 1)}
	args := append(strings.Fields(line), extraArgs...)
	if s.kubeconfig != "" {
		args = append(args, "--kubeconfig="+s.kubeconfig)
	}
	for i := range args {
		args[i] = strings.ReplaceAll(args[i], "@", s.dir+"/")
	}
	go func() {
		defer cancel()
		r.code <- app.Execute(ctx, args, &r.stdout, &r.stderr)
	}()
	return r
}

func (c *backgroundCommand) text() string {
	return ts.WithoutProgress(c.stderr.String()) + c.stdout.String()
}

// await waits for output that matches a pattern, and returns the text of the last capture group.
func (c *backgroundCommand) await(pattern string) (found string) {
	c.t.Helper()
	require.Eventually(c.t, func() error {
		match := regexp.MustCompile(pattern).FindStringSubmatch(c.text())
		if match == nil {
			return fmt.Errorf("output %q does not match %q", c.text(), pattern)
		}
		found = match[len(match)-1]
		return nil
	})
	return found
}

// exits waits for the command to finish and checks its exit code. The pattern must match stderr followed by stdout. It returns
// stdout.
func (c *backgroundCommand) exits(code int, pattern string) string {
	c.t.Helper()
	if got := <-c.code; got != code || !regexp.MustCompile("(?s)"+pattern).MatchString(c.text()) {
		c.t.Fatalf("exit code is %d, want %d and a match of %q:\n%s", got, code, pattern, c.text())
	}
	return c.stdout.String()
}

func (s session) ok(line, pattern string) string {
	s.t.Helper()
	return s.start(line).exits(0, pattern)
}

func (s session) fails(line, pattern string) {
	s.t.Helper()
	s.start(line).exits(exitFailure, pattern)
}

func (s session) read(name string) string {
	s.t.Helper()
	content, err := os.ReadFile(s.path(name))
	require.NoError(s.t, err)
	return string(content)
}

// verify checks that NAME.crt matches NAME.key and chains to NAME-ca.crt. It returns the certificate.
func (s session) verify(name string) *x509.Certificate {
	s.t.Helper()
	pair, err := userfile.ReadKeyPair(s.path(name+".crt"), s.path(name+".key"))
	require.NoError(s.t, err)
	roots, err := cert.NewPool(s.path(name + "-ca.crt"))
	if err == nil {
		_, err = pair.Leaf.Verify(x509.VerifyOptions{Roots: roots, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny}})
	}
	require.NoError(s.t, err)
	return pair.Leaf
}

func (s session) newUser(name, flags string) session {
	s.t.Helper()
	content := s.ok("kubeconfig create --approve "+name+" "+flags, "^Issued certificate")
	s.kubeconfig = s.path(name + ".kubeconfig")
	ts.WriteFile(s.t, s.kubeconfig, content)
	return s
}

func (s session) authenticatesAs(name string) {
	s.t.Helper()
	config, err := clientcmd.BuildConfigFromFlags("", s.kubeconfig)
	require.NoError(s.t, err)
	review := ts.MustSend(s.t, ts.Request{Config: config, Method: http.MethodPost, Path: "/apis/authentication.k8s.io/v1/selfsubjectreviews", Body: "{}"})
	if got := review.Text("status.userInfo.username"); got != name {
		s.t.Errorf("authenticated as %q, want %q", got, name)
	}
}

// abandon starts a command and interrupts it while it waits for approval. It returns the name of the command's CSR.
func (s session) abandon(line string) string {
	s.t.Helper()
	waiting := s.start(line)
	name := waiting.await(`approve (\S+)\n`)
	waiting.interrupt()
	waiting.exits(exitFailure, "is kept")
	return name
}

func (s session) awaitCertificate(name string) string {
	s.t.Helper()
	config, err := clientcmd.BuildConfigFromFlags("", s.kubeconfig)
	require.NoError(s.t, err)
	var issued []byte
	require.Eventually(s.t, func() error {
		csr, err := kubernetes.NewForConfigOrDie(config).CertificatesV1().CertificateSigningRequests().Get(s.t.Context(), name, metav1.GetOptions{})
		if err != nil {
			return err
		}
		issued = csr.Status.Certificate
		return ts.DiffError(true, len(issued) > 0)
	})
	return string(issued)
}
