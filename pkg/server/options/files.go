// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package options

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/audit/policy"

	"github.com/pinnace-io/pinnace/internal/apiserver/configfiles"
	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/files/userfile/configcheck"
	"github.com/pinnace-io/pinnace/internal/files/userfile/kubeconfig"
)

// OpenFiles validates and normalizes the files that k8s.io/apiserver and the etcd client open by path. It returns a copy of the
// options in which each path can be read repeatedly, even if the original was a pipe. The paths are valid until the returned
// Closer is closed. server.NewConfig calls OpenFiles, so other callers do not need to.
func (c CompletedOptions) OpenFiles(ctx context.Context) (CompletedOptions, io.Closer, error) {
	o, copies := c.Options, &configfiles.Copies{}
	var errs []error
	open := func(flag string, path *string, copyOf func(context.Context, string) (string, error)) {
		if *path != "" {
			var err error
			*path, err = copyOf(ctx, *path)
			errs = append(errs, withFlag(flag, splitErrors(err))...)
		}
	}

	openSecurityFile := func(flag string, path *string, copyOf func(context.Context, string) (string, error)) {
		if !o.Test.KubeFiles {
			open(flag, path, copyOf)
		}
	}

	o.Etcd = new(*o.Etcd)
	transport := &o.Etcd.StorageConfig.Transport
	open("--etcd-cafile", &transport.TrustedCAFile, copies.CABundle)
	open("--etcd-certfile, --etcd-keyfile", &transport.CertFile, func(ctx context.Context, certFile string) (_ string, err error) {
		transport.KeyFile, err = copies.KeyPair(ctx, certFile, transport.KeyFile)
		return transport.KeyFile, err
	})
	openSecurityFile("--encryption-provider-config", &o.Etcd.EncryptionProviderConfigFilepath, func(ctx context.Context, path string) (string, error) {
		reload, resources := o.Etcd.EncryptionProviderConfigAutomaticReload, o.knownResources()
		check := func(content []byte) error { return resources.Encryption(content, reload) }
		if reload {
			return copies.ReloadedYAML(ctx, path, check)
		}
		return copies.CheckedYAML(ctx, path, check)
	})

	o.Audit = new(*o.Audit)
	openSecurityFile("--audit-policy-file", &o.Audit.PolicyFile, copies.YAML)
	open("--audit-webhook-config-file", &o.Audit.WebhookOptions.ConfigFile, copies.Kubeconfig)
	if o.Tracing != nil {
		o.Tracing = new(*o.Tracing)
		open("--tracing-config-file", &o.Tracing.ConfigFile, copies.YAML)
	}
	if o.Admission != nil {
		o.Admission = new(*o.Admission)
		openSecurityFile(o.admissionConfigName(), &o.Admission.ConfigFile, func(ctx context.Context, path string) (string, error) {
			return copies.AdmissionConfig(ctx, path, o.enablesPlugin)
		})
	}
	if o.Cluster != nil {
		o.Cluster = new(*o.Cluster)
		open("--kubeconfig", &o.Cluster.Kubeconfig, copies.Kubeconfig)
		authentication := new(*o.Cluster.Authentication)
		authentication.RemoteKubeConfigFile = o.Cluster.Kubeconfig
		o.Cluster.Authentication = authentication
	}
	if len(errs) > 0 {
		return CompletedOptions{}, nil, errors.Join(append(errs, copies.Close())...)
	}
	return CompletedOptions{&completedOptions{Options: o}}, copies, nil
}

// validateFiles checks the configuration files before startup. Otherwise the user would see only the first error, with no flag
// name.
func validateFiles(o *Options) []error {
	var errs []error
	check := func(flags string, err error) { errs = append(errs, withFlag(flags, splitErrors(err))...) }
	pair := func(flags, certFile, keyFile string) {
		if certFile != "" && keyFile != "" {
			_, err := userfile.ReadKeyPair(certFile, keyFile)
			check(flags, err)
		}
	}
	serving := o.SecureServing.ServerCert.CertKey
	pair("--tls-cert-file, --tls-private-key-file", serving.CertFile, serving.KeyFile)
	if storage := o.Etcd.StorageConfig.Transport; !o.Embedded() {
		pair("--etcd-certfile, --etcd-keyfile", storage.CertFile, storage.KeyFile)
		errs = append(errs, validateCAFile("--etcd-cafile", storage.TrustedCAFile)...)
		for _, endpoint := range storage.ServerList {
			if err := etcd.ValidateEndpoint(endpoint); err != nil {
				check("--etcd-servers", fmt.Errorf("%q: %w", endpoint, err))
			}
		}
	}
	if o.Audit.PolicyFile != "" && !o.Test.KubeFiles {
		content, err := userfile.ReadRequiredYAML(o.Audit.PolicyFile)
		if err == nil {
			err = o.knownResources().AuditPolicy(content)
		}
		if err == nil {
			_, err = policy.LoadPolicyFromBytes(content)
		}
		check("--audit-policy-file", err)
	}
	if o.Admission != nil && o.Admission.ConfigFile != "" && !o.Test.KubeFiles {
		content, err := userfile.ReadRequiredYAML(o.Admission.ConfigFile)
		if err == nil {
			err = configcheck.Admission(content, o.Admission.Plugins.Registered())
		}
		check(o.admissionConfigName(), err)
	}
	if path := o.Audit.WebhookOptions.ConfigFile; path != "" {
		_, err := kubeconfig.Load(path)
		check("--audit-webhook-config-file", err)
	}
	return errs
}

// knownResources returns the resources of kube-apiserver and of this server.
func (o *Options) knownResources() *configcheck.Resources {
	var suffix string
	if o.Cluster != nil {
		suffix = o.Cluster.GroupSuffix
	}
	known := configcheck.KubeResources()
	for _, group := range o.extension.AllGroups() {
		if o.Cluster != nil && group.StandaloneOnly {
			continue
		}
		for _, resource := range group.Resources {
			known.AddServed(schema.GroupResource{Group: group.Name, Resource: resource.Plural}, suffix)
		}
	}
	return known
}

// admissionConfigName returns the flag, which only test servers have, or else the field.
func (o *Options) admissionConfigName() string {
	if o.testKinds != nil {
		return "--admission-control-config-file"
	}
	return "Admission.ConfigFile"
}

func (o *Options) enablesPlugin(name string) bool {
	a := o.Admission
	isOff := a.DefaultOffPlugins.Has(name) || slices.Contains(a.DisablePlugins, name)
	return slices.Contains(a.RecommendedPluginOrder, name) && (!isOff || slices.Contains(a.EnablePlugins, name))
}
