// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package options

import (
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/pflag"
	genericoptions "k8s.io/apiserver/pkg/server/options"

	"github.com/pinnace-io/pinnace/internal/authn"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/files/userfile/configcheck"
)

// DefaultAudience is the default token audience. It is the value that most clusters use.
const DefaultAudience = "https://kubernetes.default.svc"

// Authentication configures the credentials that a standalone server accepts in addition to client certificates from its
// own CA. The server reloads the files when they change.
type Authentication struct {
	// APIAudiences are the token audiences that identify this server. Tokens for other audiences are rejected.
	APIAudiences []string
	// If Anonymous is true, requests without credentials are authenticated as system:anonymous. AnonymousSet is true if
	// --anonymous-auth was set explicitly. In that case, ConfigurationFile must not configure anonymous authentication.
	Anonymous, AnonymousSet bool
	// ClientCert names a file of additional CAs for client certificates.
	ClientCert genericoptions.ClientCertAuthenticationOptions
	// TokenFile is the path of a bearer token file in kube-apiserver's CSV format.
	TokenFile string
	// BootstrapTokens enables the Kubernetes bootstrap tokens that are stored as Secrets in kube-system.
	BootstrapTokens bool
	// ConfigurationFile is the path of an AuthenticationConfiguration.
	ConfigurationFile string
	// RequestHeader configures an authenticating front proxy: its CA, its allowed names and its identity headers.
	RequestHeader genericoptions.RequestHeaderAuthenticationOptions
	// AnyProxy allows any certificate from the front proxy CA to assert an identity if RequestHeader.AllowedNames is empty.
	AnyProxy bool
}

func newAuthentication() *Authentication {
	return &Authentication{
		APIAudiences: []string{DefaultAudience},
		Anonymous:    true,
		RequestHeader: genericoptions.RequestHeaderAuthenticationOptions{
			UsernameHeaders:     []string{"X-Remote-User"},
			UIDHeaders:          []string{"X-Remote-Uid"},
			GroupHeaders:        []string{"X-Remote-Group"},
			ExtraHeaderPrefixes: []string{"X-Remote-Extra-"},
		},
	}
}

func (a *Authentication) addFlags(flags *pflag.FlagSet) {
	flags.BoolVar(&a.Anonymous, "anonymous-auth", a.Anonymous,
		"If true, requests without credentials are authenticated as system:anonymous in group system:unauthenticated. If false, they are rejected, "+
			"including health probes.")
	track(flags.Lookup("anonymous-auth"), &a.AnonymousSet)
	flags.StringSliceVar(&a.APIAudiences, "api-audiences", a.APIAudiences,
		"Comma-separated token audiences that identify this server. A TokenReview for other audiences is not authenticated.")
	flags.StringVar(&a.ConfigurationFile, "authentication-config", a.ConfigurationFile,
		"File that configures JWT (OIDC) issuers. This AuthenticationConfiguration can also limit anonymous access to certain paths. "+
			"Issuers are reloaded when the file changes.")
	flags.StringVar(&a.TokenFile, "token-auth-file", a.TokenFile,
		"CSV file of static bearer tokens. Each line is token,user,uid and optionally \"group1,group2\"; # starts a comment. Reloaded when it changes.")
	flags.BoolVar(&a.BootstrapTokens, "enable-bootstrap-token-auth", a.BootstrapTokens,
		"If true, Secrets of type bootstrap.kubernetes.io/token in kube-system are accepted as bearer tokens. The server then also binds "+
			"the roles that kubelets need for TLS bootstrapping.")
	pick(flags, a.ClientCert.AddFlags, "client-ca-file")
	flags.Lookup("client-ca-file").Usage = "PEM bundle of additional CAs for client certificates. A certificate's common name is the user, and its " +
		"organizations are the groups. The server's own CA is always trusted. Reloaded when it changes."
	pick(flags, a.RequestHeader.AddFlags,
		"requestheader-client-ca-file", "requestheader-allowed-names", "requestheader-username-headers", "requestheader-uid-headers",
		"requestheader-group-headers", "requestheader-extra-headers-prefix")
	flags.Lookup("requestheader-allowed-names").Usage = "List of client certificate common names to allow to provide usernames in headers " +
		"specified by --requestheader-username-headers. Must not be empty, unless --allow-any-proxy-name is set."
	flags.BoolVar(&a.AnyProxy, "allow-any-proxy-name", a.AnyProxy,
		"If true, and --requestheader-allowed-names is empty, any client certificate signed by a CA in --requestheader-client-ca-file can assert a user identity.")
}

// validate checks the flags and reads the files that they name, so that file errors are reported together with flag errors.
func (a *Authentication) validate(kubeFiles bool) []error {
	errs := a.validateProxy()
	if slices.Contains(a.APIAudiences, "") {
		errs = append(errs, errors.New("--api-audiences must not contain an empty audience"))
	}
	if a.TokenFile != "" && !kubeFiles {
		if err := authn.CheckTokenFile(a.TokenFile); err != nil {
			errs = append(errs, fmt.Errorf("--token-auth-file: %w", err))
		}
	}
	if a.ConfigurationFile != "" {
		configuration, err := authn.ReadConfigurationFile(a.ConfigurationFile)
		switch {
		case err != nil:
			errs = append(errs, withFlag("--authentication-config", splitErrors(err))...)
		case configuration.Anonymous != nil && a.AnonymousSet:
			errs = append(errs, fmt.Errorf("--anonymous-auth must not be set, since %s (--authentication-config) configures anonymous authentication", a.ConfigurationFile))
		case !kubeFiles:
			errs = append(errs, withFlag("--authentication-config", splitErrors(configcheck.AnonymousPaths(configuration)))...)
		}
	}
	return append(errs, validateCAFile("--client-ca-file", a.ClientCert.ClientCA)...)
}

func (a *Authentication) validateProxy() []error {
	var errs []error
	if a.RequestHeader.ClientCAFile != "" {
		errs = upstreamWithFlag("--requestheader-*", a.RequestHeader.Validate())
	}
	named := len(a.RequestHeader.AllowedNames) > 0
	switch {
	case a.RequestHeader.ClientCAFile != "" && !named && !a.AnyProxy:
		errs = append(errs, errors.New("--requestheader-allowed-names is empty, so any client certificate signed by a CA in "+
			"--requestheader-client-ca-file could impersonate any user: list the proxy's common name, or set --allow-any-proxy-name"))
	case a.RequestHeader.ClientCAFile != "" && len(a.RequestHeader.UsernameHeaders) == 0:
		errs = append(errs, errors.New("--requestheader-username-headers must not be empty with --requestheader-client-ca-file"))
	case a.RequestHeader.ClientCAFile == "" && named:
		errs = append(errs, errors.New("--requestheader-allowed-names requires --requestheader-client-ca-file"))
	case a.RequestHeader.ClientCAFile == "" && a.AnyProxy:
		errs = append(errs, errors.New("--allow-any-proxy-name requires --requestheader-client-ca-file"))
	}
	return append(errs, validateCAFile("--requestheader-client-ca-file", a.RequestHeader.ClientCAFile)...)
}

func validateCAFile(flag, path string) []error {
	if path == "" {
		return nil
	}
	if _, err := userfile.ReadCertificatesPEM(path); err != nil {
		return []error{fmt.Errorf("%s: %w", flag, err)}
	}
	return nil
}
