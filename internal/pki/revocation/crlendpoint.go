// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"context"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const pemContentType = "application/x-pem-file"

// Subresource returns the storage for the certificateauthorities/crl subresource in the given API group.
func (c *CRLs) Subresource(group string) rest.Storage {
	return crlEndpoint{crls: c, resource: schema.GroupResource{Group: group, Resource: "certificateauthorities"}}
}

// crlEndpoint is a rest.Connecter because its response is not an API object.
type crlEndpoint struct {
	crls     *CRLs
	resource schema.GroupResource
}

var _ interface {
	rest.Connecter
	rest.StorageMetadata
} = crlEndpoint{}

func (crlEndpoint) New() runtime.Object                               { return &pkiv1alpha1.CertificateAuthority{} }
func (crlEndpoint) Destroy()                                          {}
func (crlEndpoint) ConnectMethods() []string                          { return []string{http.MethodGet} }
func (crlEndpoint) NewConnectOptions() (runtime.Object, bool, string) { return nil, false, "" }
func (crlEndpoint) ProducesMIMETypes(string) []string                 { return []string{pemContentType} }
func (crlEndpoint) ProducesObject(string) any                         { return "" }

func (e crlEndpoint) Connect(ctx context.Context, name string, _ runtime.Object, _ rest.Responder) (http.Handler, error) {
	authority, found := e.crls.Catalog.Get(name)
	if !found {
		return nil, apierrors.NewNotFound(e.resource, name)
	}
	if err := authority.CheckCRL(); err != nil {
		return nil, apierrors.NewServiceUnavailable(err.Error())
	}
	var body, versions []byte
	for _, key := range authority.Ring.Keys {
		crl, err := e.crls.get(ctx, key)
		switch {
		case errors.Is(err, keyring.ErrNoCRLSign) && key.Phase != keyring.Active,
			errors.Is(err, certs.ErrKeyUnavailable) && key.Phase == keyring.Pending:
			continue // no client can depend on that CRL
		case errors.Is(err, errNotCurrent), errors.Is(err, certs.ErrKeyUnavailable):
			return nil, apierrors.NewServiceUnavailable(fmt.Sprintf("key %s: %v", key.ID(), err))
		case errors.Is(err, keyring.ErrNoCRLSign):
			return nil, apierrors.NewBadRequest(fmt.Sprintf("CA %q has no CRL: %v", name, err))
		case err != nil:
			return nil, err
		}
		body = append(body, pem.EncodeToMemory(&pem.Block{Type: "X509 CRL", Bytes: crl.der})...)
		versions = append(versions, crl.version...)
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		serveCRL(w, r, pemContentType, certs.Hash(versions), body)
	}), nil
}
