// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	certificatesv1 "k8s.io/api/certificates/v1"
	netutils "k8s.io/utils/net"

	"github.com/pinnace-io/pinnace/internal/certs/x509name"
)

// maxPodDNSNames keeps a certificate well below the size limits of TLS clients and of a PodCertificateRequest.
const maxPodDNSNames = 100

// deriveDNSNames returns the result of the dnsNames expression for a pod, or a *Refusal.
func (s *PodSigner) deriveDNSNames(request *certificatesv1.PodCertificateRequest) ([]string, error) {
	if s.dnsNames == nil {
		return nil, nil
	}
	derived, err := evaluateStrings(s.dnsNames, podActivation(request))
	if err != nil {
		return nil, refuse("dnsNames could not be evaluated: %v", err)
	}
	if len(derived) > maxPodDNSNames {
		return nil, refuse("dnsNames: the expression returned %d names, above the limit of %d", len(derived), maxPodDNSNames)
	}
	var names []string
	for _, name := range derived {
		// Repeats are not an error, because a correct expression yields them for a pod that is named after its service account.
		if name = strings.ToLower(name); slices.Contains(names, name) {
			continue
		}
		if err := checkPodDNSName(name, request.Spec); err != nil {
			return nil, refuse("dnsNames: %s: %v", quoted(name), err)
		}
		names = append(names, name)
	}
	return names, nil
}

func evaluateStrings(program *compiledExpression, input activation) ([]string, error) {
	value, _, err := program.Eval(input.variables)
	if err != nil {
		return nil, err
	}
	native, err := value.ConvertToNative(reflect.TypeFor[[]string]())
	list, _ := native.([]string)
	return list, err
}

func checkPodDNSName(name string, pod certificatesv1.PodCertificateRequestSpec) error {
	// A pod's author chooses these two names. With dots, they could spell a name in another namespace or domain.
	for _, chosen := range []struct{ kind, name string }{{"service account", pod.ServiceAccountName}, {"pod", pod.PodName}} {
		if strings.Contains(chosen.name, ".") && strings.Contains(name, chosen.name) {
			return fmt.Errorf("the %[1]s name %[2]s has a dot, so it cannot be part of a DNS name; rename the %[1]s", chosen.kind, quoted(chosen.name))
		}
	}
	switch {
	case strings.Contains(name, "*"):
		return errors.New("a wildcard is not allowed")
	case netutils.ParseIPSloppy(name) != nil:
		return errors.New("an IP address is not allowed")
	}
	return errors.Unwrap(x509name.SAN{Type: x509name.DNS, Value: name}.Validate()) // the outer error only repeats the name
}
