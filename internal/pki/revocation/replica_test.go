// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"context"
	"crypto"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	"k8s.io/klog/v2"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/kube/storageargs"
	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	revocationstorage "github.com/pinnace-io/pinnace/internal/pki/registry/pki/certificaterevocation/storage"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/generated/clientset/fake"
)

const (
	webSigner     = "example.com/web"
	apiSigner     = "example.com/api"
	keyCompromise = pkiv1alpha1.ReasonKeyCompromise
)

type spec = pkiv1alpha1.CertificateRevocationSpec

// replica is a test server on a fake external etcd. Its CAs are the built-in CA, a CA "web" with two signers, and a client CA.
type replica struct {
	*testing.T
	Config
	// The recordEtcd has a copy of each record, for the index.
	etcd, recordEtcd *fakeEtcd
	endpoint         rest.Creater
	own, web, client certs.CA
	// deniedSigner is the only signer whose certificates the user is not authorized to revoke.
	deniedSigner string
}

// withReplica runs test in a synctest bubble, after the replica has loaded its revocations.
func withReplica(t *testing.T, test func(*replica)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		r := &replica{T: t, etcd: &fakeEtcd{}, recordEtcd: &fakeEtcd{}}
		r.own, r.web, r.client = r.newCA("own"), r.newCA("web"), r.newCA("client")
		clientCA, err := dynamiccertificates.NewStaticCAContent("client", userfile.EncodeCertificates(r.client.Chain...))
		require.NoError(t, err)
		own := r.ring(r.own)
		r.Config = Config{
			Catalog: &cacontroller.Catalog{Own: func() keyring.Ring { return own }}, Mirror: NewMirror(false), ClientCA: clientCA,
			Records: certrecords.Client{API: fake.NewSimpleClientset().PKIV1alpha1().IssuedCertificates()}, Clock: clocktesting.NewFakePassiveClock(time.Now()),
			GrantsLogins: func([]*x509.Certificate) bool { return false },
			StoppedBy:    func(context.Context, ...string) ([]string, error) { return nil, nil },
			Authorizer: authorizer.AuthorizerFunc(func(_ context.Context, a authorizer.Attributes) (authorizer.Decision, string, error) {
				if a.GetVerb() != "revoke" || a.GetName() == r.deniedSigner || strings.HasSuffix(a.GetName(), "/*") {
					return authorizer.DecisionDeny, "", nil
				}
				return authorizer.DecisionAllow, "", nil
			}),
		}
		r.Index = NewIndex(r.Records, false)
		r.Catalog.Set(&signers.Configuration{
			Authorities: []signers.Authority{{Name: "web"}},
			Signers:     []signers.Signer{{SignerName: webSigner, Authority: "web"}, {SignerName: apiSigner, Authority: "web"}},
		}, map[string]keyring.Ring{"web": r.ring(r.web)})

		scheme, gv := runtime.NewScheme(), schema.GroupVersion(pkiv1alpha1.GroupVersion)
		scheme.AddKnownTypes(gv, &pkiv1alpha1.CertificateRevocation{})
		codec := serializer.NewCodecFactory(scheme).LegacyCodec(gv)
		options := generic.RESTOptions{
			StorageConfig: &storagebackend.ConfigForResource{Codec: codec}, ResourcePrefix: "pki.pinnace.dev/certificaterevocations",
			Decorator: storageargs.Fixed(fakeStorage{etcd: r.etcd, codec: codec}),
		}
		generated, err := revocationstorage.NewStorage(options, revocationstorage.Config{Scheme: scheme, GroupVersion: gv, Clock: r.Clock})
		require.NoError(t, err)
		r.endpoint = r.Endpoint(generated.CertificateRevocation).(rest.Creater)
		r.Mirror.Open(r.etcd, options)
		options.ResourcePrefix = "pki.pinnace.dev/issuedcertificates"
		r.Index.Open(r.recordEtcd, options)
		ctx, stop := context.WithCancel(klog.NewContext(t.Context(), logr.Discard()))
		var running sync.WaitGroup
		defer running.Wait()
		defer stop()
		running.Go(func() { r.Mirror.Run(ctx) })
		running.Go(func() { r.Index.Run(ctx) })
		r.Mirror.WaitLoaded(t.Context())
		test(r)
	})
}

func (r *replica) newKey() crypto.Signer {
	key, err := certs.GenerateKey()
	require.NoError(r, err)
	return key
}

func (r *replica) newCA(name string) certs.CA {
	ca, err := certs.NewRoot(certs.DefaultRoot(name, time.Now(), 0), r.newKey())
	require.NoError(r, err)
	return ca
}

func (r *replica) ring(ca certs.CA) keyring.Ring {
	ring, err := keyring.New(ca.Chain, ca.Signer)
	require.NoError(r, err)
	return ring
}

// issue returns a client certificate that is valid for a day. If signer is not empty, the certificate also gets a record.
func (r *replica) issue(ca certs.CA, key crypto.Signer, signer string, groups ...string) *x509.Certificate {
	leaf, err := ca.Issue(&x509.Certificate{Subject: pkix.Name{CommonName: "ann", Organization: groups}, NotAfter: time.Now().Add(24 * time.Hour)}, key.Public(), nil)
	require.NoError(r, err)
	if signer != "" {
		r.store(&pkiv1alpha1.IssuedCertificate{
			Name: serialOf(leaf),
			Spec: pkiv1alpha1.IssuedCertificateSpec{
				SerialNumber: serialOf(leaf), Certificate: leaf.Raw, NotAfter: metav1.NewTime(leaf.NotAfter), SignerName: signer, IssuedBy: user.APIServerUser,
			},
		})
	}
	return leaf
}

func (r *replica) store(record *pkiv1alpha1.IssuedCertificate) {
	_, err := r.Records.API.Create(r.Context(), record, metav1.CreateOptions{})
	require.NoError(r, err)
	encoded, err := json.Marshal(record)
	require.NoError(r, err)
	r.recordEtcd.put(recordPrefix+record.Name, encoded)
}

func (r *replica) revoke(s spec, dryRun ...string) error {
	ctx := request.WithUser(request.WithNamespace(r.Context(), ""), &user.DefaultInfo{Name: "admin"})
	_, err := r.endpoint.Create(ctx, &pkiv1alpha1.CertificateRevocation{Spec: s}, nil, &metav1.CreateOptions{DryRun: dryRun})
	return err
}

func (r *replica) wantRevoked(want bool, certificates ...*x509.Certificate) {
	r.Helper()
	for i, c := range certificates {
		if got := r.Mirror.Lookup(c) != nil; got != want {
			r.Errorf("certificate %d is revoked: %t, want %t", i, got, want)
		}
	}
}

func (r *replica) wantError(err error, part string) {
	r.Helper()
	if err == nil || !strings.Contains(err.Error(), part) {
		r.Errorf("got error %v, want one with %q", err, part)
	}
}

func serialOf(c *x509.Certificate) string { return certs.Serial(c.SerialNumber) }

func specOf(c *x509.Certificate, reason pkiv1alpha1.RevocationReason) spec {
	return spec{Certificate: string(userfile.EncodeCertificates(c)), Reason: reason}
}
