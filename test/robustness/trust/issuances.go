// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build linux

package trust

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/client-go/transport"
	"k8s.io/client-go/util/cert"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// order is a CertificateIssuance and the credential that it is sent with.
type order struct {
	ca                 authority
	signer, commonName string
	dnsNames           []string
	usages             []certificatesv1.KeyUsage
	// lifetime is omitted from the request if it is zero.
	lifetime time.Duration
	// key is generated for each request if it is nil.
	key *ecdsa.PrivateKey

	credential transport.WrapperFunc
	// token or renews is set if that is the credential.
	token  *token
	renews *certificate
	// dryRun makes submit return no certificate.
	dryRun bool
}

func bearer(token string) transport.WrapperFunc {
	return func(next http.RoundTripper) http.RoundTripper {
		return transport.NewBearerAuthRoundTripper(token, next)
	}
}

// newOrder returns an administrator's order. As with request, its certificate expires after all earlier ones.
func (r *run) newOrder(ca authority) order {
	name, purpose := r.newName("machine")+".test", certificatesv1.UsageServerAuth
	if ca == loginCA() {
		purpose = certificatesv1.UsageClientAuth
	}
	return order{
		ca: ca, signer: ca.signer, commonName: name, dnsNames: []string{name}, usages: []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, purpose},
		lifetime: time.Duration(24+r.names) * time.Hour, credential: bearer(r.tokens.observer),
	}
}

// submit sends an order once. It does not use the model, so any goroutine may call it.
func (p *replica) submit(o order) (_ *certificate, err error) {
	if o.key == nil {
		if o.key, err = ecdsa.GenerateKey(elliptic.P256(), rand.Reader); err != nil {
			return nil, err
		}
	}
	issuance := pkiv1alpha1.CertificateIssuance{Spec: pkiv1alpha1.CertificateIssuanceSpec{SignerName: o.signer, Usages: o.usages}}
	if o.lifetime != 0 {
		issuance.Spec.ExpirationSeconds = new(int32(o.lifetime.Seconds()))
	}
	if issuance.Spec.Request, err = cert.MakeCSR(o.key, &pkix.Name{CommonName: o.commonName}, o.dnsNames, nil); err != nil {
		return nil, err
	}
	body, err := json.Marshal(issuance)
	if err == nil && o.dryRun {
		_, err = p.as(o.credential).do(http.MethodPost, pkiPath+"certificateissuances?dryRun=All", string(body))
		return nil, err
	}
	if err == nil {
		body, err = p.as(o.credential).do(http.MethodPost, pkiPath+"certificateissuances", string(body))
	}
	if err == nil {
		err = json.Unmarshal(body, &issuance)
	}
	if err != nil {
		return nil, err
	}
	chain, err := cert.ParseCertsPEM(issuance.Status.Certificate)
	if err != nil {
		return nil, err
	}
	c := &certificate{
		Certificate: tls.Certificate{Certificate: [][]byte{chain[0].Raw}, PrivateKey: o.key, Leaf: chain[0]},
		ca:          o.ca, issued: true, order: &o, selfRenewal: issuance.Status.SelfRenewal,
	}
	// If the replica has been killed in the meantime, only the later checks verify the certificate.
	c.rootsAtIssuance, _ = p.as(p.observer.credential).bundle(o.ca)
	return c, nil
}

// obtain repeats an order until it succeeds, and adds the certificate to the model.
func (r *run) obtain(o order) (c *certificate, err error) {
	// Only a request for the same key can repeat the use of a token whose response was lost.
	if o.key == nil {
		o.key = r.newKey()
	}
	p := r.anyReplica()
	if err := r.retry(func() error { c, err = p.submit(o); return err }); err != nil {
		return nil, fmt.Errorf("%s issues no certificate for %s: %w", p.name, o.commonName, err)
	}
	r.receive(c)
	return c, nil
}

func (r *run) newKey() *ecdsa.PrivateKey {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	r.check(err)
	return key
}

// receive inspects the result of an order, and adds it to the model.
func (r *run) receive(c *certificate) {
	r.inspect(c)
	r.write(c.name+".crt", pem.EncodeToMemory(&pem.Block{Type: cert.CertificateBlockType, Bytes: c.Leaf.Raw}))
	r.certificates = append(r.certificates, c)
}

// inspect names and checks the result of an order. From then on, the certificate must have a record.
func (r *run) inspect(c *certificate) {
	r.inspected++
	c.name = fmt.Sprint("direct-", r.inspected)
	r.recorded[c.serial()] = c.name
	var errs []error
	if c.rootsAtIssuance != nil {
		roots := x509.NewCertPool()
		roots.AppendCertsFromPEM(c.rootsAtIssuance)
		_, err := c.Leaf.Verify(x509.VerifyOptions{Roots: roots, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny}})
		errs = append(errs, err)
	}
	if t := c.order.token; t != nil {
		r.note("  %s is from %s, with serial number %s", c.name, t.name, c.serial())
		errs = append(errs, t.spend(c))
	}
	if old := c.order.renews; old != nil {
		r.note("  %s renews %s, with serial number %s", c.name, old.name, c.serial())
		errs = append(errs, exceeds(c.Leaf, old.origin().Leaf))
	}
	if want := c.order.grantsSelfRenewal(); c.selfRenewal != want {
		errs = append(errs, fmt.Errorf("status.selfRenewal is %t, want %t", c.selfRenewal, want))
	}
	if err := errors.Join(errs...); err != nil {
		r.report("issuance", fmt.Sprintf("%s must not have been issued: %v", c.name, err))
	}
}

