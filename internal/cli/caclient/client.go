// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package caclient is the API client of the certificate commands. It discovers the API groups in which a server serves
// CSRs, trust bundles, certificate records and CAs, and accesses those resources under their native or renamed groups.
package caclient

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"

	pkiclient "github.com/pinnace-io/pinnace/internal/pki/client"
	pkiissuance "github.com/pinnace-io/pinnace/internal/pki/issuance"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const (
	csrPrefix = "certificates."
	pkiPrefix = "pki."
)

// Reporter prints one line of progress or a warning for the user.
type Reporter func(format string, args ...any)

// Client is a connection to a standalone server or to a cluster.
type Client struct {
	// Config is the configuration in use.
	Config *rest.Config
	// ClusterName is the name of the server in the kubeconfig, if any.
	ClusterName string
	// InCluster reports whether the server is a kube-apiserver.
	InCluster bool

	// groups are the API groups that serve CSRs. If --api-group is set, the list contains only that group.
	groups []*Group
	// pkiGroups are the PKI groups of all installations, regardless of --api-group.
	pkiGroups   []string
	report      Reporter
	rootsUnread atomic.Bool
}

// New discovers a server's API groups. If csrGroup is not empty, the client uses only that group for CSRs.
func New(ctx context.Context, config *rest.Config, csrGroup string, report Reporter) (*Client, error) {
	config = rest.CopyConfig(config)
	config.WarningHandler = warningReporter(report)
	config.Wrap(func(next http.RoundTripper) http.RoundTripper { return attemptTransport{next} })
	api, err := discovery.NewDiscoveryClientForConfig(config)
	if err != nil {
		return nil, err
	}
	// Read the plain group list, because aggregated discovery omits the groups of an unavailable extension server. If the client
	// missed such a group, it would send that group's requests to certificates.k8s.io.
	var list metav1.APIGroupList
	if err := api.RESTClient().Get().AbsPath("/apis").Do(ctx).Into(&list); err != nil {
		if apierrors.IsUnauthorized(err) {
			return nil, fmt.Errorf("%s rejected your credentials, which may be expired or revoked, or from before a restore: %w", config.Host, err)
		}
		return nil, fmt.Errorf("connecting to %s: %w", config.Host, err)
	}
	var served []string
	for _, group := range list.Groups {
		served = append(served, group.Name)
	}
	// A CRD can have any name in almost any group. So recognize a group by what no CRD has: a resource in the core
	// group, or a subresource other than status and scale.
	has := func(path, resource string) bool { return mayServe(ctx, api.RESTClient(), path, resource) }
	inCluster := slices.Contains(served, "apiregistration.k8s.io") && has("/api/v1", "services")
	standalone := !inCluster && slices.Contains(served, certificatesv1.GroupName)
	names := slices.DeleteFunc(slices.Clone(served), func(name string) bool {
		return name != certificatesv1.GroupName &&
			(standalone || !strings.HasPrefix(name, csrPrefix) ||
				!has("/apis/"+name+"/v1", "certificatesigningrequests/approval"))
	})
	if len(names) == 0 {
		return nil, fmt.Errorf("%s does not serve CertificateSigningRequests", config.Host)
	}
	if csrGroup != "" && !slices.Contains(names, csrGroup) {
		return nil, fmt.Errorf("--api-group must be a group that serves CSRs (%s), not %q", strings.Join(names, ", "), csrGroup)
	}
	client := &Client{Config: config, InCluster: inCluster, report: report}
	for _, name := range names {
		pki := pkiGroupOf(name, names)
		if slices.Contains(served, pki) && (standalone || has("/apis/"+pki+"/v1alpha1", "certificateauthorities/crl")) {
			client.pkiGroups = append(client.pkiGroups, pki)
		} else {
			pki = ""
		}
		if csrGroup != "" && name != csrGroup {
			continue
		}
		group, err := newGroup(config, name, pki, report)
		if err != nil {
			return nil, err
		}
		group.hasOtherGroups = len(names) > 1
		client.groups = append(client.groups, group)
	}
	return client, nil
}

// mayServe returns false only if discovery confirms that the group version at path lacks the resource.
func mayServe(ctx context.Context, api rest.Interface, path, resource string) bool {
	var list metav1.APIResourceList
	if err := api.Get().AbsPath(path).MaxRetries(0).Do(ctx).Into(&list); err != nil {
		return !apierrors.IsNotFound(err)
	}
	return slices.ContainsFunc(list.APIResources, func(r metav1.APIResource) bool { return r.Name == resource })
}

// pkiGroupOf returns the API group that would serve the IssuedCertificates and CAs for one of csrGroups, or "".
func pkiGroupOf(csrGroup string, csrGroups []string) string {
	if csrGroup != certificatesv1.GroupName {
		return pkiPrefix + strings.TrimPrefix(csrGroup, csrPrefix)
	}
	// With the group suffix pinnace.dev, pki.pinnace.dev keeps its name. So if certificates.pinnace.dev serves CSRs,
	// pki.pinnace.dev belongs to that group, not to certificates.k8s.io.
	if slices.Contains(csrGroups, csrPrefix+strings.TrimPrefix(pkiv1alpha1.GroupName, pkiPrefix)) {
		return ""
	}
	return pkiv1alpha1.GroupName
}

