// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package grants

import (
	"context"
	"fmt"
	"hash/crc32"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	metainternalversion "k8s.io/apimachinery/pkg/apis/meta/internalversion"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const (
	// snapshotLifetime is how long one reading of the watch caches serves all checks, unless a CA or a revocation changes.
	snapshotLifetime = time.Second
	// The ETag of a machine that keeps CRLs changes crlReadsPerLifetime times before one expires, and at least once per maxCRLPeriod.
	crlReadsPerLifetime = 12
	maxCRLPeriod        = 24 * time.Hour
	// settlingTime is how long other replicas may still have the previous keys. The ETag changes again after that, in
	// case the machine has read from such a replica.
	settlingTime = 2 * keyring.MaxStaleness
	// maxCheckQueryBytes bounds the work for a request, which anyone can send.
	maxCheckQueryBytes = 16 << 10
)

// CheckedRevocations is what a Checker needs of this replica's copy of the revocations.
type CheckedRevocations interface {
	// Check fails if the copy may be out of date.
	Check() error
	SerialRevoked(serial string) bool
	LastRevision(issuer []byte) int64
	// Changed returns a channel that is closed by the next change.
	Changed() <-chan struct{}
}

// Checker tells idle machines whether anything that they keep in files has changed. It reads only memory, and reveals
// nothing but hashes and what a CRL has.
type Checker struct {
	Catalog     *cacontroller.Catalog
	Revocations CheckedRevocations
	CRLLifetime time.Duration
	Clock       clock.PassiveClock
	// Bundles and Authorities are the storage of ClusterTrustBundles and CertificateAuthorities. If one is nil,
	// there are no checks, and machines watch instead.
	Bundles, Authorities rest.Lister

	mu      sync.Mutex
	current snapshot
	// readAt is when the last attempt to update current ended, and err is its result.
	readAt time.Time
	err    error
	// sources are the versions that were read then.
	sources sources
}

type sources struct {
	catalog     int64
	revocations <-chan struct{}
}

// snapshot holds the versions of what machines read. They derive from content, so that all replicas agree on them.
type snapshot struct {
	// keys covers the keys of all CAs, and keysChangedAt is when this replica saw a change.
	keys          string
	keysChangedAt time.Time
	// roots and crls are by signer name, which can be a wildcard.
	roots, crls map[string]string
}

// Handler serves enrollauth.CheckPath, and passes other requests to next. It runs before authentication.
func (c *Checker) Handler(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != enrollauth.CheckPath || r.Method != http.MethodGet || len(r.URL.RawQuery) > maxCheckQueryBytes ||
			c.Bundles == nil || c.Authorities == nil {
			next.ServeHTTP(w, r)
			return
		}
		w.Header().Set("Cache-Control", "no-cache, private")
		if r.ProtoMajor > 1 { // as for other anonymous requests. With HTTP/1.1, the renewal can follow on this connection.
			w.Header().Set("Connection", "close")
		}
		check := enrollauth.ParseCheck(r.URL.Query())
		switch tag, err := c.tag(r.Context(), check); {
		case err != nil: // omit the cause, which can have etcd's address
			http.Error(w, "this replica is not current", http.StatusServiceUnavailable)
		case c.Revocations.SerialRevoked(check.Serial):
			w.WriteHeader(http.StatusGone)
		// A proxy that compresses responses makes their ETags weak.
		case strings.Contains(r.Header.Get("If-None-Match"), tag):
			w.Header().Set("ETag", tag)
			w.WriteHeader(http.StatusNotModified)
		default:
			w.Header().Set("ETag", tag)
		}
	})
}

func (c *Checker) tag(ctx context.Context, check enrollauth.Check) (string, error) {
	if err := c.Revocations.Check(); err != nil {
		return "", err
	}
	s, err := c.snapshot(ctx)
	if err != nil {
		return "", err
	}
	now := c.Clock.Now()
	var periodStart int64
	if len(check.CRLs) > 0 {
		// Each machine's periods start at another time.
		offset := time.Duration(crc32.ChecksumIEEE([]byte(check.Seed))) * time.Millisecond
		periodStart = now.Add(offset).Truncate(min(maxCRLPeriod, c.CRLLifetime/crlReadsPerLifetime)).Unix()
	}
	content := fmt.Appendln(nil, s.keys, now.Sub(s.keysChangedAt) < settlingTime, periodStart)
	for _, signer := range check.Roots {
		content = fmt.Appendln(content, s.roots[signer], s.roots[certificates.SignerWildcard(signer)])
	}
	for _, signer := range check.CRLs {
		content = fmt.Appendln(content, s.crls[signer], s.crls[certificates.SignerWildcard(signer)], c.CRLLifetime)
	}
	return `"` + certs.Hash(content) + `"`, nil
}

func (c *Checker) snapshot(ctx context.Context) (snapshot, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if latest := (sources{c.Catalog.Version(), c.Revocations.Changed()}); latest != c.sources || time.Since(c.readAt) >= snapshotLifetime {
		c.sources = latest
		c.err = c.update(context.WithoutCancel(ctx))
		c.readAt = time.Now()
	}
	return c.current, c.err
}

func (c *Checker) update(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(requestctx.WithServerUser(ctx), snapshotLifetime)
	defer cancel()
	bundles, err := c.Bundles.List(ctx, &metainternalversion.ListOptions{ResourceVersion: "0"})
	if err != nil {
		return err
	}
	authorities, err := c.Authorities.List(ctx, &metainternalversion.ListOptions{ResourceVersion: "0"})
	if err != nil {
		return err
	}
	s := snapshot{keysChangedAt: c.current.keysChangedAt, roots: map[string]string{}, crls: map[string]string{}}
	for _, bundle := range bundles.(*certificatesv1.ClusterTrustBundleList).Items {
		signer := bundle.Spec.SignerName
		if strings.HasSuffix(signer, "/"+pkiv1alpha1.WildcardSignerPath) {
			signer = certificates.SignerWildcard(signer)
		}
		s.roots[signer] += certs.Hash([]byte(bundle.Spec.TrustBundle))
	}
	var keys []byte
	for _, authority := range authorities.(*pkiv1alpha1.CertificateAuthorityList).Items {
		for _, key := range authority.Status.Keys {
			keys = fmt.Appendln(keys, key.ID, key.Phase)
		}
	}
	for _, authority := range c.Catalog.All() {
		crl := authority.Name
		for _, key := range authority.Ring.Keys {
			keys = append(keys, key.Certificate().Raw...)
			crl = fmt.Sprintln(crl, c.Revocations.LastRevision(key.Certificate().RawSubject))
		}
		for _, signer := range slices.Concat(authority.Signers, authority.PodSigners) {
			s.crls[signer.Name] = crl
		}
	}
	s.keys = certs.Hash(keys)
	if c.current.keys != "" && s.keys != c.current.keys {
		s.keysChangedAt = c.Clock.Now()
	}
	c.current = s
	return nil
}
