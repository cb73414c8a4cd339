// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/apis/audit"
	"k8s.io/apiserver/pkg/audit/policy"
	genericapiserver "k8s.io/apiserver/pkg/server"

	"github.com/pinnace-io/pinnace/internal/authz"
)

// endOfSuiteFlag separates the flags of the suite from those that the user has given to the command. The suite's flags must mean what
// they do to kube-apiserver. The user's are those of "pinnace standalone", and must work beside envtest's defaults.
const endOfSuiteFlag = "end-of-suite-flags"

// suiteFlags holds the values that precede endOfSuiteFlag.
type suiteFlags struct {
	authorizationModes []string
	authorizationFile  string
	proxyCAFile        string
	auditSinks         [2]string
	anonymous          anonymousAccess
}

// anonymousAccess holds the values that decide whether a client without credentials can read /healthz.
type anonymousAccess struct {
	enabled            bool
	authenticationFile string
	modes              int
}

func (s *APIServer) anonymousAccess() anonymousAccess {
	o := s.options.Authentication
	return anonymousAccess{enabled: o.Anonymous, authenticationFile: o.ConfigurationFile, modes: len(s.flags.authorizationModes)}
}

func (s *APIServer) recordSuiteFlags(string) error {
	s.flags.suite = suiteFlags{
		authorizationModes: slices.Clone(s.flags.authorizationModes),
		authorizationFile:  s.options.AuthorizationConfigFile,
		proxyCAFile:        s.options.Authentication.RequestHeader.ClientCAFile,
		auditSinks:         s.auditSinks(),
		anonymous:          s.anonymousAccess(),
	}
	return nil
}

func (s *APIServer) auditSinks() [2]string {
	return [2]string{s.options.Audit.LogOptions.Path, s.options.Audit.WebhookOptions.ConfigFile}
}

// selectAuthorizers applies --authorization-mode. The user's modes follow the suite's, and the user's file replaces those.
func (s *APIServer) selectAuthorizers() error {
	o, suite, modes := s.options, s.flags.suite, s.flags.authorizationModes
	switch {
	case sets.New(suite.authorizationModes...).Len() < len(suite.authorizationModes):
		return fmt.Errorf("--authorization-mode=%s has a mode more than once; controller-runtime sets RBAC, unless the suite replaces that with Set",
			strings.Join(suite.authorizationModes, ","))
	case suite.authorizationFile != "" && len(suite.authorizationModes) > 0:
		return errors.New(`--authorization-config cannot be combined with --authorization-mode, which controller-runtime sets; ` +
			`call Configure().Disable("authorization-mode") on its APIServer`)
	case o.AuthorizationConfigFile != "" && len(modes) > len(suite.authorizationModes):
		return errors.New("--authorization-config cannot be combined with --authorization-mode; remove one")
	case o.AuthorizationConfigFile != "":
		return nil
	case len(modes) == 0:
		modes = []string{authz.TypeAlwaysAllow} // as in kube-apiserver
	}
	for _, mode := range modes {
		if !slices.Contains([]string{authz.TypeRBAC, authz.TypeNode, authz.TypeAlwaysAllow, authz.TypeAlwaysDeny}, mode) {
			return fmt.Errorf("--authorization-mode=%s is not supported: use RBAC, or --authorization-config for webhooks", mode)
		}
		if !slices.Contains(o.Test.Authorizers, mode) {
			o.Test.Authorizers = append(o.Test.Authorizers, mode)
		}
	}
	if slices.Contains(modes, authz.TypeAlwaysAllow) {
		o.Authentication.Anonymous = false // as in kube-apiserver
	}
	return nil
}

// dropDefaultHeaders leaves a suite's front proxy with the headers that the flags name. It must follow validation, which requires
// a header for the user's name.
func (s *APIServer) dropDefaultHeaders() {
	if s.flags.suite.proxyCAFile == "" {
		return
	}
	proxy := &s.options.Authentication.RequestHeader
	for flag, headers := range map[string]*[]string{
		"requestheader-username-headers":     &proxy.UsernameHeaders,
		"requestheader-group-headers":        &proxy.GroupHeaders,
		"requestheader-extra-headers-prefix": &proxy.ExtraHeaderPrefixes,
	} {
		if !s.flags.all.Changed(flag) {
			*headers = nil
		}
	}
}

// dropDefaultAuditPolicy records nothing for a suite that has no policy. As in kube-apiserver, its log is still created.
func (s *APIServer) dropDefaultAuditPolicy(config *genericapiserver.Config) {
	if config.AuditBackend != nil && s.options.Audit.PolicyFile == "" && s.auditSinks() == s.flags.suite.auditSinks {
		config.AuditPolicyRuleEvaluator = policy.NewPolicyRuleEvaluator(&audit.Policy{})
	}
}
