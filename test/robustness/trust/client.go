// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build linux

package trust

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/transport"

	"github.com/pinnace-io/pinnace/test/robustness/cluster"
)

const (
	pkiPath     = "/apis/pki.pinnace.dev/v1alpha1/"
	bundlesPath = "/apis/certificates.k8s.io/v1/clustertrustbundles"
	// requestTimeout is the time limit for one attempt of a request. A timeout alone is never a violation.
	requestTimeout = 15 * time.Second

	signersFile = "signers.yaml"
	auditFile   = "audit.log"
)

type replica struct {
	*cluster.Server
	name string
	// cutAt is when the replica lost etcd, or zero if it is connected.
	cutAt time.Time
	// observer and editor are clients that authenticate with tokens, so revocations and rotations do not affect them.
	observer, editor *client
	// open maps each certificate to a client whose connection stays open between steps.
	open map[*certificate]*client
}

func (r *run) newReplica(i int, server *cluster.Server) *replica {
	p := &replica{Server: server, name: fmt.Sprint("replica ", i), open: map[*certificate]*client{}}
	p.observer, p.editor = r.newClient(p, nil), r.newClient(p, nil)
	p.observer.credential, p.editor.credential = bearer(r.tokens.observer), bearer(r.tokens.editor)
	return p
}

// as returns a client with another credential. It shares the observer's connection.
func (p *replica) as(credential transport.WrapperFunc) *client {
	return &client{ctx: p.observer.ctx, url: p.observer.url, transport: p.observer.transport, credential: credential}
}

func (p *replica) connected() bool    { return p.cutAt.IsZero() }
func (p *replica) kubeconfig() string { return filepath.Join(p.DataDir, "admin.kubeconfig") }

// admin returns the administrator's current certificate and key, and the roots that go with them, as PEM.
func (p *replica) admin() (certificate, key, roots []byte, err error) {
	config, err := clientcmd.BuildConfigFromFlags("", p.kubeconfig())
	if err != nil {
		return nil, nil, nil, err
	}
	return config.CertData, config.KeyData, config.CAData, nil
}

type client struct {
	ctx       context.Context
	url       string
	transport *http.Transport
	// credential, if set, adds the Authorization header.
	credential transport.WrapperFunc
	// served is the serving certificate that came with the last response.
	served *x509.Certificate
}

func (r *run) newClient(p *replica, certificate *tls.Certificate) *client {
	// Skip verification, so that logins can be tested even if the server's certificate is bad. checkServerKeys verifies it.
	config := &tls.Config{InsecureSkipVerify: true}
	if certificate != nil {
		// Unlike tls.Config.Certificates, this callback sends the certificate even if the server does not list its CA.
		config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return certificate, nil }
	}
	return &client{ctx: r.t.Context(), url: p.Admin.Host, transport: &http.Transport{TLSClientConfig: config, ForceAttemptHTTP2: true}}
}

type statusError struct {
	code int
	body string
}

func (e *statusError) Error() string { return fmt.Sprint(e.code, " ", e.body) }

func statusOf(err error) int {
	if status, ok := errors.AsType[*statusError](err); ok {
		return status.code
	}
	return 0
}

