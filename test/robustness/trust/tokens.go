// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build linux

package trust

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/transport"
)

const (
	// tokenLifetime is the lifetime of a token's certificate. Under 8 hours, the signer adds backdate to a lifetime, so a renewal could
	// gain that much.
	tokenLifetime = 7 * time.Hour
	backdate      = 5 * time.Minute
)

// createToken creates a token for an order. If that has no DNS name, flags must describe the certificate.
func (r *run) createToken(o order, selfRenewal bool, flags ...string) (*token, error) {
	args := []string{"token", "create", fmt.Sprint("--duration=", tokenLifetime), fmt.Sprint("--self-renewal=", selfRenewal)}
	if o.dnsNames != nil {
		args = append(args, "--signer="+o.signer, "--common-name="+o.commonName, "--dns="+o.dnsNames[0],
			"--usage=digital-signature,"+strings.ReplaceAll(string(o.usages[1]), " ", "-"))
	}
	var created struct{ Name, Token, Command string }
	if err := r.decode(r.anyReplica(), &created, append(args, flags...)...); err != nil {
		return nil, err
	}
	t := &token{name: created.Name, bearer: created.Token, command: created.Command, selfRenewal: selfRenewal, order: o}
	t.order.credential, t.order.token, t.order.lifetime = bearer(t.bearer), t, tokenLifetime
	r.enrollmentTokens = append(r.enrollmentTokens, t)
	return t, nil
}

func (r *run) newToken() (*token, error) {
	return r.createToken(r.newOrder(pick(r, allCAs()...)), true)
}

// spend records that the token has yielded a certificate. It returns an error if the token does not permit that certificate.
func (t *token) spend(c *certificate) error {
	if t.void != "" {
		return fmt.Errorf("%s %s", t.name, t.void)
	}
	t.void = "has yielded " + c.name
	limit := &x509.Certificate{
		Subject: pkix.Name{CommonName: t.order.commonName}, DNSNames: t.order.dnsNames, NotAfter: time.Time{}.Add(tokenLifetime + backdate),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}
	if t.order.ca == loginCA() {
		limit.ExtKeyUsage[0] = x509.ExtKeyUsageClientAuth
	}
	return exceeds(c.Leaf, limit)
}

func (r *run) deleteToken(t *token) error {
	// A repeated command would fail if the first one has deleted the token.
	if err := r.try(r.anyReplica(), "token", "delete", t.name); err != nil {
		return err
	}
	t.void = "is deleted"
	return nil
}

// enrolled returns a certificate from a new token.
func (r *run) enrolled(ca authority, selfRenewal bool) (*certificate, error) {
	t, err := r.createToken(r.newOrder(ca), selfRenewal)
	if err != nil {
		return nil, err
	}
	return r.obtain(t.order)
}

// enroll pastes the command that "token create" prints, for certificate files and for a kubeconfig. It then renews both.
func enroll(r *run) error {
	files, login := r.newOrder(servingCA()), r.newOrder(loginCA())
	login.dnsNames = nil
	name := r.newName("enrolled")
	return errors.Join(
		r.enrollAndRenew(files, []string{"--path=" + name}, "pinnace certificate renew --force --new-key "+name, func() (tls.Certificate, error) {
			return tls.X509KeyPair(r.read(name+".crt"), r.read(name+".key"))
		}),
		r.enrollAndRenew(login, []string{"--path=" + name + ".kubeconfig", "--login=" + login.commonName}, "pinnace kubeconfig renew --force "+name+".kubeconfig",
			func() (tls.Certificate, error) {
				config, err := clientcmd.BuildConfigFromFlags("", filepath.Join(r.dir, name+".kubeconfig"))
				if err != nil {
					return tls.Certificate{}, err
				}
				return tls.X509KeyPair(config.CertData, config.KeyData)
			}),
	)
}

// enrollAndRenew runs a token's command and then renew, both without an administrator's kubeconfig. load reads their result.
func (r *run) enrollAndRenew(o order, tokenFlags []string, renew string, load func() (tls.Certificate, error)) error {
	t, err := r.createToken(o, true, tokenFlags...)
	if err != nil {
		return err
	}
	o = t.order
	for _, script := range []string{t.command, renew} {
		if err := r.retry(func() error { return r.paste(script) }); err != nil {
			return err
		}
		pair, err := load()
		if err != nil {
			return err
		}
		c := &certificate{Certificate: pair, ca: o.ca, issued: true, order: new(o), selfRenewal: true}
		if o.renews != nil && o.renews.Leaf.Equal(c.Leaf) {
			return fmt.Errorf("%q has kept the certificate", renew)
		}
		r.receive(c)
		o = c.renewal()
	}
	return nil
}

