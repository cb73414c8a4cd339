// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package grants

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/filters"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
	"k8s.io/apiserver/pkg/endpoints/request"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// The prefixes of the user names in audit events and flow control.
const (
	tokenUserPrefix       = "pinnace:enrollment-token:"
	certificateUserPrefix = "pinnace:certificate-holder:"
)

const denial = "this credential can only get its own certificate"

var errUnknownToken = errors.New("unknown enrollment token")

// holder is the user of one request with a token or a proof. It is recognized by its Go type, which no certificate, token file,
// proxy or impersonation can produce.
type holder struct {
	user.DefaultInfo
	// Authentication sets either secret or proof, or else err if it could not read the token.
	secret *enrollauth.Token
	proof  *enrollauth.Proof
	err    error
	// issuer is the CA key that signed the certificate of a proof.
	issuer keyring.Key
	// Filter sets the remaining fields, once it has found that the credential is still valid. A used token has all three.
	token       *pkiv1alpha1.EnrollmentToken
	record      *pkiv1alpha1.IssuedCertificate
	certificate *x509.Certificate
}

func holderFrom(ctx context.Context) *holder {
	who, _ := request.UserFrom(ctx)
	h, _ := who.(*holder)
	return h
}

// Authenticator authenticates the holders of tokens and certificates, and passes other requests to next.
func (s *Service) Authenticator(next authenticator.Request) authenticator.Request {
	return authenticator.RequestFunc(func(r *http.Request) (*authenticator.Response, bool, error) {
		scheme, bearer, _ := strings.Cut(r.Header.Get("Authorization"), " ")
		isToken := strings.HasPrefix(bearer, enrollauth.TokenPrefix)
		isGrant := isToken || strings.HasPrefix(bearer, enrollauth.ProofPrefix)
		if !strings.EqualFold(scheme, "Bearer") || !isGrant {
			return next.AuthenticateRequest(r)
		}
		// The request that a TokenReview makes up has no TLS state. The server that asked would treat the holder as a user.
		if r.TLS == nil {
			return nil, false, errors.New("this token is not a login")
		}
		for name := range r.Header {
			if strings.HasPrefix(name, "Impersonate-") {
				return nil, false, errors.New("this token does not allow impersonation")
			}
		}
		authenticate := s.authenticateProof
		if isToken {
			authenticate = s.authenticateToken
		}
		h, err := authenticate(r, bearer)
		if err != nil {
			return nil, false, err
		}
		return &authenticator.Response{User: h}, true, nil
	})
}

// authenticateToken asks the watch cache first, so that wrong tokens cannot load etcd. Filter reads the token from etcd.
func (s *Service) authenticateToken(r *http.Request, bearer string) (*holder, error) {
	secret, err := enrollauth.ParseToken(bearer)
	if err != nil {
		return nil, err
	}
	if _, err = s.getToken(r.Context(), secret, "0"); errors.Is(err, errUnknownToken) && s.uncachedLookups.Allow() {
		_, err = s.getToken(r.Context(), secret, "") // the cache may lag
	}
	if errors.Is(err, errUnknownToken) {
		return nil, err
	} else if err != nil {
		// An authenticator cannot respond with 503, and a 401 would make the machine give up.
		return &holder{Name: user.Anonymous, err: unavailable(err)}, nil
	}
	return &holder{Name: tokenUserPrefix + secret.Name, secret: &secret}, nil
}

// authenticateProof checks only signatures, so that a wrong proof cannot load etcd.
func (s *Service) authenticateProof(r *http.Request, bearer string) (*holder, error) {
	var issuer keyring.Key
	var undecided error
	proof, err := enrollauth.VerifyProof(bearer, r, func(certificate *x509.Certificate) (found bool) {
		if _, issuer, found = s.Catalog.Issuer(certificate); !found {
			undecided = s.explainUnknownIssuer(r.Context(), certificate)
		}
		return found
	})
	if undecided != nil {
		return &holder{Name: user.Anonymous, err: undecided}, nil
	} else if err != nil {
		return nil, fmt.Errorf("self-renewal: %w", err)
	}
	name := certificateUserPrefix + certs.Serial(proof.Certificate.SerialNumber)
	return &holder{Name: name, proof: &proof, issuer: issuer}, nil
}

// Authorizer alone decides the requests of holders, and passes those of other users to next.
func (s *Service) Authorizer(next authorizer.Authorizer) authorizer.Authorizer {
	return holderAuthorizer{Authorizer: next, holders: func(_ context.Context, a authorizer.Attributes) (authorizer.Decision, string, error) {
		if s.allows(a.GetUser().(*holder), a) {
			return authorizer.DecisionAllow, "", nil
		}
		return authorizer.DecisionDeny, denial, nil
	}}
}

