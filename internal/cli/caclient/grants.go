// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"

	authenticationv1 "k8s.io/api/authentication/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	authenticationclient "k8s.io/client-go/kubernetes/typed/authentication/v1"
	bootstraputil "k8s.io/cluster-bootstrap/token/util"

	pkiclient "github.com/pinnace-io/pinnace/internal/pki/client"
	"github.com/pinnace-io/pinnace/internal/pki/grantstate"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// Grants returns the state of all tokens and ACME credentials.
func (c *Client) Grants(ctx context.Context) (report grantstate.Report, _ error) {
	pki, err := c.PKI()
	if err != nil {
		return report, err
	}
	if c.InCluster {
		list, err := pki.ACMECredentials().List(ctx, metav1.ListOptions{})
		if err != nil {
			return report, err
		}
		return grantstate.ReportCredentials(list.Items), nil
	}
	content, err := pki.RESTClient().Get().AbsPath(grantstate.ReportPath).DoRaw(ctx)
	if err == nil {
		err = json.Unmarshal(content, &report)
	}
	return report, err
}

// Grants is like the Client's method.
func (a *Authorities) Grants(ctx context.Context) (grantstate.Report, error) {
	return a.client.Grants(ctx)
}

// annotationPatch applies only to the version of an object that the user has seen.
func annotationPatch(object metav1.Object, key, value string) []byte {
	return fmt.Appendf(nil, `{"metadata": {"resourceVersion": %q, "annotations": {%q: %q}}}`, object.GetResourceVersion(), key, value)
}

func resumePatch(object metav1.Object) []byte {
	return annotationPatch(object, pkiv1alpha1.ResumeAnnotation, rand.Text())
}

// TakeOverCredential makes the user the creator of a credential. It fails unless the credential is active afterwards.
func TakeOverCredential(ctx context.Context, pki pkiclient.Interface, credential *pkiv1alpha1.ACMECredential) error {
	resumed, err := patchCredential(ctx, pki, credential.Name, resumePatch(credential))
	if err == nil && resumed.Status.Grant.State != pkiv1alpha1.GrantActive {
		return errors.New(resumed.Status.Grant.Message)
	}
	return err
}

// LiftCause lifts one cause of a credential's suspension, and returns its new state. See grantstate.LiftAnnotation.
func LiftCause(
	ctx context.Context, pki pkiclient.Interface, credential *pkiv1alpha1.ACMECredential, reason string,
) (pkiv1alpha1.GrantStatus, error) {
	patch := annotationPatch(credential, grantstate.LiftAnnotation, reason+" "+rand.Text())
	lifted, err := patchCredential(ctx, pki, credential.Name, patch)
	if err != nil {
		return credential.Status.Grant, err
	}
	return lifted.Status.Grant, nil
}

// patchCredential returns the credential with its state, which the response to a patch lacks.
func patchCredential(ctx context.Context, pki pkiclient.Interface, name string, patch []byte) (*pkiv1alpha1.ACMECredential, error) {
	if _, err := pki.ACMECredentials().Patch(ctx, name, types.MergePatchType, patch, metav1.PatchOptions{}); err != nil {
		return nil, err
	}
	return pki.ACMECredentials().Get(ctx, name, metav1.GetOptions{})
}

// Username returns the name under which the server knows the user.
func (c *Client) Username(ctx context.Context) (string, error) {
	client, err := authenticationclient.NewForConfig(c.Config)
	if err != nil {
		return "", err
	}
	review, err := client.SelfSubjectReviews().Create(ctx, &authenticationv1.SelfSubjectReview{}, metav1.CreateOptions{})
	if err != nil {
		return "", err
	}
	return review.Status.UserInfo.Username, nil
}

// ResumeBootstrapToken approves a bootstrap token again.
func (c *Client) ResumeBootstrapToken(ctx context.Context, id string) error {
	secrets, err := c.systemSecrets()
	if err != nil {
		return err
	}
	secret, err := secrets.Get(ctx, bootstraputil.BootstrapTokenSecretName(id), metav1.GetOptions{})
	if err != nil {
		return err
	}
	if secret, err = secrets.Patch(ctx, secret.Name, types.MergePatchType, resumePatch(secret), metav1.PatchOptions{}); err != nil {
		return err
	}
	if secret.Annotations[pkiv1alpha1.ResumeAnnotation] != "" {
		return fmt.Errorf("%s has not resumed token %s: it needs --enable-bootstrap-token-auth, and the version of this command", c.Config.Host, id)
	}
	return nil
}
