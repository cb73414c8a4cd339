// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/pki/csr/approver"
	"github.com/pinnace-io/pinnace/internal/pki/csr/cleaner"
	"github.com/pinnace-io/pinnace/internal/pki/csr/signer"
	"github.com/pinnace-io/pinnace/internal/pki/privateca"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
	"github.com/pinnace-io/pinnace/internal/pki/signersflag"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// configClock reads Config.Clock on every call, because callers may replace that clock until they call Complete.
type configClock struct{ config *Config }

func (c configClock) Now() time.Time                  { return c.config.Clock.Now() }
func (c configClock) Since(t time.Time) time.Duration { return c.config.Clock.Since(t) }

// checkSignersFlag is for standalone mode, because an aggregated server without the file has no signers.
func (c *Config) checkSignersFlag(ctx context.Context, hold rollback.Hold) error {
	o := c.options
	if o.Cluster != nil || o.Test.IgnoreLosses || !slices.ContainsFunc([]string{approver.Name, signer.Name, cleaner.Name}, o.RunsController) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, o.ServerRun.RequestTimeout)
	defer cancel()
	record := signersflag.Record{KV: hold.KV, StatePrefix: hold.Prefix, EtcdPrefix: o.Etcd.StorageConfig.Prefix}
	if o.SignersConfigFile == "" && !o.Certificates.SignersConfigSet {
		return record.Check(ctx)
	}
	return record.Save(ctx, o.SignersConfigFile)
}

func (c *Config) applyCertificateServices(ctx context.Context) error {
	o := c.options.Certificates
	served, err := c.servedAs(schema.GroupVersion(pkiv1alpha1.GroupVersion))
	csrs, csrErr := c.servedAs(certificatesv1.SchemeGroupVersion)
	if err != nil || csrErr != nil {
		if err == nil { // its endpoints would have no guards
			return fmt.Errorf("%s cannot be served without %s", served.Group, certificatesv1.GroupName)
		}
		if o.CRLAddress != "" {
			return errors.New("--crl-address: this server does not serve CSRs")
		} else if o.ACME.URL != "" {
			return errors.New("--acme-url: this server does not serve CSRs")
		}
		return nil
	}
	acmeURL, acmeAddress, err := o.ACME.Parse(c.options.SecureServing.BindAddress)
	if err != nil {
		return err
	}
	if external, ok := c.backend.(*etcd.External); ok {
		if err := external.CheckProgress(ctx); err != nil {
			return err
		}
	}
	hold, err := c.openHold(ctx)
	if err != nil {
		return err
	}
	if err := c.checkSignersFlag(ctx, hold); err != nil {
		return err
	}
	if err := c.openSteadyClock(ctx, hold); err != nil {
		return err
	}
	c.certificates, err = privateca.New(privateca.Config{
		Group:             served.Group,
		CSRGroup:          csrs.Group,
		ClientConfig:      c.controllerClientConfig,
		Etcd:              c.backend,
		EmbeddedEtcd:      c.options.Embedded(),
		Retention:         o.RecordRetention,
		ShortenRenewed:    !o.RecordRetentionIsSet(),
		KeyProgramDir:     o.KeyProgramDir,
		CRLLifetime:       cmp.Or(o.CRLLifetime, 24*time.Hour),
		ACMEURL:           acmeURL,
		ACMEServingSigner: o.ACME.ServingSigner,
		EtcdPrefix:        c.options.Etcd.StorageConfig.Prefix,
		Hold:              hold,
		Clock:             configClock{c},
		SteadyClock:       c.steadyClock,
		Scheme:            c.Scheme,
		Rollback:          c.rollback,
	})
	if err != nil {
		return err
	}
	if err := c.guardLogins(ctx, hold); err != nil {
		return err
	}
	c.postStartHooks = append(c.postStartHooks, postStartHook{"load-certificate-revocations", c.certificates.PostStartHook})
	c.tasks = append(c.tasks, c.certificates.RunCleaner)

	if o.CRLAddress != "" {
		if c.crlListener, err = new(net.ListenConfig).Listen(ctx, "tcp", o.CRLAddress); err != nil {
			return fmt.Errorf("--crl-address: %w", err)
		}
		c.serving.Listeners = append(c.serving.Listeners, c.certificates.CRLListener(c.crlListener))
	}
	if acmeURL != nil {
		if c.acmeListener, err = new(net.ListenConfig).Listen(ctx, "tcp", acmeAddress); err != nil {
			return fmt.Errorf("--acme-url: %w; to listen elsewhere, set --acme-address", err)
		}
		c.serving.Listeners = append(c.serving.Listeners, c.certificates.ACMEListener(c.acmeListener))
		c.tasks = append(c.tasks, c.certificates.RunACME)
	}
	return nil
}
