// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package privateca assembles the private CA as a feature of the server: the signers, the pki.pinnace.dev API with its records,
// revocations and CRLs, ACME, and in standalone mode enrollment. It also ties the CA keys to the database.
package privateca

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/registry/generic"

	"github.com/pinnace-io/pinnace/internal/apiserver/replacement"
	"github.com/pinnace-io/pinnace/internal/apiserver/serving"
	"github.com/pinnace-io/pinnace/internal/pki/etcdkeys"
	"github.com/pinnace-io/pinnace/internal/pki/grantstate"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
	"github.com/pinnace-io/pinnace/internal/server"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// Config holds the settings of the private CA.
type Config struct {
	// SignersFile is the path of a SignersConfiguration. If it is empty, a standalone server has the built-in signers, and an
	// aggregated one has none. SignersFileSet is true if that was chosen explicitly.
	SignersFile    string
	SignersFileSet bool
	// KeyProgramDir holds the programs that sign with external keys. It may be empty.
	KeyProgramDir string
	// Retention is how long records and revocations are kept after their certificate expires.
	Retention time.Duration
	// ShortenRenewed is passed to the cleaner.
	ShortenRenewed bool
	// CRLAddress is empty if CRLs have no listener.
	CRLAddress  string
	CRLLifetime time.Duration
	// ACMEURL is nil if ACME is off. ACMEServingSigner issues the certificate of its listener.
	ACMEURL                        *url.URL
	ACMEAddress, ACMEServingSigner string

	// IgnoreLosses lets the keys and the database come and go separately, as those of a test server do.
	IgnoreLosses bool
	// ApproveNodes and OnlyKubernetesSigners make the built-in signers those of a cluster. SignersFile is then for another server.
	ApproveNodes, OnlyKubernetesSigners bool
}

// Feature returns the private CA. A server without the pki.pinnace.dev group gets only the guards of its own CA.
func Feature(c Config) server.Feature {
	return server.Feature{Configure: describeGroup, CheckDataDir: c.checkDataDir, AroundOwnCA: c.checkOwnCA, New: c.newParts}
}

// describeGroup ties pki.pinnace.dev to the CSRs, and keeps a missing permission from blocking a revocation.
func describeGroup(s *server.Settings) error {
	for i, group := range s.Available {
		if group.Name == pkiv1alpha1.GroupName {
			s.Available[i].ServedWith, s.Available[i].Essential = &certificatesv1.SchemeGroupVersion, true
		}
	}
	return nil
}

func (c Config) newParts(ctx context.Context, core *server.Core) (parts server.Parts, err error) {
	var guards []admission.Interface
	if core.OwnCA != nil {
		guards = append(guards, replacement.Guard{Latest: core.OwnCA.Replacement})
	}
	groups, served, err := c.servedGroups(core)
	if err != nil {
		return server.Parts{}, err
	} else if !served {
		return server.Parts{AfterPlugins: afterPlugins(guards)}, checkNoRevocations(ctx, core.Database)
	}
	if c.ACMEURL != nil {
		// The ACME listener has no certificate yet. The loopback certificate, which comes first, has the same type of key.
		if err := serving.CheckTLS12(ctx, core.Generic.SecureServing, core.Generic.SecureServing.SNICerts[0]); err != nil {
			return server.Parts{}, fmt.Errorf("--acme-url: %w", err)
		}
	}
	state, err := c.openState(ctx, core)
	if err != nil {
		return server.Parts{}, err
	}
	s, err := newServices(c, core, groups, state)
	if err != nil {
		return server.Parts{}, err
	}
	listeners, err := s.listen(ctx)
	defer func() {
		for _, listener := range listeners {
			if err != nil {
				_ = listener.Close() // it has served nothing
			}
		}
	}()
	if err != nil {
		return server.Parts{}, err
	}

	if core.Settings.Standalone != nil {
		if parts, err = s.newAccessControl(ctx); err != nil {
			return server.Parts{}, err
		}
	}
	// The stamp follows the named plugins, because those can change a grant.
	stamp := grantstate.Admission{Server: s.grants.Server, BootstrapTokens: parts.BootstrapTokens != nil}
	parts.AfterPlugins = afterPlugins(slices.Insert(guards, 0, admission.Interface(stamp)))
	parts.NearEtcd = func(d generic.StorageDecorator) generic.StorageDecorator {
		return rollback.WithMarkers(d, core.Backend.KV(), core.Settings.EtcdPrefix())
	}
	parts.ExtendEndpoints, parts.BeforeServing = s.extendEndpoints, s.checkChangedCAFiles
	parts.PostStartHooks = []server.PostStartHook{{Name: "load-certificate-revocations", Run: s.loadRevocations}}
	parts.Tasks = append(parts.Tasks, state.steadyClock.Run, s.cleaner.Run)
	if c.ACMEURL != nil {
		parts.Tasks = append(parts.Tasks, s.runACME)
	}
	parts.Listeners = listeners
	// The leader must not sign with a key whose retirement it may have missed.
	parts.Signers, err = s.newSigners(ctx, parts.ReadyChecks)
	return parts, err
}

