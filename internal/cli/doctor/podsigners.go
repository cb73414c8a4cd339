// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"slices"
	"strconv"
	"strings"

	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pinnace-io/pinnace/internal/pki/signers"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// signerCatalog is what is known about the signers that a pod can name.
type signerCatalog struct {
	// forPods and forCSRs are the configured signers.
	forPods, forCSRs sets.Set[string]
	// published and foreign are the signers with a ClusterTrustBundle from Pinnace and from another program. Pinnace deletes no
	// bundle, so published also has the signers that it used to serve.
	published, foreign sets.Set[string]
	// domains are the domains of Pinnace's signers. It is empty unless doctor knows every signer that Pinnace serves in the cluster.
	domains sets.Set[string]
	// answering are the signers in those domains that have responded to a pod, although Pinnace is not known to have served them.
	answering sets.Set[string]
}

func (insp *inspection) signerCatalog(ctx context.Context) (signerCatalog, error) {
	c := signerCatalog{
		forPods: sets.New[string](), forCSRs: sets.New[string](), published: sets.New[string](), foreign: sets.New[string](), domains: sets.New[string](),
		answering: sets.New[string](),
	}
	bundles, err := insp.Kube.CertificatesV1().ClusterTrustBundles().List(ctx, metav1.ListOptions{})
	if err != nil {
		return c, err
	}
	for _, bundle := range bundles.Items {
		if bundle.Labels["app.kubernetes.io/managed-by"] == "pinnace" {
			c.published.Insert(bundle.Spec.SignerName)
		} else {
			c.foreign.Insert(bundle.Spec.SignerName)
		}
	}
	if insp.addConfiguredSigners(ctx, c) && !insp.hasOtherInstallation() {
		c.domains.Insert("pinnace.dev")
		for name := range c.published.Union(c.forPods).Union(c.forCSRs) {
			if !signers.IsKubernetes(name) {
				c.domains.Insert(signerDomain(name))
			}
		}
	}
	return c, nil
}

// addConfiguredSigners reports whether it has found the configuration. Other checks report why not.
func (insp *inspection) addConfiguredSigners(ctx context.Context, c signerCatalog) bool {
	pod := insp.newestPod(ctx)
	if pod.Name != "" && pod.flag("--signers-config") == "" {
		return true
	}
	_, content, _ := insp.signersFile(ctx, pod)
	if config, err := signers.Read(content); len(content) > 0 && err == nil {
		for _, signer := range config.PodSigners {
			c.forPods.Insert(signer.SignerName)
		}
		for _, signer := range config.Signers {
			c.forCSRs.Insert(signer.SignerName)
		}
		return true
	}
	// The CertificateAuthorities list both kinds of signers together, but of those for CSRs, only the native ones have a bundle here.
	inEffect, _ := insp.renamedSigners(ctx)
	for _, signer := range inEffect {
		if c.published.Has(signer.name) && !signer.native {
			c.forPods.Insert(signer.name)
		} else {
			c.forCSRs.Insert(signer.name)
		}
	}
	return len(inEffect) > 0
}

// hasOtherInstallation reports whether another server in the cluster may have signers that look like this one's.
func (insp *inspection) hasOtherInstallation() bool {
	return slices.ContainsFunc(insp.all, func(s apiService) bool {
		isPKI := strings.HasPrefix(s.Spec.Group, "pki.") && s.Spec.Version == pkiv1alpha1.GroupVersion.Version
		return isPKI && s.Spec.Service != nil && !insp.pointsToService(&s)
	})
}

func signerDomain(name string) string {
	domain, _, _ := strings.Cut(name, "/")
	return domain
}

// owns reports whether no other program can be expected to serve a signer.
func (c signerCatalog) owns(signer string) bool {
	return c.forPods.Has(signer) || (c.domains.Has(signerDomain(signer)) && !c.foreign.Has(signer))
}

// noteAnswer records that a signer has responded to a pod. Another program need not publish a bundle, so only this may reveal it.
func (c signerCatalog) noteAnswer(signer string) {
	if c.owns(signer) && !c.forPods.Has(signer) && !c.published.Has(signer) {
		c.answering.Insert(signer)
	}
}

// whyUnserved completes the sentence "the signer ...".
func (c signerCatalog) whyUnserved(signer string) string {
	switch {
	case c.forCSRs.Has(signer):
		return "signs only CSRs"
	case c.published.Has(signer):
		return "is no longer configured"
	}
	return "is not configured"
}

// correction is the remedy for a pod that names a wrong signer.
func (c signerCatalog) correction() string {
	const add = "add the signer to podSigners in the signer configuration"
	var names []string
	for _, name := range sets.List(c.forPods) {
		names = append(names, strconv.Quote(name))
	}
	if len(names) == 0 {
		return add + "; see docs/reference/pod-certificates.md"
	}
	return "correct signerName in the volume (Pinnace serves " + summarizeNames(names) + " for pods), or " + add
}

// servesPodCertificates reports whether kube-apiserver has the API, and Pinnace can sign for it.
func (insp *inspection) servesPodCertificates(ctx context.Context) bool {
	// Other checks report the errors.
	own, _ := insp.ownAPIServices(ctx)
	if !slices.ContainsFunc(own, func(s apiService) bool {
		return strings.HasPrefix(s.Spec.Group, "certificates.") && s.Spec.Group != certificatesv1.GroupName
	}) {
		return false
	}
	var served metav1.APIResourceList
	_, _ = insp.read(ctx, "/apis/"+certificatesv1.SchemeGroupVersion.String(), &served)
	return slices.ContainsFunc(served.APIResources, func(r metav1.APIResource) bool { return r.Name == "podcertificaterequests" })
}
