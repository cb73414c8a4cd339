// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/pinnace-io/pinnace/internal/envtest/assumptions"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
)

// checkPodSigners makes a pod wait for a certificate that nothing would issue, and records the signers whose response is unknown.
func (c Cluster) checkPodSigners(pod *corev1.Pod) (*obstacle, error) {
	for _, volume := range usedVolumes(pod) {
		for _, source := range projectionsOf(volume) {
			if source.PodCertificate == nil {
				continue
			}
			if found, err := c.checkPodSigner(pod, source.PodCertificate.SignerName); found != nil || err != nil {
				return found, err
			}
		}
	}
	return nil, nil
}

func (c Cluster) checkPodSigner(pod *corev1.Pod, name string) (*obstacle, error) {
	if c.Signers != nil {
		config, err := c.Signers()
		if err != nil {
			return nil, err
		}
		at := slices.IndexFunc(config.PodSigners, func(s signers.PodSigner) bool { return s.SignerName == name })
		if at < 0 && inOwnDomain(name) {
			return mountError(fmt.Sprintf("credential bundle is not issued yet: no pod signer is named %q", name)), nil
		}
		if at >= 0 && len(config.PodSigners[at].Rules)+len(config.PodSigners[at].Keys) == 0 {
			return nil, nil // it refuses no pod
		}
	}
	c.Assumed.Add(assumptions.Assumption{Kind: assumptions.PodSigner, Subject: name, Detail: "for " + assumptions.WorkloadOf(pod)})
	return nil, nil
}

// inOwnDomain reports whether only Pinnace can serve a signer.
func inOwnDomain(signerName string) bool {
	domain, _, _ := strings.Cut(signerName, "/")
	return strings.HasSuffix("."+domain, ".pinnace.dev")
}