// paste runs a shell command on a machine that has the pinnace binary and no credentials.
func (r *run) paste(script string) error {
	ctx, cancel := context.WithTimeout(r.t.Context(), r.Patience)
	defer cancel()
	command := r.command(ctx, "sh", "-c", `pinnace() { "$BINARY" "$@"; }; `+script)
	command.Env = append(command.Env, "BINARY="+r.Cluster.Binary)
	out, err := command.CombinedOutput()
	r.note("  %s\n      %.500s", script, bytes.Join(bytes.Fields(out), []byte(" ")))
	if err != nil {
		return fmt.Errorf("%s: %w: %s", script, err, out)
	}
	return nil
}

// shareToken uses one token on all replicas at once, for different keys and lifetimes. Exactly one request must succeed.
func shareToken(r *run) error {
	return r.retry(func() error {
		t, err := r.newToken()
		if err != nil {
			return err
		}
		if err := r.checkConfined(t.order); err != nil {
			r.report("effect", err.Error())
		}
		unlimited, longer := t.order, t.order
		unlimited.lifetime, longer.lifetime = 0, 2*tokenLifetime
		certificates := submitAll(r.replicas, unlimited, longer, unlimited, longer, unlimited, longer)()
		for _, c := range certificates {
			r.receive(c)
		}
		if len(certificates) == 0 {
			return fmt.Errorf("%s has yielded no certificate", t.name)
		}
		return nil
	})
}

// checkConfined checks that the token or certificate in an order gets no other certificate, and can do nothing else.
func (r *run) checkConfined(permitted order) error {
	var errs []error
	for what, change := range map[string]func(*order){
		"another subject":    func(o *order) { o.commonName = "other.test" },
		"another name":       func(o *order) { o.dnsNames = []string{"other.test"} },
		"an additional name": func(o *order) { o.dnsNames = append(slices.Clone(o.dnsNames), "other.test") },
		"an additional usage": func(o *order) {
			o.usages = append(slices.Clone(o.usages), certificatesv1.UsageClientAuth, certificatesv1.UsageServerAuth)
		},
		"another signer": func(o *order) {
			o.signer = renewingSigner
			if permitted.signer == renewingSigner {
				o.signer = servingCA().signer
			}
		},
	} {
		o := permitted
		change(&o)
		o.usages = slices.Compact(slices.Sorted(slices.Values(o.usages)))
		for _, p := range r.replicas {
			errs = append(errs, r.expectRefusal("a request for "+what, func() error { _, err := p.submit(o); return err }))
		}
	}
	return errors.Join(append(errs, r.checkNoLogin(permitted.credential))...)
}

// checkNoLogin checks that a credential can read trust bundles, but is refused whatever else users or administrators may do.
func (r *run) checkNoLogin(credential transport.WrapperFunc) error {
	holder := r.anyReplica().as(credential)
	errs := []error{r.retry(func() error { _, err := holder.bundle(servingCA()); return err })}
	for _, request := range [][2]string{
		{http.MethodPost, "/apis/authentication.k8s.io/v1/selfsubjectreviews"},
		{http.MethodPost, "/apis/certificates.k8s.io/v1/certificatesigningrequests"},
		{http.MethodPost, pkiPath + "enrollmenttokens"},
		{http.MethodPost, pkiPath + "certificaterevocations"},
		{http.MethodGet, pkiPath + "enrollmenttokens"},
		{http.MethodGet, pkiPath + "enrollmenttokens/other"},
		{http.MethodGet, pkiPath + "issuedcertificates"},
		{http.MethodGet, pkiPath + "issuedcertificates/00"},
		{http.MethodDelete, pkiPath + "certificateauthorities/other"},
		{http.MethodGet, "/api/v1/secrets"},
		{http.MethodGet, "/metrics"},
	} {
		method, path := request[0], request[1]
		errs = append(errs, r.expectRefusal(method+" "+path+" without a login", func() error { _, err := holder.do(method, path, ""); return err }))
	}
	return errors.Join(errs...)
}

// checkLogs checks that the servers have logged no token's secret.
func (r *run) checkLogs() {
	logs, err := filepath.Glob(filepath.Join(r.Cluster.LogDir, "*.log"))
	r.check(err)
	for _, log := range logs {
		content, err := os.ReadFile(log)
		r.check(err)
		for _, t := range r.enrollmentTokens {
			if secret := t.bearer[strings.LastIndex(t.bearer, ".")+1:]; bytes.Contains(content, []byte(secret)) {
				r.report("logs", fmt.Sprintf("%s has the secret of a token: %s", log, t.name))
			}
		}
	}
}
