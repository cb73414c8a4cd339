// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package options

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"path"
	"reflect"
	"slices"
	"strings"
	"time"

	utilerrors "k8s.io/apimachinery/pkg/util/errors"
	"k8s.io/apimachinery/pkg/util/validation"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	cliflag "k8s.io/component-base/cli/flag"
	logsapi "k8s.io/component-base/logs/api/v1"

	"github.com/pinnace-io/pinnace/internal/authz"
	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
)

func (o *Options) validate() []error {
	var errs []error
	if o.DataDir == "" && o.NeedsDataDir() {
		errs = append(errs, errors.New("--data-dir must not be empty"))
	}
	if o.EventTTL != 0 && o.EventTTL < time.Second { // etcd lease TTLs are in whole seconds
		errs = append(errs, fmt.Errorf("--event-ttl must be 0 or at least 1s: %s", o.EventTTL))
	}
	if o.CustomResources && o.Cluster != nil {
		errs = append(errs, errors.New("in aggregated mode CustomResources must be false: the cluster serves custom resources"))
	}
	errs = append(errs, o.Cluster.validate()...)
	errs = append(errs, validateControllers(o)...)
	errs = append(errs, validateProjection(o.Cluster, o.DaemonSetNamespaces, o.Test.AllowAllNamespaces)...)
	errs = append(errs, o.validateImport()...)
	errs = append(errs, o.validateTestKinds()...)
	errs = append(errs, validateSigners(o.SignersConfigFile)...)
	errs = append(errs, o.Certificates.validate()...)
	errs = append(errs, validateEtcd(o)...)
	errs = append(errs, o.Backup.validate(o)...)
	errs = append(errs, o.ServerRun.Validate()...)
	if o.ServerRun.RequestTimeout == 0 {
		errs = append(errs, errors.New("--request-timeout must be greater than 0"))
	}
	errs = append(errs, validateServing(o)...)
	if o.Authentication != nil {
		errs = slices.Concat(errs, o.Authentication.validate(o.Test.KubeFiles), o.OIDC.validate(o.Authentication.ConfigurationFile),
			o.TokenWebhook.validate(), o.PodLogins.validate())
	}
	if o.AuthorizationConfigFile != "" {
		errs = append(errs, withFlag("--authorization-config", splitErrors(authz.CheckFile(o.AuthorizationConfigFile)))...)
	}
	errs = append(errs, validateAdmission(o.Admission)...)
	errs = append(errs, upstreamWithFlag("--audit-*", o.Audit.Validate())...)
	errs = append(errs, validateFiles(o)...)
	errs = append(errs, o.Features.Validate()...)
	errs = append(errs, upstreamWithFlag("--tracing-config-file", o.Tracing.Validate())...)
	return append(errs, validateLogs(o.Logs)...)
}

func validateSigners(path string) []error {
	if path == "" {
		return nil
	}
	content, err := userfile.Read(path)
	if err != nil {
		return []error{fmt.Errorf("--signers-config: %w", err)}
	}
	config, err := signers.Read(content)
	if err != nil {
		return withFlag("--signers-config", splitErrors(err))
	}
	return withFlag("--signers-config", splitErrors(signing.Validate(config).ToAggregate()))
}

func splitErrors(err error) []error {
	if several, ok := errors.AsType[utilerrors.Aggregate](err); ok {
		return several.Errors()
	}
	// Split only errors from errors.Join. One from fmt.Errorf with several %w verbs has the same method, but also text of its own.
	if joined, ok := err.(interface{ Unwrap() []error }); ok && reflect.TypeOf(err) == reflect.TypeOf(errors.Join(err)) {
		var errs []error
		for _, part := range joined.Unwrap() {
			errs = append(errs, splitErrors(part)...)
		}
		return errs
	}
	if err == nil {
		return nil
	}
	return []error{err}
}

func withFlag(flag string, errs []error) []error {
	for i, err := range errs {
		errs[i] = fmt.Errorf("%s: %w", flag, err)
	}
	return errs
}

// upstreamWithFlag is like withFlag for the errors of k8s.io/apiserver, which have no type. Some of them start with their flag already.
func upstreamWithFlag(flag string, errs []error) []error {
	for i, err := range errs {
		if !strings.HasPrefix(err.Error(), "--") {
			errs[i] = fmt.Errorf("%s: %w", flag, err)
		}
	}
	return errs
}

// validateAdmission adds the leading dashes that k8s.io/apiserver omits from the flag names in its errors.
func validateAdmission(admission *genericoptions.AdmissionOptions) []error {
	errs := admission.Validate()
	for i, err := range errs {
		if text := err.Error(); strings.HasPrefix(text, "enable-admission-plugins") || strings.HasPrefix(text, "disable-admission-plugins") {
			errs[i] = fmt.Errorf("--%w", err)
		}
	}
	return upstreamWithFlag("--enable-admission-plugins, --disable-admission-plugins", errs)
}

