// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package options

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/pflag"
	"k8s.io/apiserver/pkg/apis/apiserver"
	"k8s.io/apiserver/pkg/apis/apiserver/validation"
	authenticationcel "k8s.io/apiserver/pkg/authentication/cel"
	"k8s.io/apiserver/plugin/pkg/authenticator/token/oidc"
	cliflag "k8s.io/component-base/cli/flag"

	"github.com/pinnace-io/pinnace/internal/authn"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

// OIDC configures one OpenID Connect issuer. Each field is the kube-apiserver flag --oidc-* of that name.
type OIDC struct {
	IssuerURL, ClientID, CAFile   string
	UsernameClaim, UsernamePrefix string
	GroupsClaim, GroupsPrefix     string
	SigningAlgs                   []string
	RequiredClaims                map[string]string

	flagsSet bool
}

func newOIDC() OIDC { return OIDC{UsernameClaim: "sub", SigningAlgs: []string{"RS256"}} }

func (o *OIDC) addFlags(all *pflag.FlagSet) {
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.StringVar(&o.IssuerURL, "oidc-issuer-url", o.IssuerURL,
		"HTTPS URL of an OpenID Connect issuer whose ID tokens are accepted. The --oidc-* flags cannot be combined with --authentication-config.")
	flags.StringVar(&o.ClientID, "oidc-client-id", o.ClientID, "Audience that ID tokens must have. Required with --oidc-issuer-url.")
	flags.StringVar(&o.CAFile, "oidc-ca-file", o.CAFile, "PEM bundle that verifies the issuer. Defaults to the system's roots.")
	flags.StringVar(&o.UsernameClaim, "oidc-username-claim", o.UsernameClaim, "Claim that holds the user name.")
	flags.StringVar(&o.UsernamePrefix, "oidc-username-prefix", o.UsernamePrefix,
		"Prefix of user names, or - for none. Defaults to the issuer's URL and #, unless the claim is email.")
	flags.StringVar(&o.GroupsClaim, "oidc-groups-claim", o.GroupsClaim, "Claim that holds the user's groups, as a string or a list.")
	flags.StringVar(&o.GroupsPrefix, "oidc-groups-prefix", o.GroupsPrefix, "Prefix of group names.")
	flags.StringSliceVar(&o.SigningAlgs, "oidc-signing-algs", o.SigningAlgs, "Comma-separated algorithms with which ID tokens may be signed.")
	flags.Var(cliflag.NewMapStringStringNoSplit(&o.RequiredClaims), "oidc-required-claim",
		"A claim that ID tokens must have, as key=value. Repeat the flag for several claims.")
	flags.VisitAll(func(flag *pflag.Flag) { track(flag, &o.flagsSet) })
	all.AddFlagSet(flags)
}

func (o *OIDC) validate(configurationFile string) []error {
	switch {
	case !o.flagsSet && o.IssuerURL == "" && o.ClientID == "":
		return nil
	case configurationFile != "":
		return []error{errors.New("the --oidc-* flags cannot be combined with --authentication-config: add the issuer to that file")}
	case o.IssuerURL == "" || o.ClientID == "":
		return []error{errors.New("the --oidc-* flags require both --oidc-issuer-url and --oidc-client-id")}
	}
	issuer, err := o.Load()
	if err != nil {
		return []error{err}
	}
	configuration := &apiserver.AuthenticationConfiguration{JWT: []apiserver.JWTAuthenticator{issuer.JWT}}
	invalid := validation.ValidateAuthenticationConfiguration(authenticationcel.NewDefaultCompiler(), configuration, nil)
	errs := withFlag("--oidc-*", splitErrors(invalid.ToAggregate()))
	for _, name := range o.SigningAlgs {
		if known := oidc.AllValidSigningAlgorithms(); !slices.Contains(known, name) {
			errs = append(errs, fmt.Errorf("--oidc-signing-algs: %q is not one of %s", name, strings.Join(known, ", ")))
		}
	}
	return errs
}

// Load reads CAFile, and translates the options as kube-apiserver does. It returns nil if there is no issuer.
func (o *OIDC) Load() (*authn.OIDC, error) {
	if o.IssuerURL == "" {
		return nil, nil
	}
	prefix := o.UsernamePrefix
	if prefix == "-" {
		prefix = ""
	} else if prefix == "" && o.UsernameClaim != "email" {
		prefix = o.IssuerURL + "#"
	}
	jwt := apiserver.JWTAuthenticator{Issuer: apiserver.Issuer{URL: o.IssuerURL, Audiences: []string{o.ClientID}}}
	jwt.ClaimMappings.Username = apiserver.PrefixedClaimOrExpression{Claim: o.UsernameClaim, Prefix: &prefix}
	if o.GroupsClaim != "" {
		jwt.ClaimMappings.Groups = apiserver.PrefixedClaimOrExpression{Claim: o.GroupsClaim, Prefix: new(o.GroupsPrefix)}
	}
	for _, claim := range slices.Sorted(maps.Keys(o.RequiredClaims)) {
		jwt.ClaimValidationRules = append(jwt.ClaimValidationRules, apiserver.ClaimValidationRule{Claim: claim, RequiredValue: o.RequiredClaims[claim]})
	}
	if o.CAFile != "" {
		roots, err := userfile.ReadCertificatesPEM(o.CAFile)
		if err != nil {
			return nil, fmt.Errorf("--oidc-ca-file: %w", err)
		}
		jwt.Issuer.CertificateAuthority = string(roots)
	}
	return &authn.OIDC{JWT: jwt, SigningAlgorithms: o.SigningAlgs}, nil
}
