// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controller

import (
	"context"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/audit"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/warning"
	"k8s.io/client-go/util/retry"
	"k8s.io/klog/v2"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/certs/x509name"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/keyprogram"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	"github.com/pinnace-io/pinnace/internal/printable"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const (
	pemContentType = "application/x-pem-file"
	// These limits bound the signatures that one import checks.
	maxImportBytes        = 128 << 10
	maxImportCertificates = 20
)

// Intermediates serves the subresources "csr" and "import", which put a CA under another one. They are not fields of
// the spec, so that they need permissions of their own: whoever imports a root can issue certificates that clients trust.
type Intermediates struct {
	Group   string
	Catalog *Catalog
	// Store is nil if this server does not run the signing controller.
	Store    Store
	Programs *keyprogram.Programs
	Clock    clock.PassiveClock
}

// Subresources returns the storage by subresource name.
func (i Intermediates) Subresources() map[string]rest.Storage {
	return map[string]rest.Storage{
		"csr":    pemEndpoint{[]string{"subject", "keyType", "newKey"}, i.csr},
		"import": pemEndpoint{[]string{"publishFor", "allowLogins"}, i.importChain},
	}
}

// change stores the key ring that a function derives from the current one. An error of that function is the user's.
func (i Intermediates) change(ctx context.Context, name string, derive func(Authority) (keyring.Ring, error)) (next keyring.Ring, _ error) {
	if i.Store == nil {
		return next, apierrors.NewBadRequest("this server does not run the signing controller")
	}
	err := retry.OnError(retry.DefaultBackoff, func(err error) bool { return errors.Is(err, keyring.ErrConflict) }, func() (err error) {
		if err := i.Store.Refresh(ctx); err != nil {
			return err
		}
		authority, found := i.Catalog.Get(name)
		if !found {
			return apierrors.NewNotFound(schema.GroupResource{Group: i.Group, Resource: "certificateauthorities"}, name)
		}
		if err := authority.CheckSuspended(); err != nil {
			return err
		}
		if next, err = derive(authority); errors.Is(err, certs.ErrKeyUnavailable) {
			return err
		} else if err != nil {
			return apierrors.NewBadRequest(err.Error())
		}
		return i.Store.Update(ctx, name, next)
	})
	switch _, isStatus := err.(apierrors.APIStatus); {
	case err == nil, isStatus:
		return next, err
	case errors.Is(err, ErrUnusable):
		return next, apierrors.NewBadRequest(keyprogram.Describe(err))
	}
	return next, apierrors.NewServiceUnavailable(keyprogram.Describe(err))
}

func (i Intermediates) csr(ctx context.Context, name string, query url.Values, _ []byte) ([]byte, error) {
	options := CSROptions{NewKey: query.Get("newKey") == "true"}
	if text := query.Get("keyType"); text != "" {
		options.KeyType, _ = certs.ParseKeyType(text)
		if !slices.Contains(certs.KeyTypeNames(), text) {
			return nil, apierrors.NewBadRequest(fmt.Sprintf("keyType must be one of %q", certs.KeyTypeNames()))
		}
	}
	if text := query.Get("subject"); text != "" {
		subject, err := x509name.ParseSubject(text)
		if err == nil {
			options.Subject, err = subject.Marshal()
		}
		if err != nil {
			return nil, apierrors.NewBadRequest(fmt.Sprintf("invalid subject: %v; the form is CN=Issuing CA,O=Example", err))
		}
	}
	ring, err := i.change(ctx, name, func(authority Authority) (_ keyring.Ring, err error) {
		if key := authority.Config.ExternalKey; key != nil && !authority.FromFiles() {
			if options.External, err = i.Programs.Open(ctx, key.Program, key.Name); err != nil {
				return keyring.Ring{}, fmt.Errorf("%w: %w", certs.ErrKeyUnavailable, err)
			}
		}
		return authority.Requested(options)
	})
	if err != nil {
		return nil, err
	}
	id := ring.Request.ID()
	if ring.Has(id) {
		warning.AddWarning(ctx, "", fmt.Sprintf("this CSR renews key %s; for a new key, change externalKey.name first", id))
	}
	audit.AddAuditAnnotation(ctx, "pki.pinnace.dev/key-id", id)
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: ring.Request.CSR}), nil
}

