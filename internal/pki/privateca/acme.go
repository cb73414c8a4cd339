// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package privateca

import (
	"context"
	"fmt"
	"net"

	"k8s.io/apiserver/pkg/registry/rest"
	genericapiserver "k8s.io/apiserver/pkg/server"

	"github.com/pinnace-io/pinnace/internal/apiserver/serving"
	"github.com/pinnace-io/pinnace/internal/pki/acme"
	"github.com/pinnace-io/pinnace/internal/pki/etcdkeys"
	"github.com/pinnace-io/pinnace/internal/pki/grantstate"
	credentialstorage "github.com/pinnace-io/pinnace/internal/pki/registry/pki/acmecredential/storage"
)

func (s *Services) newACME() (*acme.Server, error) {
	client, err := s.client("acme")
	if err != nil {
		return nil, err
	}
	c := s.config
	config := acme.Config{
		URL: c.ACMEURL, ServingSigner: c.ACMEServingSigner, Group: c.Group, CSRGroup: c.CSRGroup, Catalog: s.catalog,
		Revocations: s.revocations, FindSigner: s.findSigner, Client: client, Clock: c.Clock, State: s.grants.Server,
		Etcd: c.Hold.KV, ListenerKey: c.Hold.Prefix + "acme-listener." + c.Group, ListenerChanged: func() { s.updateAuthorities() },
	}
	if !c.EmbeddedEtcd {
		// This is outside the group's keys, so that backups omit it.
		config.SharedEtcd, config.NoncePrefix = c.Etcd.KV, etcdkeys.Prefix(c.EtcdPrefix, "acme-nonces."+c.Group)
	}
	server := acme.New(config)
	s.grants.ReadDisputes = func(ctx context.Context) (grantstate.Disputes, error) {
		return server.ReadDisputes(ctx, etcdkeys.Prefix(c.EtcdPrefix, c.Group))
	}
	return server, nil
}

// extendACME must run after the endpoint of CertificateIssuances has its guards.
func (s *Services) extendACME(storage map[string]rest.Storage, config *genericapiserver.Config) error {
	accounts, hasAccounts := storage["acmeaccounts"].(acme.Storage)
	orders, hasOrders := storage["acmeorders"].(acme.Storage)
	records, hasRecords := storage[etcdkeys.Records].(rest.Getter)
	issuances, hasIssuances := storage["certificateissuances"].(rest.Creater)
	if s.config.ACMEURL != nil && (!hasAccounts || !hasOrders || !hasRecords || !hasIssuances || storage["acmecredentials"] == nil) {
		return fmt.Errorf("--acme-url needs the storage of all kinds in %s", s.config.Group)
	}
	backend := acme.Backend{
		Accounts: accounts, Orders: orders, Records: records, Issuances: issuances, Authorizer: config.Authorization.Authorizer,
		AuditSink: config.AuditBackend, AuditPolicy: config.AuditPolicyRuleEvaluator,
		CheckKeys: func() error { return nil },
	}
	if s.enrollment != nil {
		ready := s.ReadyCheck()
		backend.CheckKeys = func() error { return ready.Check(nil) }
	}
	return extend(storage, "acmecredentials", func(generated *credentialstorage.REST) rest.Storage {
		return s.acme.Attach(generated, backend)
	})
}

// listenerProblem returns what the status of a CA says about the ACME listener. All CAs report that its signer is missing.
func (s *Services) listenerProblem(authority string) error {
	if signer := s.findSigner(s.config.ACMEServingSigner); signer != nil && signer.Authority() != authority {
		return nil
	}
	return s.acme.ListenerProblem()
}

// ACMEListener returns the listener for ACME. The caller must also start RunACME.
func (s *Services) ACMEListener(listener net.Listener) serving.Listener {
	return s.acme.Listener(listener)
}

// RunACME maintains that listener until ctx is done.
func (s *Services) RunACME(ctx context.Context) {
	s.revocations.WaitLoaded(ctx)
	s.acme.Run(ctx)
}