func (c *client) send(ctx context.Context, method, path, body string) (*http.Response, error) {
	request, err := http.NewRequestWithContext(ctx, method, c.url+path, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header.Set("Content-Type", "application/json")
	var sender http.RoundTripper = c.transport
	if c.credential != nil {
		sender = c.credential(sender)
	}
	return sender.RoundTrip(request)
}

func (c *client) do(method, path, body string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(c.ctx, requestTimeout)
	defer cancel()
	response, err := c.send(ctx, method, path, body)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	c.served = response.TLS.PeerCertificates[0]
	content, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode >= http.StatusMultipleChoices {
		err = &statusError{response.StatusCode, strings.Join(strings.Fields(string(content)), " ")}
	}
	return content, err
}

func (c *client) get(path string, into any) error {
	content, err := c.do(http.MethodGet, path, "")
	if err != nil {
		return err
	}
	return json.Unmarshal(content, into)
}

// create creates an object in pki.pinnace.dev as the observer.
func (r *run) create(p *replica, resource string, object any) error {
	body, err := json.Marshal(object)
	r.check(err)
	return r.post(p.observer, pkiPath+resource, string(body))
}

// post creates an object. It accepts a conflict, which a repeated request can cause.
func (r *run) post(c *client, collection, body string) error {
	return r.retry(func() error {
		if _, err := c.do(http.MethodPost, collection, body); statusOf(err) != http.StatusConflict {
			return err
		}
		return nil
	})
}

// delete deletes an object as the observer.
func (r *run) delete(p *replica, path string) error {
	return r.retry(func() error {
		if _, err := p.observer.do(http.MethodDelete, path, ""); statusOf(err) != http.StatusNotFound {
			return err
		}
		return nil
	})
}

func (ca authority) bundlePath() string {
	return bundlesPath + "/" + strings.ReplaceAll(ca.signer, "/", ":") + ":" + ca.name
}

// bundle returns the published roots of a CA as PEM.
func (c *client) bundle(ca authority) ([]byte, error) {
	var bundle certificatesv1.ClusterTrustBundle
	if err := c.get(ca.bundlePath(), &bundle); err != nil {
		return nil, err
	}
	return []byte(bundle.Spec.TrustBundle), nil
}

// login returns nil if the server authenticates the client. It requests /api, which needs neither etcd nor an extra role.
// A 403 is no login: a starting server denies everything until it has its roles, and checks revocations after that.
func (c *client) login() error {
	_, err := c.do(http.MethodGet, "/api", "")
	return err
}

// login authenticates with the certificate on a new TLS connection.
func (r *run) login(p *replica, certificate *tls.Certificate) error {
	c := r.newClient(p, certificate)
	defer c.transport.CloseIdleConnections()
	return c.login()
}

// command returns a command that uses the test's directory as its home and working directory.
func (r *run) command(ctx context.Context, program string, args ...string) *exec.Cmd {
	command := exec.CommandContext(ctx, program, args...)
	command.Dir, command.Env = r.dir, []string{"HOME=" + r.dir}
	return command
}

// try runs a pinnace command once, as the administrator of a replica.
func (r *run) try(p *replica, args ...string) error {
	_, err := r.output(p, args...)
	return err
}

// output is like try, and returns what the command printed as one line.
func (r *run) output(p *replica, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(r.t.Context(), r.Patience+time.Minute)
	defer cancel()
	out, err := r.pinnace(ctx, p, args...).CombinedOutput()
	out = bytes.ReplaceAll(bytes.TrimSpace(out), []byte("\n"), []byte(" | "))
	r.note("      %.500s", out)
	if err != nil {
		return "", fmt.Errorf("pinnace %s: %w: %s", strings.Join(args, " "), err, out)
	}
	return string(out), nil
}

func (r *run) pinnace(ctx context.Context, p *replica, args ...string) *exec.Cmd {
	r.note("  %s: pinnace %s", p.name, strings.Join(args, " "))
	command := r.command(ctx, r.Cluster.Binary, args...)
	command.Env = append(command.Env, "KUBECONFIG="+p.kubeconfig(), "PINNACE_DATA_DIR="+p.DataDir)
	return command
}

// must runs a pinnace command until it succeeds.
func (r *run) must(p *replica, args ...string) error {
	return r.retry(func() error { return r.try(p, args...) })
}

// decode runs a pinnace command until it succeeds, and decodes its JSON output.
func (r *run) decode(p *replica, into any, args ...string) error {
	return r.retry(func() error {
		ctx, cancel := context.WithTimeout(r.t.Context(), r.Patience)
		defer cancel()
		var stderr bytes.Buffer
		command := r.pinnace(ctx, p, append(args, "--output=json")...)
		command.Stderr = &stderr
		out, err := command.Output()
		if err != nil {
			return fmt.Errorf("pinnace %s: %w: %s", strings.Join(args, " "), err, &stderr)
		}
		return json.Unmarshal(out, into)
	})
}

func (r *run) read(name string) []byte {
	content, err := os.ReadFile(filepath.Join(r.dir, name))
	r.check(err)
	return content
}

// write replaces a file atomically and returns its path.
func (r *run) write(name string, content []byte) string {
	path := filepath.Join(r.dir, name)
	r.check(os.WriteFile(path+".new", content, 0o600))
	r.check(os.Rename(path+".new", path))
	return path
}

func parsePEM[T any](content []byte, parse func([]byte) (T, error)) (parsed []T, err error) {
	for block, rest := pem.Decode(content); block != nil; block, rest = pem.Decode(rest) {
		item, err := parse(block.Bytes)
		if err != nil {
			return nil, err
		}
		parsed = append(parsed, item)
	}
	return parsed, nil
}