// importChain responds with the chain as it was stored.
func (i Intermediates) importChain(ctx context.Context, name string, query url.Values, body []byte) ([]byte, error) {
	var publishFor *time.Duration
	if text := query.Get("publishFor"); text != "" {
		parsed, err := time.ParseDuration(text)
		publishFor = &parsed
		if err != nil || parsed < 0 {
			return nil, apierrors.NewBadRequest("publishFor must be a duration that is not negative, such as 24h")
		}
	}
	certificates, _, err := userfile.Certificates(body)
	if err != nil {
		return nil, apierrors.NewBadRequest(err.Error())
	} else if len(certificates) > maxImportCertificates {
		return nil, apierrors.NewBadRequest(fmt.Sprintf("an import can have at most %d certificates", maxImportCertificates))
	}
	var id string
	var before Authority
	ring, err := i.change(ctx, name, func(authority Authority) (next keyring.Ring, err error) {
		before = authority
		next, id, err = authority.Imported(certificates, publishFor, i.Clock.Now())
		for n, key := range next.Keys {
			if key.ID() == id && query.Get("allowLogins") == "true" {
				next.Keys[n].AllowLogins = true
			}
		}
		return next, err
	})
	if err != nil {
		return nil, err
	}
	key, _ := ring.Key(id)
	for _, certificate := range certificates {
		if !slices.ContainsFunc(key.Chain, certificate.Equal) {
			warning.AddWarning(ctx, "", fmt.Sprintf("ignored %q, which is not part of the chain", certrecords.Name(certificate.RawSubject)))
		}
	}
	i.warnAboutConsequences(ctx, before, key)
	root := certs.KeyID(key.Root())
	audit.AddAuditAnnotations(ctx, "pki.pinnace.dev/key-id", id, "pki.pinnace.dev/root-key-id", root)
	klog.FromContext(ctx).Info("Imported the certificate of a CA key", "authority", name, "key", id, "rootKey", root)
	return userfile.EncodeCertificates(key.Chain...), nil
}

// warnAboutConsequences says what else the import of a key has changed.
func (i Intermediates) warnAboutConsequences(ctx context.Context, before Authority, key keyring.Key) {
	if previous, known := before.Ring.Key(key.ID()); known && key.NotAfter().Before(previous.NotAfter()) {
		warning.AddWarning(ctx, "", fmt.Sprintf("this certificate shortens the CA from %s to %s", printable.Time(previous.NotAfter()), printable.Time(key.NotAfter())))
	}
	isSameRoot := func(root *x509.Certificate) bool { return certs.KeyID(root) == certs.KeyID(key.Root()) }
	if slices.ContainsFunc(before.Ring.Roots(), isSameRoot) {
		return
	}
	for _, other := range i.Catalog.All() {
		if other.Name != before.Name && slices.ContainsFunc(other.Ring.Roots(), isSameRoot) {
			warning.AddWarning(ctx, "", fmt.Sprintf("CA %s has the same root, so whoever trusts its bundle now also accepts the certificates of CA %s, "+
				"and the other way round; to keep them apart, give them different name constraints or roots", other.Name, before.Name))
		}
	}
}

// pemEndpoint is a rest.Connecter because neither its request nor its response is an API object.
type pemEndpoint struct {
	parameters []string
	serve      func(ctx context.Context, name string, query url.Values, body []byte) ([]byte, error)
}

func (pemEndpoint) New() runtime.Object                               { return &pkiv1alpha1.CertificateAuthority{} }
func (pemEndpoint) Destroy()                                          {}
func (pemEndpoint) ConnectMethods() []string                          { return []string{http.MethodPost} }
func (pemEndpoint) NewConnectOptions() (runtime.Object, bool, string) { return nil, false, "" }
func (pemEndpoint) ProducesMIMETypes(string) []string                 { return []string{pemContentType} }
func (pemEndpoint) ProducesObject(string) any                         { return "" }

func (e pemEndpoint) Connect(ctx context.Context, name string, _ runtime.Object, responder rest.Responder) (http.Handler, error) {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		response, err := e.respond(ctx, name, r)
		if err != nil {
			responder.Error(err)
			return
		}
		w.Header().Set("Content-Type", pemContentType)
		_, _ = w.Write(response) // fails only if the client is gone
	}), nil
}

func (e pemEndpoint) respond(ctx context.Context, name string, r *http.Request) ([]byte, error) {
	query := r.URL.Query()
	for parameter := range query { // ignoring dryRun would change the CA
		if parameter != "timeout" && !slices.Contains(e.parameters, parameter) {
			return nil, apierrors.NewBadRequest(fmt.Sprintf("parameter %.50q is not one of %q", parameter, e.parameters))
		}
	}
	body, err := io.ReadAll(io.LimitReader(r.Body, maxImportBytes+1))
	if err != nil {
		return nil, apierrors.NewBadRequest("the request is incomplete")
	} else if len(body) > maxImportBytes {
		return nil, apierrors.NewRequestEntityTooLargeError(fmt.Sprintf("the limit is %d bytes", maxImportBytes))
	}
	return e.serve(ctx, name, query, body)
}