// GroupFor returns the API group in which to create a CSR for a signer. kubernetes.io signers use certificates.k8s.io, because only
// certificates from that group authenticate to a cluster. Other signers use the group that Pinnace serves.
func (c *Client) GroupFor(signer string) (*Group, error) {
	if strings.HasPrefix(signer, "kubernetes.io/") {
		if i := slices.IndexFunc(c.groups, (*Group).isNative); i >= 0 {
			return c.groups[i], nil
		}
	}
	if c.OnlyHostCSRs() {
		native := *c.groups[0]
		var err error
		native.pki, err = c.Records()
		return &native, err
	}
	own := slices.DeleteFunc(slices.Clone(c.groups), func(g *Group) bool { return g.isNative() && g.pki == nil })
	if len(own) == 0 {
		own = c.groups
	}
	return onlyGroup(own, "several Pinnace installations serve CSRs")
}

// OnlyHostCSRs reports whether the user chose the CSRs of a cluster that hosts one installation with renamed groups. That
// installation may sign some of them.
func (c *Client) OnlyHostCSRs() bool {
	return len(c.groups) == 1 && c.groups[0].isNative() && c.groups[0].pki == nil && len(c.pkiGroups) == 1
}

// Records is like PKI, but also finds the installation that has the records and revocations for the host cluster's CSRs.
func (c *Client) Records() (pkiclient.Interface, error) {
	if c.OnlyHostCSRs() {
		return pkiclient.New(c.Config, c.pkiGroups[0])
	}
	return c.PKI()
}

// PKI returns the client for IssuedCertificates, CertificateRevocations and CertificateAuthorities.
func (c *Client) PKI() (pkiclient.Interface, error) {
	candidates := slices.DeleteFunc(slices.Clone(c.groups), func(g *Group) bool { return g.pki == nil })
	if len(candidates) == 0 && len(c.pkiGroups) > 0 {
		return nil, fmt.Errorf("%s belongs to the cluster, and Pinnace serves %s: omit --api-group, or name Pinnace's CSR group",
			groupNames(c.groups, " or "), strings.Join(c.pkiGroups, " and "))
	}
	if len(candidates) == 0 {
		return nil, fmt.Errorf("%s has no certificate records or CAs for %s: that group is not served by Pinnace",
			c.Config.Host, groupNames(c.groups, " or "))
	}
	group, err := onlyGroup(candidates, "several Pinnace installations serve CSRs")
	if err != nil {
		return nil, err
	}
	return group.pki, nil
}

// RenamedCSRs is the short name of the CSRs in every renamed group.
const RenamedCSRs = "pcsr"

// Restrict limits the client to the installation that serves the named CSR group or PKI group. The name RenamedCSRs limits it
// to the renamed groups.
func (c *Client) Restrict(name string) error {
	if name == RenamedCSRs {
		if !slices.ContainsFunc(c.groups, func(g *Group) bool { return !g.isNative() }) {
			return fmt.Errorf("%s serves no renamed CSRs; write csr/NAME", groupNames(c.groups, " or "))
		}
		c.groups = slices.DeleteFunc(c.groups, (*Group).isNative)
		return nil
	}
	i := slices.IndexFunc(c.groups, func(g *Group) bool { return g.Name == name || g.pkiName == name })
	if i < 0 {
		return fmt.Errorf("API group %s is not served together with the CSRs of %s", name, groupNames(c.groups, " or "))
	}
	c.groups = c.groups[i : i+1]
	return nil
}

// Groups returns the groups that serve CSRs.
func (c *Client) Groups() []*Group { return slices.Clone(c.groups) }

// ErrAmbiguous means that several API groups match, so the user must choose one.
var ErrAmbiguous = errors.New("choose a group with --api-group")

func onlyGroup(groups []*Group, problem string) (*Group, error) {
	if len(groups) > 1 {
		return nil, fmt.Errorf("%s; %w: %s", problem, ErrAmbiguous, groupNames(groups, " or "))
	}
	return groups[0], nil
}

func groupNames(groups []*Group, separator string) string {
	var names []string
	for _, group := range groups {
		names = append(names, group.Name)
	}
	return strings.Join(names, separator)
}

type warningReporter Reporter

func (report warningReporter) HandleWarningHeader(_ int, _, text string) {
	// The commands compare each certificate with its request themselves, which also works for CSRs. A dry run returns no
	// certificate, and its warning ("would omit") is shown.
	if !strings.HasPrefix(text, pkiissuance.OmittedNamesWarning) {
		report("Warning: %s", text)
	}
}
