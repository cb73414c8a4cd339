// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	bootstraputil "k8s.io/cluster-bootstrap/token/util"

	pkiclient "github.com/pinnace-io/pinnace/internal/pki/client"
	"github.com/pinnace-io/pinnace/internal/pki/grantreport"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// Grants returns the state of all tokens and ACME credentials.
func (c *Client) Grants(ctx context.Context) (report grantreport.Report, _ error) {
	pki, err := c.PKI()
	if err != nil {
		return report, err
	}
	if c.InCluster {
		list, err := pki.ACMECredentials().List(ctx, metav1.ListOptions{})
		if err != nil {
			return report, err
		}
		return grantreport.OfCredentials(list.Items), nil
	}
	content, err := pki.RESTClient().Get().AbsPath(grantreport.Path).DoRaw(ctx)
	if err == nil {
		err = json.Unmarshal(content, &report)
	}
	return report, err
}

// Grants is like the Client's method.
func (a *Authorities) Grants(ctx context.Context) (grantreport.Report, error) {
	return a.client.Grants(ctx)
}

// resumePatch approves only the version of an object that the user has seen.
func resumePatch(object metav1.Object) []byte {
	return fmt.Appendf(nil, `{"metadata": {"resourceVersion": %q, "annotations": {%q: %q}}}`,
		object.GetResourceVersion(), pkiv1alpha1.ResumeAnnotation, rand.Text())
}

// ResumeCredential approves a credential again. It fails unless the credential is active afterwards.
func ResumeCredential(ctx context.Context, pki pkiclient.Interface, credential *pkiv1alpha1.ACMECredential) error {
	if _, err := pki.ACMECredentials().Patch(ctx, credential.Name, types.MergePatchType, resumePatch(credential), metav1.PatchOptions{}); err != nil {
		return err
	}
	resumed, err := pki.ACMECredentials().Get(ctx, credential.Name, metav1.GetOptions{})
	switch {
	case err != nil:
		return err
	case resumed.Status.Grant.State == "":
		return fmt.Errorf("the server does not report the state of credential %s: finish its upgrade, and try again", credential.Name)
	case resumed.Status.Grant.State != pkiv1alpha1.GrantActive:
		return errors.New(resumed.Status.Grant.Message)
	}
	return nil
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
