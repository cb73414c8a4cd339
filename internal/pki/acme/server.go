// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package acme serves RFC 8555 and RFC 9773 without challenges. An external account binding limits each account to
// certain names, and each order is finalized as a CertificateIssuance with a grant.
package acme

import (
	"context"
	"crypto/x509"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apiserver/pkg/audit"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/filters"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/utils/clock"

	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	pkiclient "github.com/pinnace-io/pinnace/internal/pki/client"
	"github.com/pinnace-io/pinnace/internal/pki/grantstate"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// requestTimeout ends a request on a replica that cannot reach etcd.
const requestTimeout = 30 * time.Second

// Revocations is this replica's copy of the revocations.
type Revocations interface {
	// Confirm waits until the copy has every revocation that was acknowledged before the call.
	Confirm(ctx context.Context) error
	Lookup(certificate *x509.Certificate) *pkiv1alpha1.CertificateRevocation
}

// Config configures a Server.
type Config struct {
	// URL is where clients reach the listener. If it is nil, there is none, and credentials are of no use.
	URL *url.URL
	// ServingSigner issues the listener's certificate.
	ServingSigner string
	// Group and CSRGroup are the names under which pki.pinnace.dev and certificates.k8s.io are served.
	Group, CSRGroup string
	Catalog         *cacontroller.Catalog
	Revocations     Revocations
	State           *grantstate.Server
	// FindSigner returns nil for a signer that this server does not run.
	FindSigner func(name string) *signing.Signer
	// Client is a loopback client.
	Client pkiclient.Interface
	// SharedEtcd records the used nonces under NoncePrefix. It is nil if there is only one replica.
	SharedEtcd  func() clientv3.KV
	NoncePrefix string
	// Etcd stores the listener's certificate at ListenerKey.
	Etcd        clientv3.KV
	ListenerKey string
	// ListenerChanged is called when the result of ListenerProblem changes.
	ListenerChanged func()
	Clock           clock.PassiveClock
}

// Backend is what a Server needs of the API server. It exists only once the storage does.
type Backend struct {
	Accounts, Orders Storage
	Records          rest.Getter
	// Issuances is the endpoint of CertificateIssuances, with all its guards.
	Issuances   rest.Creater
	Authorizer  authorizer.Authorizer
	AuditSink   audit.Sink
	AuditPolicy audit.PolicyRuleEvaluator
	// CheckKeys fails if this replica may have missed the replacement of a CA.
	CheckKeys func() error
}

// Server implements ACME.
type Server struct {
	Config
	backend     Backend
	credentials store[*pkiv1alpha1.ACMECredential]
	accounts    store[*pkiv1alpha1.ACMEAccount]
	orders      store[*pkiv1alpha1.ACMEOrder]
	nonces      *nonces
	limits      limits
	// serverKeys maps the sharing key of a CA to its *ecdh.PrivateKey.
	serverKeys sync.Map
	// address is that of the listener, or nil.
	address net.Addr
	serving servingState
}

// New returns a Server. The caller must call Attach and install its result, and to serve ACME, use Listener and start Run.
func New(c Config) *Server {
	s := &Server{Config: c, limits: newLimits(), serving: servingState{settled: make(chan struct{})}}
	s.nonces = newNonces(c.SharedEtcd, c.NoncePrefix, func() []byte {
		authority, _ := s.authorityOf(c.ServingSigner)
		return authority.Ring.SharingKey
	})
	return s
}

// authorityOf returns the CA of a signer.
func (s *Server) authorityOf(signerName string) (cacontroller.Authority, bool) {
	if signer := s.FindSigner(signerName); signer != nil {
		return s.Catalog.Get(signer.Authority())
	}
	return cacontroller.Authority{}, false
}

// link returns the URL of a resource.
func (s *Server) link(elements ...string) string {
	return s.URL.String() + "/" + strings.Join(elements, "/")
}

// signedBy says which keys may sign the requests for a resource.
type signedBy int

const (
	anAccount signedBy = 1 << iota
	anyKey
	// ofAnOrder checks the account in the watch cache. The server reads etcd to create an order, and again before it
	// completes one, so a stale cache yields no certificate.
	ofAnOrder
)

// handler responds to a request whose signature is valid. It must write nothing if it returns an error.
type handler func(http.ResponseWriter, *signedRequest) error

func (s *Server) routes() http.Handler {
	mux := http.NewServeMux()
	for pattern, serve := range map[string]func(http.ResponseWriter, *http.Request) error{
		"GET /directory": s.directory, "GET /new-nonce": s.newNonce, "GET /roots.pem": s.roots,
		"GET /renewal-info/{id}": s.renewalInfo, "GET /credential/{id}/directory": s.directory,
		"/": func(http.ResponseWriter, *http.Request) error {
			return newProblem(http.StatusNotFound, malformed, "no such resource; the directory is %s", s.link("directory"))
		},
	} {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) { writeError(w, r, serve(w, r)) })
	}
	for path, route := range map[string]struct {
		signedBy
		handler
	}{
		"/directory":                    {anAccount, func(w http.ResponseWriter, r *signedRequest) error { return s.directory(w, r.Request) }},
		"/credential/{id}/directory":    {anAccount, func(w http.ResponseWriter, r *signedRequest) error { return s.directory(w, r.Request) }},
		"/new-nonce":                    {anAccount, func(w http.ResponseWriter, r *signedRequest) error { return s.newNonce(w, r.Request) }},
		"/new-account":                  {anyKey, s.newAccount},
		"/account/{id}":                 {anAccount, s.updateAccount},
		"/account/{id}/orders":          {anAccount, s.listOrders},
		"/key-change":                   {anAccount, s.changeKey},
		"/new-order":                    {anAccount, s.newOrder},
		"/order/{id}":                   {anAccount | ofAnOrder, s.getOrder},
		"/order/{id}/authorization/{n}": {anAccount | ofAnOrder, s.authorization},
		"/order/{id}/finalize":          {anAccount | ofAnOrder, s.finalize},
		"/certificate/{id}":             {anAccount | ofAnOrder, s.certificate},
		"/revoke-cert":                  {anAccount | anyKey, s.revoke},
	} {
		mux.Handle(path, s.signed(route.signedBy, route.handler))
	}
	routes := http.StripPrefix(s.URL.Path, mux)
	return filters.WithAuditInit(filters.WithRequestReceivedTimestamp(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), requestTimeout)
		defer cancel()
		w.Header().Set("Cache-Control", "no-store")
		w.Header().Set("Link", "<"+s.link("directory")+`>;rel="index"`)
		if r.Method == http.MethodPost {
			w.Header().Set("Replay-Nonce", s.nonces.issue())
		}
		routes.ServeHTTP(w, r.WithContext(ctx))
	})))
}

