// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package noderestriction

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	certificatesv1 "k8s.io/api/certificates/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
)

// PluginName is the plugin's name in flags.
const PluginName = "NodeRestriction"

// nodePrefix is the prefix of a node's user name and of the common name in its certificates.
const nodePrefix = "system:node:"

// Register adds the plugin to a registry.
func Register(plugins *admission.Plugins) {
	plugins.Register(PluginName, func(io.Reader) (admission.Interface, error) { return New(), nil })
}

// Plugin never modifies an object. Like the upstream plugin, it implements admission.MutationInterface so that it can reject
// requests before validation.
type Plugin struct {
	*admission.Handler
}

var _ admission.MutationInterface = &Plugin{}

// New returns the plugin.
func New() *Plugin {
	return &Plugin{Handler: admission.NewHandler(admission.Create, admission.Update, admission.Delete)}
}

// Admit implements admission.MutationInterface.
func (p *Plugin) Admit(_ context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
	name, isNode := strings.CutPrefix(a.GetUserInfo().GetName(), nodePrefix)
	if !isNode || !slices.Contains(a.GetUserInfo().GetGroups(), user.NodesGroup) {
		return nil
	}
	var err error
	switch resource := a.GetResource().Resource; {
	case name == "":
		err = fmt.Errorf("could not determine node from user %q", a.GetUserInfo().GetName())
	case resource == "certificatesigningrequests" && a.GetOperation() == admission.Create:
		err = checkRequest(a, name)
	case resource == "leases":
		err = checkLease(a, name)
	}
	if err != nil {
		return admission.NewForbidden(a, err)
	}
	return nil
}

func checkRequest(a admission.Attributes, name string) error {
	request, ok := a.GetObject().(*certificatesv1.CertificateSigningRequest)
	if !ok {
		return fmt.Errorf("unexpected type %T", a.GetObject())
	}
	if signer := request.Spec.SignerName; signer != certificatesv1.KubeletServingSignerName && signer != certificatesv1.KubeAPIServerClientKubeletSignerName {
		return nil
	}
	parsed, err := certificates.ParseRequest(request.Spec.Request)
	if err != nil {
		return fmt.Errorf("unable to parse csr: %w", err)
	}
	if parsed.Subject.CommonName != nodePrefix+name {
		return fmt.Errorf("can only create a node CSR with CN=%s%s", nodePrefix, name)
	}
	return nil
}

func checkLease(a admission.Attributes, name string) error {
	if a.GetNamespace() != corev1.NamespaceNodeLease {
		return fmt.Errorf("can only access leases in the %q system namespace", corev1.NamespaceNodeLease)
	}
	found := a.GetName()
	if a.GetOperation() == admission.Create {
		lease, ok := a.GetObject().(*coordinationv1.Lease)
		if !ok {
			return fmt.Errorf("unexpected type %T", a.GetObject())
		}
		found = lease.Name
	}
	if found != name {
		return errors.New("can only access node lease with the same name as the requesting node")
	}
	return nil
}