func validateServing(o *Options) []error {
	var errs []error
	serving := *o.SecureServing.SecureServingOptions
	if port := serving.BindPort; port < 0 || port > 65535 {
		errs = append(errs, fmt.Errorf("--secure-port %d must be between 0 and 65535, inclusive; 0 picks a free port", port))
		// Substitute a valid port to suppress the same error from k8s.io/apiserver. Its message says that 0 disables the listener,
		// which is wrong for Pinnace.
		serving.BindPort = DefaultPort
	}
	if (serving.ServerCert.CertKey.CertFile == "") != (serving.ServerCert.CertKey.KeyFile == "") {
		errs = append(errs, errors.New("--tls-cert-file and --tls-private-key-file must be set together"))
	}
	if version, err := cliflag.TLSVersion(serving.MinTLSVersion); err != nil {
		errs = append(errs, fmt.Errorf("--tls-min-version: %w", err))
	} else if version < tls.VersionTLS12 {
		errs = append(errs, fmt.Errorf("--tls-min-version %s is insecure (RFC 8996): use VersionTLS12 or VersionTLS13", serving.MinTLSVersion))
	}
	if _, err := cliflag.TLSCurvePreferences(serving.CurvePreferences); err != nil {
		errs = append(errs, fmt.Errorf("--tls-curve-preferences: %w", err))
	}
	if _, err := cliflag.TLSCipherSuites(serving.CipherSuites); err != nil {
		errs = append(errs, fmt.Errorf("--tls-cipher-suites: %w", err))
	}
	for _, name := range o.ServingNames {
		if net.ParseIP(name) == nil && len(dnsNameErrors(name)) > 0 {
			errs = append(errs, fmt.Errorf("--serving-names: %q is neither an IP address nor a DNS name: %s", name, strings.Join(dnsNameErrors(name), ", ")))
		}
	}
	return append(errs, serving.Validate()...)
}

func validateEtcd(o *Options) []error {
	var errs []error
	transport := o.Etcd.StorageConfig.Transport
	upstream := *o.Etcd
	if o.Embedded() {
		// Set a placeholder, because the validation in k8s.io/apiserver requires at least one etcd server.
		upstream.StorageConfig.Transport.ServerList = []string{"embedded"}
		errs = append(errs, validateEmbedded(o)...)
	}
	if (transport.CertFile == "") != (transport.KeyFile == "") {
		errs = append(errs, errors.New("--etcd-certfile and --etcd-keyfile must be set together"))
	}
	if prefix := o.Etcd.StorageConfig.Prefix; prefix == "/" || !path.IsAbs(prefix) || path.Clean(prefix) != prefix {
		errs = append(errs, fmt.Errorf("--etcd-prefix %q must be a clean absolute path such as %s", prefix, StoragePrefix))
	}
	if o.Etcd.DeleteCollectionWorkers < 1 {
		errs = append(errs, fmt.Errorf("--delete-collection-workers %d must be at least 1", o.Etcd.DeleteCollectionWorkers))
	}
	return append(errs, upstream.Validate()...)
}

func validateEmbedded(o *Options) []error {
	var errs []error
	transport := o.Etcd.StorageConfig.Transport
	for _, file := range []struct{ flag, path string }{
		{"--etcd-cafile", transport.TrustedCAFile}, {"--etcd-certfile", transport.CertFile}, {"--etcd-keyfile", transport.KeyFile},
	} {
		if file.path != "" {
			errs = append(errs, fmt.Errorf("%s requires --etcd-servers", file.flag))
		}
	}
	if o.MoveEmbeddedEtcd {
		errs = append(errs, errors.New("--move-embedded-etcd requires --etcd-servers"))
	}
	switch {
	case o.QuotaBytes < etcd.MinQuotaBackendBytes:
		errs = append(errs, fmt.Errorf("--etcd-quota-bytes %d is too small, must be at least %d (16 MiB)", o.QuotaBytes, int64(etcd.MinQuotaBackendBytes)))
	case o.QuotaBytes > etcd.MaxQuotaBackendBytes:
		errs = append(errs, fmt.Errorf("--etcd-quota-bytes %d is too large, must be at most %d (16 GiB)", o.QuotaBytes, int64(etcd.MaxQuotaBackendBytes)))
	}
	return errs
}

// validateLogs validates the logging options, and replaces the field paths in the upstream errors with flag names.
func validateLogs(logs *logsapi.LoggingConfiguration) []error {
	flags := map[string]string{
		"flushFrequency": "--log-flush-frequency", "format": "--logging-format", "verbosity": "--v", "vmodule": "--vmodule",
		"options.text.splitStream": "--log-text-split-stream", "options.text.infoBufferSize": "--log-text-info-buffer-size",
	}
	var errs []error
	for _, err := range logsapi.Validate(logs, utilfeature.DefaultFeatureGate, nil) {
		field, _, _ := strings.Cut(err.Field, "[")
		flag, known := flags[field]
		if !known {
			flag = "--log-*"
		}
		errs = append(errs, fmt.Errorf("%s: %s", flag, err.ErrorBody()))
	}
	return errs
}

func dnsNameErrors(name string) []string {
	if strings.HasPrefix(name, "*.") {
		return validation.IsWildcardDNS1123Subdomain(name)
	}
	return validation.IsDNS1123Subdomain(name)
}
