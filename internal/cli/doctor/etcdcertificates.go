// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"crypto/x509"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	certutil "k8s.io/client-go/util/cert"
)

const (
	etcdServerSecret = etcdName + "-server"
	etcdClientSecret = etcdName + "-client"
	// etcdExpiryWarning leaves time to plan a replacement, which interrupts the API.
	etcdExpiryWarning = 30 * 24 * time.Hour
)

// etcdIdentity is the content of one of etcd's Secrets.
type etcdIdentity struct {
	secret     *corev1.Secret
	chain, cas []*x509.Certificate
}

// etcdCertificates checks that the bundled etcd can accept new connections. Open ones outlast a mismatch, so the pods stay ready.
func etcdCertificates(ctx context.Context, insp *inspection) ([]Finding, error) {
	members, _ := insp.etcdPods(ctx) // the etcd check reports an error
	if !slices.ContainsFunc(members, func(pod corev1.Pod) bool { return mountsSecret(&pod, etcdServerSecret) }) {
		return nil, nil
	}
	finding := func(status Status, message string) ([]Finding, error) {
		const remedy = "replace them, and do not restart the pods one at a time; see docs/operations/etcd.md#replace-the-certificates"
		return []Finding{{Status: status, Message: "etcd's certificates " + message, Remedy: remedy}}, nil
	}
	var identities []etcdIdentity
	for _, name := range []string{etcdServerSecret, etcdClientSecret} {
		secret, err := insp.Kube.CoreV1().Secrets(insp.Service.Namespace).Get(ctx, name, metav1.GetOptions{})
		if apierrors.IsNotFound(err) {
			return finding(Problem, "are missing, so no new pod can start: there is no Secret "+name)
		}
		if err != nil {
			return nil, err
		}
		identity, err := parseEtcdIdentity(secret)
		if err != nil {
			return finding(Problem, fmt.Sprintf("cannot be read from Secret %s: %v", name, err))
		}
		identities = append(identities, identity)
	}
	replicas, _ := insp.pods(ctx) // the readiness check reports an error
	now, expiry := time.Now().Add(insp.clockOffset), identities[0].chain[0].NotAfter
	var stale []string
	for i, own := range identities {
		peer := identities[1-i]
		root, err := own.verify(peer, now)
		if err != nil {
			return finding(Problem, fmt.Sprintf("do not work: the CA in %s rejects the certificate in %s: %v", own.secret.Name, peer.secret.Name, err))
		}
		stale = append(stale, own.startedWithout(root, slices.Concat(members, replicas))...)
		expiry = slices.MinFunc([]time.Time{expiry, peer.chain[0].NotAfter, root.NotAfter}, time.Time.Compare)
	}
	switch {
	case len(stale) > 0:
		return finding(Problem, "have a new CA, and these pods still trust only the old one, so new connections fail: "+joinNames(stale))
	case expiry.Sub(now) < etcdExpiryWarning:
		return finding(Warning, "expire on "+expiry.Format(time.DateOnly))
	}
	return []Finding{{Status: OK, Message: "etcd's certificates match, and are valid until " + expiry.Format(time.DateOnly)}}, nil
}

func parseEtcdIdentity(secret *corev1.Secret) (out etcdIdentity, err error) {
	out.secret = secret
	if out.chain, err = certutil.ParseCertsPEM(secret.Data[corev1.TLSCertKey]); err != nil {
		return out, fmt.Errorf("tls.crt: %w", err)
	}
	if out.cas, err = certutil.ParseCertsPEM(secret.Data["ca.crt"]); err != nil {
		return out, fmt.Errorf("ca.crt: %w", err)
	}
	return out, nil
}

// verify returns the CA through which this side trusts its peer.
func (e etcdIdentity) verify(peer etcdIdentity, now time.Time) (*x509.Certificate, error) {
	options := x509.VerifyOptions{
		Roots: x509.NewCertPool(), Intermediates: x509.NewCertPool(), CurrentTime: now, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny},
	}
	for _, ca := range e.cas {
		options.Roots.AddCert(ca)
	}
	for _, intermediate := range peer.chain[1:] {
		options.Intermediates.AddCert(intermediate)
	}
	chains, err := peer.chain[0].Verify(options)
	if err != nil {
		return nil, err
	}
	return chains[0][len(chains[0])-1], nil
}

// startedWithout returns the pods that read this Secret before the CA existed. A process reloads its certificate, but not its CAs.
func (e etcdIdentity) startedWithout(ca *x509.Certificate, pods []corev1.Pod) (names []string) {
	// The CA's time is from the installer's clock, so the cluster's own record must agree.
	written := e.secret.CreationTimestamp.Time
	for _, entry := range e.secret.ManagedFields {
		if entry.Time != nil && entry.Time.After(written) {
			written = entry.Time.Time
		}
	}
	isOlder := func(c corev1.ContainerStatus) bool {
		running := c.State.Running
		return running != nil && running.StartedAt.Time.Before(ca.NotBefore) && running.StartedAt.Time.Before(written)
	}
	for _, pod := range pods {
		if mountsSecret(&pod, e.secret.Name) && slices.ContainsFunc(pod.Status.ContainerStatuses, isOlder) {
			names = append(names, pod.Name)
		}
	}
	return names
}

func mountsSecret(pod *corev1.Pod, name string) bool {
	return slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Secret != nil && v.Secret.SecretName == name })
}