type holderAuthorizer struct {
	authorizer.Authorizer
	holders authorizer.AuthorizerFunc
}

func (h holderAuthorizer) choose(a authorizer.Attributes) authorizer.Authorizer {
	if _, isHolder := a.GetUser().(*holder); isHolder {
		return h.holders
	}
	return h.Authorizer
}

func (h holderAuthorizer) Authorize(ctx context.Context, a authorizer.Attributes) (authorizer.Decision, string, error) {
	return h.choose(a).Authorize(ctx, a)
}

func (h holderAuthorizer) ConditionsAwareAuthorize(ctx context.Context, a authorizer.Attributes) authorizer.ConditionsAwareDecision {
	return h.choose(a).ConditionsAwareAuthorize(ctx, a)
}

func (s *Service) allows(h *holder, a authorizer.Attributes) bool {
	verb := a.GetVerb()
	if !a.IsResourceRequest() {
		first, _, _ := strings.Cut(strings.TrimPrefix(a.GetPath(), "/"), "/")
		return verb == "get" && slices.Contains([]string{"api", "apis", "version"}, first)
	}
	reads := verb == "get" || verb == "list" || verb == "watch"
	resource := strings.TrimSuffix(a.GetResource()+"/"+a.GetSubresource(), "/")
	if a.GetAPIGroup() != s.Group {
		return a.GetAPIGroup() == s.CSRGroup && resource == "clustertrustbundles" && reads
	}
	switch resource {
	case issuancesResource:
		return verb == "create"
	case authoritiesResource, authoritiesResource + "/crl":
		return reads
	case tokensResource, recordsResource: // Filter checks the name
		return verb == "get" && (resource == recordsResource || h.proof == nil)
	}
	return false
}

// Filter refuses a holder whose credential is no longer valid, and ends its watches. It runs after flow control, because it reads from etcd.
func (s *Service) Filter(next http.Handler, serializer runtime.NegotiatedSerializer) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if h := holderFrom(r.Context()); h != nil {
			if err := s.admit(r.Context(), h); err != nil {
				responsewriters.ErrorNegotiated(err, serializer, schema.GroupVersion{}, w, r)
				return
			}
			if info, ok := request.RequestInfoFrom(r.Context()); ok && info.Verb == "watch" {
				watchCtx := r.Context()
				ctx, stop := s.EndWhen(watchCtx, func() bool { return !s.stillValid(watchCtx, h) })
				defer stop()
				r = r.WithContext(ctx)
			}
		}
		next.ServeHTTP(w, r)
	})
}

// stillValid repeats the checks of admit that need no read from etcd.
func (s *Service) stillValid(ctx context.Context, h *holder) bool {
	if h.record != nil && s.checkCertificate(h.certificate, h.record) != nil {
		return false
	}
	if h.token != nil {
		token, err := s.getToken(ctx, *h.secret, "0")
		// Once the token is used, a new watch must check its certificate.
		return err == nil && s.check(s.State.Cached(), tokenFacts(token)) == nil && (token.Status.UseTime == nil || h.record != nil)
	}
	_, trusted := s.Catalog.AuthorityOf(h.issuer.ID())
	return trusted
}

func (s *Service) admit(ctx context.Context, h *holder) (err error) {
	own := map[string]string{}
	switch {
	case h.err != nil:
		return h.err
	case h.secret != nil:
		if h.token, err = s.validToken(ctx, *h.secret); err != nil {
			return err
		}
		if h.token.Status.UseTime != nil {
			if h.record, h.certificate, err = s.certificateOf(ctx, h.token); err != nil {
				return err
			}
		}
		own[tokensResource], own[recordsResource] = h.token.Name, h.token.Status.SerialNumber
	default:
		if h.record, err = s.renewableRecord(ctx, *h.proof); err != nil {
			return err
		}
		own[recordsResource], h.certificate = h.record.Name, h.proof.Certificate
	}
	a, err := filters.GetAuthorizerAttributes(ctx)
	if err != nil {
		return err
	}
	ownName, limited := own[a.GetResource()]
	belongsToOther := limited && a.GetName() != ownName
	// Ask s.allows again, because a program that embeds the server can replace its authorizer.
	if belongsToOther || !s.allows(h, a) {
		return apierrors.NewForbidden(schema.GroupResource{Group: a.GetAPIGroup(), Resource: a.GetResource()}, a.GetName(), errors.New(denial))
	}
	return nil
}
