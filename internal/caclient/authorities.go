// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"context"
	"crypto/x509"
	"fmt"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/retry"

	"github.com/pinnace-io/pinnace/internal/pkiclient"
	"github.com/pinnace-io/pinnace/internal/userfile"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const authorityPoll = 200 * time.Millisecond

// Authorities works on the CAs of one Pinnace installation.
type Authorities struct {
	pki    pkiclient.Interface
	report Reporter
}

// Authorities returns the client for CAs.
func (c *Client) Authorities() (Authorities, error) {
	pki, err := c.PKI()
	return Authorities{pki: pki, report: c.report}, err
}

// Roots returns the roots of a signer or, if name has no slash, of a CA.
func (c *Client) Roots(ctx context.Context, name string) ([]*x509.Certificate, error) {
	if strings.Contains(name, "/") {
		group, err := c.GroupFor(name)
		if err != nil {
			return nil, err
		}
		bundles, err := group.AwaitBundle(ctx, name)
		if err == nil && len(bundles.Roots(name)) == 0 {
			err = bundles.Missing(name)
		}
		return bundles.Roots(name), err
	}
	authorities, err := c.Authorities()
	if err != nil {
		return nil, err
	}
	authority, err := authorities.Get(ctx, name)
	if err != nil {
		return nil, err
	}
	return rootsOf(authority)
}

func rootsOf(authority *pkiv1alpha1.CertificateAuthority) ([]*x509.Certificate, error) {
	var content []byte
	for _, key := range authority.Status.Keys {
		content = append(content, key.Root+"\n"...)
	}
	roots, _, err := userfile.Certificates(content)
	if err != nil {
		return nil, fmt.Errorf("CA %s has no usable root: %w", authority.Name, err)
	}
	return roots, nil
}

// List returns all CAs.
func (a Authorities) List(ctx context.Context) (*pkiv1alpha1.CertificateAuthorityList, error) {
	return a.pki.CertificateAuthorities().List(ctx, metav1.ListOptions{})
}

// Get returns a CA. If there is no such CA, the error names the others.
func (a Authorities) Get(ctx context.Context, name string) (*pkiv1alpha1.CertificateAuthority, error) {
	authority, err := a.pki.CertificateAuthorities().Get(ctx, name, metav1.GetOptions{})
	return authority, a.explainNotFound(ctx, name, err)
}

func (a Authorities) explainNotFound(ctx context.Context, name string, err error) error {
	// The client rejects a name with a slash, which is usually a signer's.
	if err == nil || !apierrors.IsNotFound(err) && !strings.Contains(name, "/") {
		return err
	}
	list, listErr := a.List(ctx)
	if listErr != nil || len(list.Items) == 0 {
		return err
	}
	var names []string
	for _, authority := range list.Items {
		if slices.Contains(authority.Status.SignerNames, name) {
			return fmt.Errorf("%s is a signer; its CA is %s", name, authority.Name)
		}
		names = append(names, authority.Name)
	}
	return fmt.Errorf("CA %q not found; the CAs are: %s", name, strings.Join(names, ", "))
}

// CRL returns the PEM CRLs of a CA's keys.
func (a Authorities) CRL(ctx context.Context, name string) ([]byte, error) {
	result := a.pki.RESTClient().Get().Resource("certificateauthorities").Name(name).SubResource("crl").Do(ctx)
	// Error decodes the server's message, which Raw does not.
	if err := result.Error(); err != nil {
		return nil, a.explainNotFound(ctx, name, err)
	}
	return result.Raw()
}