// signed authenticates a POST, and audits it as a request for a non-resource URL below /acme. That omits the body.
func (s *Server) signed(by signedBy, serve handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodPost {
			w.Header().Set("Allow", http.MethodPost)
			writeError(w, r, newProblem(http.StatusMethodNotAllowed, malformed, "this resource needs a signed POST"))
			return
		}
		signed, err := s.authenticate(r, by)
		who := &user.DefaultInfo{Name: user.Anonymous}
		if signed != nil && signed.account != nil {
			who.Name = accountUserPrefix + signed.account.Name
		}
		info := &request.RequestInfo{Path: "/acme" + r.URL.Path, Verb: "post"}
		ctx := request.WithRequestInfo(request.WithUser(r.Context(), who), info)
		filters.WithAudit(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if err == nil {
				signed.Request = r
				err = serve(w, signed)
			}
			if err != nil {
				audit.AddAuditAnnotation(r.Context(), "pki.pinnace.dev/acme-problem", problemOf(err).Type)
			}
			writeError(w, r, err)
		}), s.backend.AuditSink, s.backend.AuditPolicy, nil).ServeHTTP(w, r.WithContext(ctx))
	})
}

func (s *Server) directory(w http.ResponseWriter, _ *http.Request) error {
	type meta struct {
		ExternalAccountRequired bool `json:"externalAccountRequired"`
	}
	return writeJSON(w, http.StatusOK, struct {
		NewNonce    string `json:"newNonce"`
		NewAccount  string `json:"newAccount"`
		NewOrder    string `json:"newOrder"`
		RevokeCert  string `json:"revokeCert"`
		KeyChange   string `json:"keyChange"`
		RenewalInfo string `json:"renewalInfo"`
		Meta        meta   `json:"meta"`
	}{
		s.link("new-nonce"), s.link("new-account"), s.link("new-order"), s.link("revoke-cert"), s.link("key-change"),
		s.link("renewal-info"), meta{true},
	})
}

func (s *Server) newNonce(w http.ResponseWriter, r *http.Request) error {
	w.Header().Set("Replay-Nonce", s.nonces.issue())
	if r.Method == http.MethodHead {
		w.WriteHeader(http.StatusOK)
	} else {
		w.WriteHeader(http.StatusNoContent)
	}
	return nil
}