func (o *order) grantsSelfRenewal() bool {
	return o.signer == renewingSigner || o.renews != nil || (o.token != nil && o.token.selfRenewal)
}

// exceeds returns an error if a certificate has other names than limit, an additional usage or a longer lifetime.
func exceeds(c, limit *x509.Certificate) error {
	names := func(c *x509.Certificate) string {
		return fmt.Sprint(c.Subject, c.DNSNames, c.IPAddresses, c.URIs, c.EmailAddresses)
	}
	switch lifetime, longest := c.NotAfter.Sub(c.NotBefore), limit.NotAfter.Sub(limit.NotBefore); {
	case names(c) != names(limit):
		return fmt.Errorf("it has the names %s, not %s", names(c), names(limit))
	case c.IsCA || c.KeyUsage&^limit.KeyUsage != 0 || !slices.Equal(c.ExtKeyUsage, limit.ExtKeyUsage):
		return fmt.Errorf("it has the usages %d and %v, not %d and %v", c.KeyUsage, c.ExtKeyUsage, limit.KeyUsage, limit.ExtKeyUsage)
	case lifetime > longest:
		return fmt.Errorf("it has a lifetime of %s, not %s", lifetime, longest)
	}
	return nil
}

// isRefusal reports whether the server has decided against a request, as opposed to failing or not understanding it.
func isRefusal(err error) bool {
	return slices.Contains([]int{http.StatusUnauthorized, http.StatusForbidden, http.StatusConflict}, statusOf(err))
}

// expectRefusal repeats a request until the server has decided. It returns an error unless the server refused it.
func (r *run) expectRefusal(what string, request func() error) error {
	var response error
	err := r.retry(func() error {
		if response = request(); isRefusal(response) {
			return nil
		}
		return response
	})
	r.note("  %s: %.300v", what, response)
	switch {
	case err != nil:
		return fmt.Errorf("%s was not refused: %w", what, err)
	case response == nil:
		return fmt.Errorf("%s succeeded", what)
	}
	return nil
}

func (r *run) expectNoCertificate(what string, o order) error {
	p := r.anyReplica()
	return r.expectRefusal(what, func() error { _, err := p.submit(o); return err })
}

// submitAll sends every order to each of the replicas at the same time. It returns a function that waits for the certificates.
func submitAll(replicas []*replica, orders ...order) (wait func() []*certificate) {
	var wg sync.WaitGroup
	results := make([]*certificate, len(replicas)*len(orders))
	for i := range results {
		// A failure is a permitted result.
		wg.Go(func() { results[i], _ = replicas[i%len(replicas)].submit(orders[i/len(replicas)]) })
	}
	return func() []*certificate {
		wg.Wait()
		return filter(results, func(c *certificate) bool { return c != nil })
	}
}

// submitDuring runs one client for each element of replicas, which keeps submitting orders while action runs. action starts once
// each client has a certificate. next returns the order that follows a certificate. The result has each client's certificates,
// oldest first.
func (r *run) submitDuring(
	replicas []*replica, first order, next func(*certificate) order, interval time.Duration, action func() error,
) ([][]*certificate, error) {
	var started, finished sync.WaitGroup
	results, done, limit := make([][]*certificate, len(replicas)), make(chan struct{}), time.Now().Add(r.Patience)
	for i, p := range replicas {
		started.Add(1)
		start := sync.OnceFunc(started.Done)
		finished.Go(func() {
			defer start()
			for o := first; time.Now().Before(limit); {
				if c, err := p.submit(o); err == nil {
					results[i], o = append(results[i], c), next(c)
					start()
					started.Wait() // so that one slow replica does not let the others issue thousands
				}
				select {
				case <-done:
					return
				case <-time.After(interval):
				}
			}
		})
	}
	started.Wait()
	err := func() error {
		defer finished.Wait()
		defer close(done)
		return action()
	}()
	for i, certificates := range results {
		r.note("  %s has issued %d certificates", replicas[i].name, len(certificates))
		if len(certificates) == 0 {
			err = errors.Join(err, fmt.Errorf("%s has issued no certificate", replicas[i].name))
		}
	}
	return results, err
}

// issueDuring issues certificates on every replica while action runs. All of them must have a record. To keep the checks quick, the
// model gets only each replica's last certificate from each CA key.
func (r *run) issueDuring(o order, action func() error) error {
	// Each certificate outlasts the previous ones, so that the server must keep the issuing root for it.
	longer := func(previous *certificate) order {
		next := o
		next.lifetime = previous.order.lifetime + time.Second
		return next
	}
	results, err := r.submitDuring(r.replicas, o, longer, 20*time.Millisecond, action)
	for _, certificates := range results {
		for i, c := range certificates {
			if i == len(certificates)-1 || issuerOf(c.Leaf) != issuerOf(certificates[i+1].Leaf) {
				r.receive(c)
			} else {
				r.inspect(c)
			}
		}
	}
	return err
}

// issueDuringRotation switches a CA's key while every replica signs. It also tries a user who may request but not approve.
func issueDuringRotation(r *run) error {
	o := r.newOrder(pick(r, allCAs()...))
	unapproved := o
	unapproved.credential = bearer(r.tokens.editor)
	return errors.Join(
		r.expectNoCertificate("an issuance without approval", unapproved),
		r.issueDuring(o, func() error { return r.rotate(o.ca) }),
	)
}
