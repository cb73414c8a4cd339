// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package records

import (
	"context"
	"crypto/x509"
	"slices"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/pki/registry/pki/issuedcertificate"
	recordstorage "github.com/pinnace-io/pinnace/internal/pki/registry/pki/issuedcertificate/storage"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// Tables shows StateRetired in the tables of IssuedCertificates. It is safe for concurrent use.
type Tables struct {
	// CAs returns the certificate of each CA key, or none if some are unknown.
	CAs   func() []*x509.Certificate
	Clock clock.PassiveClock

	mu sync.Mutex
	// issuers is kept until the CAs change, because a watch converts each record by itself.
	issuers IssuerSet
}

// Endpoint wraps a generated endpoint of IssuedCertificates. It leaves one that a custom server has replaced as it is.
func (t *Tables) Endpoint(endpoint rest.Storage) rest.Storage {
	switch generated := endpoint.(type) {
	case *recordstorage.REST:
		return TableEndpoint{REST: generated, tables: t}
	case *recordstorage.StatusREST:
		return statusTableEndpoint{StatusREST: generated, tables: t}
	}
	return endpoint
}

// TableEndpoint is the endpoint of IssuedCertificates, with the tables.
type TableEndpoint struct {
	*recordstorage.REST
	tables *Tables
}

// ConvertToTable implements rest.TableConvertor.
func (e TableEndpoint) ConvertToTable(ctx context.Context, obj, options runtime.Object) (*metav1.Table, error) {
	return e.tables.convert(ctx, e.REST, obj, options)
}

type statusTableEndpoint struct {
	*recordstorage.StatusREST
	tables *Tables
}

// ConvertToTable implements rest.TableConvertor.
func (e statusTableEndpoint) ConvertToTable(ctx context.Context, obj, options runtime.Object) (*metav1.Table, error) {
	return e.tables.convert(ctx, e.StatusREST, obj, options)
}

func (t *Tables) convert(ctx context.Context, generated rest.TableConvertor, obj, options runtime.Object) (*metav1.Table, error) {
	table, err := generated.ConvertToTable(ctx, obj, options)
	if err != nil {
		return nil, err
	}
	issuers, now := t.currentIssuers(), t.Clock.Now()
	for _, row := range table.Rows {
		if record, ok := row.Object.Object.(*pkiv1alpha1.IssuedCertificate); ok && issuers.StateOf(record, now) == StateRetired {
			row.Cells[issuedcertificate.StateColumn] = string(StateRetired)
		}
	}
	return table, nil
}

func (t *Tables) currentIssuers() IssuerSet {
	cas := t.CAs()
	t.mu.Lock()
	defer t.mu.Unlock()
	if !slices.EqualFunc(t.issuers, cas, func(issuer Issuer, ca *x509.Certificate) bool { return issuer.certificate.Equal(ca) }) {
		t.issuers = nil
		for _, ca := range cas {
			t.issuers = append(t.issuers, newIssuer(pkiv1alpha1.AuthorityKey{ID: certs.KeyID(ca), Subject: Name(ca.RawSubject)}, ca))
		}
	}
	return t.issuers
}