// Rotate asks for a new key and waits until its root is published. If a new key is already waiting to sign, it only
// changes how long that takes. A nil publishFor means the server's default, or no change.
func (a Authorities) Rotate(ctx context.Context, name string, publishFor *metav1.Duration) (*pkiv1alpha1.CertificateAuthority, error) {
	var replaced string
	authority, err := a.update(ctx, name, func(authority *pkiv1alpha1.CertificateAuthority) error {
		active := KeyIDs(authority, pkiv1alpha1.KeyActive)
		switch {
		case len(active) == 0:
			return fmt.Errorf("CA %s has no active key. %s", name, authority.Status.Message)
		case !authority.Status.Generated:
			return fmt.Errorf("CA %s comes from files, so the server cannot rotate it: add another authority and move the signers to it", name)
		}
		replaced = active[0]
		underWay := authority.Spec.RotateKeyID == replaced || len(KeyIDs(authority, pkiv1alpha1.KeyPending)) > 0
		if underWay {
			a.report("CA %s is already being rotated; no further key is generated", name)
		}
		if publishFor != nil || !underWay {
			authority.Spec.PublishFor = publishFor
		}
		authority.Spec.RotateKeyID = replaced
		return nil
	})
	if err != nil {
		return nil, err
	}
	atOnce := authority.Spec.PublishFor != nil && authority.Spec.PublishFor.Duration == 0
	return a.await(ctx, authority, "publish the new root", func(authority *pkiv1alpha1.CertificateAuthority) bool {
		switched := !slices.Contains(KeyIDs(authority, pkiv1alpha1.KeyActive), replaced)
		// A switch without delay is awaited too, so that the old key can be retired next.
		return switched || !atOnce && len(KeyIDs(authority, pkiv1alpha1.KeyPending)) > 0
	})
}

// Retire distrusts the keys that no longer sign, and waits until they are gone. It returns their IDs.
func (a Authorities) Retire(ctx context.Context, name string) (*pkiv1alpha1.CertificateAuthority, []string, error) {
	var retired []string
	authority, err := a.update(ctx, name, func(authority *pkiv1alpha1.CertificateAuthority) error {
		retired = KeyIDs(authority, pkiv1alpha1.KeyRetiring)
		if len(retired) == 0 && len(KeyIDs(authority, pkiv1alpha1.KeyPending)) > 0 {
			return fmt.Errorf("the old key of CA %s still signs; wait for the switch, or rotate with --publish-for=0s to switch now", name)
		}
		if len(retired) > 0 {
			authority.Spec.RetireKeyIDs = retired
		}
		return nil
	})
	if err != nil || len(retired) == 0 {
		return authority, nil, err
	}
	authority, err = a.await(ctx, authority, "remove the previous roots", func(authority *pkiv1alpha1.CertificateAuthority) bool {
		return !slices.ContainsFunc(authority.Status.Keys, func(key pkiv1alpha1.AuthorityKey) bool { return slices.Contains(retired, key.ID) })
	})
	return authority, retired, err
}

// KeyIDs returns the IDs of a CA's keys in a phase.
func KeyIDs(authority *pkiv1alpha1.CertificateAuthority, phase pkiv1alpha1.KeyPhase) []string {
	var ids []string
	for _, key := range authority.Status.Keys {
		if key.Phase == phase {
			ids = append(ids, key.ID)
		}
	}
	return ids
}

func (a Authorities) update(ctx context.Context, name string, change func(*pkiv1alpha1.CertificateAuthority) error) (authority *pkiv1alpha1.CertificateAuthority, err error) {
	err = retry.RetryOnConflict(retry.DefaultRetry, func() error {
		if authority, err = a.Get(ctx, name); err != nil {
			return err
		}
		if err := change(authority); err != nil {
			return err
		}
		authority, err = a.pki.CertificateAuthorities().Update(ctx, authority, metav1.UpdateOptions{})
		return err
	})
	return authority, err
}

// await polls until the server has acted on an updated CA. It keeps waiting after an error: the request stays in the
// spec, and the server retries.
func (a Authorities) await(ctx context.Context, authority *pkiv1alpha1.CertificateAuthority, goal string, done func(*pkiv1alpha1.CertificateAuthority) bool) (*pkiv1alpha1.CertificateAuthority, error) {
	name, generation := authority.Name, authority.Generation
	var reported string
	for start := time.Now(); ; {
		status := "Waiting for the server to " + goal
		switch authority, err := a.Get(ctx, name); {
		case ctx.Err() != nil:
			return nil, fmt.Errorf("%w while waiting for the server to %s; the request stays in effect", context.Cause(ctx), goal)
		case apierrors.IsUnauthorized(err), apierrors.IsForbidden(err):
			return nil, fmt.Errorf("the request is in effect, but the server no longer accepts your credentials: %w", err)
		case err != nil:
			status += ": " + err.Error()
		case authority.Status.ObservedGeneration >= generation && done(authority):
			return authority, nil
		case authority.Status.Message != "":
			status += ": " + authority.Status.Message
		}
		if status != reported && time.Since(start) > firstPoll {
			a.report("%s", status)
			reported = status
		}
		select {
		case <-ctx.Done():
		case <-time.After(authorityPoll):
		}
	}
}