func afterPlugins(steps []admission.Interface) func(server.Plugins) (admission.Interface, error) {
	return func(server.Plugins) (admission.Interface, error) { return admission.NewChainHandler(steps...), nil }
}

// groups holds the names under which the server serves pki.pinnace.dev and certificates.k8s.io.
type groups struct{ pki, csr schema.GroupVersion }

// servedGroups fails if the settings need a group that the server lacks.
func (c Config) servedGroups(core *server.Core) (_ groups, served bool, _ error) {
	pki, noPKI := core.ServedAs(schema.GroupVersion(pkiv1alpha1.GroupVersion))
	csr, noCSRs := core.ServedAs(certificatesv1.SchemeGroupVersion)
	switch {
	case noPKI == nil && noCSRs == nil:
		return groups{pki: pki, csr: csr}, true, nil
	case noPKI == nil: // its endpoints would have no guards
		return groups{}, false, fmt.Errorf("%s cannot be served without %s", pki.Group, certificatesv1.GroupName)
	case c.CRLAddress != "":
		return groups{}, false, errors.New("--crl-address: this server does not serve CSRs")
	case c.ACMEURL != nil:
		return groups{}, false, errors.New("--acme-url: this server does not serve CSRs")
	case c.SignersFile != "" && core.Settings.Aggregated != nil:
		return groups{}, false, fmt.Errorf("--signers-config: %w", cmp.Or(noCSRs, noPKI))
	}
	return groups{}, false, nil
}

// checkNoRevocations is for a server without the private CA, at which a revoked certificate could log in again.
func checkNoRevocations(ctx context.Context, db server.Database) error {
	if db.Settings.Standalone == nil {
		return nil // the host authenticates the clients
	}
	ctx, cancel := context.WithTimeout(ctx, db.Settings.ServerRun.RequestTimeout)
	defer cancel()
	prefix := etcdkeys.Prefix(db.Settings.EtcdPrefix(), pkiv1alpha1.GroupName+"/"+etcdkeys.Revocations)
	found, err := db.Backend.KV().Get(ctx, prefix, clientv3.WithPrefix(), clientv3.WithCountOnly())
	if err != nil {
		return fmt.Errorf("looking for revocations: %w", err)
	}
	if found.Count > 0 {
		return fmt.Errorf("the database has revoked certificates, which could log in to a server without %s: "+
			"do not set OmitBuiltinAPIs, or use another --data-dir and --etcd-prefix", pkiv1alpha1.GroupName)
	}
	return nil
}

// listen opens the listeners for CRLs and ACME. After an error, it returns those that it has opened.
func (s *services) listen(ctx context.Context) (listeners []serving.Listener, _ error) {
	if address := s.config.CRLAddress; address != "" {
		listener, err := new(net.ListenConfig).Listen(ctx, "tcp", address)
		if err != nil {
			return nil, fmt.Errorf("--crl-address: %w", err)
		}
		listeners = append(listeners, s.crls.Listener(listener))
	}
	if s.config.ACMEURL != nil {
		listener, err := new(net.ListenConfig).Listen(ctx, "tcp", s.config.ACMEAddress)
		if err != nil {
			return listeners, fmt.Errorf("--acme-url: %w; to listen elsewhere, set --acme-address", err)
		}
		listeners = append(listeners, s.acme.Listener(listener))
	}
	return listeners, nil
}
