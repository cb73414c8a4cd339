// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// Webhook is an admission webhook or a conversion webhook.
type Webhook struct {
	// Object is the KIND/NAME of its webhook configuration or CRD, as kubectl accepts it.
	Object string `json:"object"`
	// Name is empty for a conversion webhook.
	Name          string `json:"name,omitempty"`
	Address       string `json:"address"`
	FailurePolicy string `json:"failurePolicy"`
	Suspended     bool   `json:"suspended"`

	path, resourceVersion string
}

// webhookOwner has the fields that describe webhooks in either kind of webhook configuration, or in a CRD.
type webhookOwner struct {
	Metadata metav1.ObjectMeta
	Webhooks []admissionregistrationv1.ValidatingWebhook
	Spec     struct {
		Conversion struct {
			Webhook *admissionregistrationv1.ValidatingWebhook
		}
	}
}

// replacement returns the ID of the latest replacement of the server's own CA, or "".
func (a Authorities) replacement(ctx context.Context) (string, error) {
	if a.InCluster() {
		return "", errors.New("only a standalone server suspends webhooks, but your kubeconfig is for a cluster")
	}
	own, err := a.Get(ctx, keyring.OwnAuthority)
	if err != nil {
		return "", err
	}
	return own.Annotations[keyring.ReplacementAnnotation], nil
}

// SuspendedWebhooks reports whether a completed replacement has suspended all webhooks.
func (r Removal) SuspendedWebhooks() bool {
	active := KeyIDs(r.CertificateAuthority, pkiv1alpha1.KeyActive)
	return r.Name == keyring.OwnAuthority && slices.Contains(active, r.Annotations[keyring.ReplacementAnnotation])
}

// Webhooks lists the webhooks of a standalone server. There are none unless it serves custom resources.
func (a Authorities) Webhooks(ctx context.Context) ([]Webhook, error) {
	id, err := a.replacement(ctx)
	if err != nil {
		return nil, err
	}
	webhooks := []Webhook{}
	for _, resource := range []struct{ group, kind string }{
		{admissionregistrationv1.GroupName, "mutatingwebhookconfiguration"},
		{admissionregistrationv1.GroupName, "validatingwebhookconfiguration"},
		{"apiextensions.k8s.io", "customresourcedefinition"},
	} {
		var list struct{ Items []webhookOwner }
		path := "/apis/" + resource.group + "/v1/" + resource.kind + "s"
		result := a.pki.RESTClient().Get().AbsPath(path).SetHeader("Accept", "application/json").Do(ctx)
		if err = result.Error(); apierrors.IsNotFound(err) {
			continue
		} else if err == nil {
			content, _ := result.Raw() // its error is that of the result
			err = json.Unmarshal(content, &list)
		}
		if err != nil {
			return nil, fmt.Errorf("listing webhooks: %w", err)
		}
		for _, owner := range list.Items {
			if conversion := owner.Spec.Conversion.Webhook; conversion != nil {
				owner.Webhooks = append(owner.Webhooks, *conversion)
			}
			for _, hook := range owner.Webhooks {
				webhooks = append(webhooks, Webhook{
					Object: resource.kind + "/" + owner.Metadata.Name, Name: hook.Name,
					Address:       webhookAddress(hook.ClientConfig),
					FailurePolicy: string(ptr.Deref(hook.FailurePolicy, admissionregistrationv1.Fail)),
					Suspended:     id != "" && owner.Metadata.Annotations[keyring.ReplacementAnnotation] != id,
					path:          path + "/" + owner.Metadata.Name, resourceVersion: owner.Metadata.ResourceVersion,
				})
			}
		}
	}
	return webhooks, nil
}

func webhookAddress(config admissionregistrationv1.WebhookClientConfig) string {
	if s := config.Service; s != nil {
		return fmt.Sprintf("https://%s.%s.svc:%d%s", s.Name, s.Namespace, ptr.Deref(s.Port, 443), ptr.Deref(s.Path, ""))
	}
	return ptr.Deref(config.URL, "")
}

// ConfirmWebhooks ends the suspension of the webhooks of an object, which is a KIND/NAME, and returns them.
func (a Authorities) ConfirmWebhooks(ctx context.Context, object string) ([]Webhook, error) {
	id, err := a.replacement(ctx)
	if err != nil {
		return nil, err
	}
	kind, name, _ := strings.Cut(object, "/")
	kind, _, _ = strings.Cut(kind, ".") // "kubectl get -o name" adds the group
	webhooks, err := a.Webhooks(ctx)
	webhooks = slices.DeleteFunc(webhooks, func(w Webhook) bool { return w.Object != kind+"/"+name })
	switch {
	case err != nil:
		return nil, err
	case len(webhooks) == 0:
		return nil, fmt.Errorf(`%q is not in the column OBJECT of "pinnace webhook list"`, object)
	case !webhooks[0].Suspended:
		return webhooks, nil
	}
	patch := fmt.Sprintf(`{"metadata": {"resourceVersion": %q, "annotations": {%q: %q}}}`,
		webhooks[0].resourceVersion, keyring.ReplacementAnnotation, id)
	result := a.pki.RESTClient().Patch(types.MergePatchType).AbsPath(webhooks[0].path).
		SetHeader("Accept", "application/json").Body([]byte(patch)).Do(ctx)
	if err := result.Error(); err != nil {
		return nil, fmt.Errorf("confirming %s: %w", object, err)
	}
	var stored webhookOwner
	content, _ := result.Raw()
	if json.Unmarshal(content, &stored) != nil || stored.Metadata.Annotations[keyring.ReplacementAnnotation] != id {
		return nil, fmt.Errorf("%s is still suspended, because the CA is being replaced; try again later", object)
	}
	for i := range webhooks {
		webhooks[i].Suspended = false
	}
	return webhooks, nil
}
