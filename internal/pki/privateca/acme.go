// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package privateca

import (
	"context"
	"fmt"

	"k8s.io/apiserver/pkg/registry/rest"
	genericapiserver "k8s.io/apiserver/pkg/server"

	"github.com/pinnace-io/pinnace/internal/pki/acme"
	"github.com/pinnace-io/pinnace/internal/pki/etcdkeys"
	"github.com/pinnace-io/pinnace/internal/pki/grantstate"
	credentialstorage "github.com/pinnace-io/pinnace/internal/pki/registry/pki/acmecredential/storage"
)

func (s *services) newACME() (*acme.Server, error) {
	client, err := s.client("acme")
	if err != nil {
		return nil, err
	}
	c, core := s.config, s.core
	config := acme.Config{
		URL: c.ACMEURL, ServingSigner: c.ACMEServingSigner, Group: s.groups.pki.Group, CSRGroup: s.groups.csr.Group, Catalog: s.catalog,
		Revocations: s.revocations, FindSigner: s.findSigner, Client: client, Clock: core.Settings.Clock, State: s.grants.Server,
		Etcd: s.hold.KV, ListenerKey: s.hold.Prefix + "acme-listener." + s.groups.pki.Group, ListenerChanged: func() { s.updateAuthorities() },
	}
	if !core.Settings.Embedded() {
		// This is outside the group's keys, so that backups omit it.
		config.SharedEtcd, config.NoncePrefix = core.Backend.KV, etcdkeys.Prefix(core.Settings.EtcdPrefix(), "acme-nonces."+s.groups.pki.Group)
	}
	server := acme.New(config)
	s.grants.ReadDisputes = func(ctx context.Context) (grantstate.Disputes, error) {
		return server.ReadDisputes(ctx, etcdkeys.Prefix(core.Settings.EtcdPrefix(), s.groups.pki.Group))
	}
	return server, nil
}

// extendACME turns orders into requests to the guarded endpoint of CertificateIssuances.
func (s *services) extendACME(storage map[string]rest.Storage, guarded rest.Storage, config *genericapiserver.Config) error {
	accounts, hasAccounts := storage["acmeaccounts"].(acme.Storage)
	orders, hasOrders := storage["acmeorders"].(acme.Storage)
	records, hasRecords := storage[etcdkeys.Records].(rest.Getter)
	issuances, hasIssuances := guarded.(rest.Creater)
	if s.config.ACMEURL != nil && (!hasAccounts || !hasOrders || !hasRecords || !hasIssuances || storage["acmecredentials"] == nil) {
		return fmt.Errorf("--acme-url needs the storage of all kinds in %s", s.groups.pki.Group)
	}
	backend := acme.Backend{
		Accounts: accounts, Orders: orders, Records: records, Issuances: issuances, Authorizer: config.Authorization.Authorizer,
		AuditSink: config.AuditBackend, AuditPolicy: config.AuditPolicyRuleEvaluator,
		CheckKeys: func() error { return nil },
	}
	if s.enrollment != nil {
		ready := s.enforcer.ReadyCheck()
		backend.CheckKeys = func() error { return ready.Check(nil) }
	}
	return extend(storage, "acmecredentials", func(generated *credentialstorage.REST) rest.Storage {
		return s.acme.Attach(generated, backend)
	})
}

// listenerProblem returns what the status of a CA says about the ACME listener. All CAs report that its signer is missing.
func (s *services) listenerProblem(authority string) error {
	if signer := s.findSigner(s.config.ACMEServingSigner); signer != nil && signer.Authority() != authority {
		return nil
	}
	return s.acme.ListenerProblem()
}

// runACME maintains the listener for ACME until ctx is done.
func (s *services) runACME(ctx context.Context) {
	s.revocations.WaitLoaded(ctx)
	s.acme.Run(ctx)
}
