// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	authenticationclient "k8s.io/client-go/kubernetes/typed/authentication/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	bootstrapapi "k8s.io/cluster-bootstrap/token/api"
	bootstraputil "k8s.io/cluster-bootstrap/token/util"
	secretutil "k8s.io/cluster-bootstrap/util/secrets"

	"github.com/pinnace-io/pinnace/internal/authn/bootstraptoken"
	"github.com/pinnace-io/pinnace/internal/pki/grantstate"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// BootstrapToken describes a Kubernetes bootstrap token, without its secret.
type BootstrapToken struct {
	ID      string    `json:"id"`
	Created time.Time `json:"created"`
	// Expires is zero if the token does not expire.
	Expires     time.Time `json:"expires,omitzero"`
	Groups      []string  `json:"groups,omitempty"`
	Description string    `json:"description,omitempty"`
	// Grant is set only for a user who may read the server's report on grants.
	Grant pkiv1alpha1.GrantStatus `json:"grant,omitzero"`
}

func describeBootstrapToken(secret *corev1.Secret) BootstrapToken {
	token := BootstrapToken{
		ID:          strings.TrimPrefix(secret.Name, bootstrapapi.BootstrapTokenSecretPrefix),
		Created:     secret.CreationTimestamp.Time,
		Description: secretutil.GetData(secret, bootstrapapi.BootstrapTokenDescriptionKey),
	}
	token.Groups, _ = secretutil.GetGroups(secret) // a token with invalid groups authenticates as none
	if text := secretutil.GetData(secret, bootstrapapi.BootstrapTokenExpirationKey); text != "" {
		var err error
		if token.Expires, err = time.Parse(time.RFC3339, text); err != nil {
			token.Expires = token.Created // the server treats an invalid time as expired
		}
	}
	return token
}

func (c *Client) systemSecrets() (corev1client.SecretInterface, error) {
	client, err := corev1client.NewForConfig(c.Config)
	if err != nil {
		return nil, err
	}
	return client.Secrets(metav1.NamespaceSystem), nil
}

// CreateBootstrapToken creates a token for kubelets, and returns it once the server accepts it. Otherwise it deletes the token again.
func (c *Client) CreateBootstrapToken(ctx context.Context, ttl time.Duration) (string, BootstrapToken, error) {
	secrets, clientErr := c.systemSecrets()
	token, tokenErr := bootstraputil.GenerateBootstrapToken()
	if err := errors.Join(clientErr, tokenErr); err != nil {
		return "", BootstrapToken{}, err
	}
	id, private, _ := strings.Cut(token, ".")
	secret, err := secrets.Create(ctx, &corev1.Secret{
		Name: bootstraputil.BootstrapTokenSecretName(id),
		Type: bootstrapapi.SecretTypeBootstrapToken,
		StringData: map[string]string{
			bootstrapapi.BootstrapTokenIDKey:               id,
			bootstrapapi.BootstrapTokenSecretKey:           private,
			bootstrapapi.BootstrapTokenExpirationKey:       time.Now().Add(ttl).UTC().Format(time.RFC3339),
			bootstrapapi.BootstrapTokenUsageAuthentication: "true",
			bootstrapapi.BootstrapTokenExtraGroupsKey:      bootstraptoken.NodeGroup,
		},
	}, metav1.CreateOptions{})
	if err != nil {
		return "", BootstrapToken{}, err
	}
	if err := c.checkBootstrapToken(ctx, token); err != nil {
		cleanup, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*publishingDelay)
		defer cancel()
		if deleteErr := secrets.Delete(cleanup, secret.Name, metav1.DeleteOptions{}); deleteErr != nil {
			err = fmt.Errorf("%w\nthe unused token %s remains until it expires: %w", err, id, deleteErr)
		}
		return "", BootstrapToken{}, err
	}
	return token, describeBootstrapToken(secret), nil
}

// checkBootstrapToken retries briefly, in case a replica has not seen the Secret yet.
func (c *Client) checkBootstrapToken(ctx context.Context, token string) error {
	config := rest.AnonymousClientConfig(c.Config)
	config.BearerToken = token
	client, err := authenticationclient.NewForConfig(config)
	if err != nil {
		return err
	}
	for deadline := time.Now().Add(publishingDelay); ; time.Sleep(publishingDelay / 8) {
		_, err := client.SelfSubjectReviews().Create(ctx, &authenticationv1.SelfSubjectReview{}, metav1.CreateOptions{})
		if !apierrors.IsUnauthorized(err) {
			return err
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("%s does not accept the bootstrap token: the server needs --enable-bootstrap-token-auth, and --ttl must not end before its current time", c.Config.Host)
		}
	}
}

// BootstrapTokens returns the bootstrap tokens. The result is empty if the user may not list them, or the server has no Secrets.
func (c *Client) BootstrapTokens(ctx context.Context) (tokens []BootstrapToken, _ error) {
	secrets, err := c.systemSecrets()
	if err != nil {
		return nil, err
	}
	list, err := secrets.List(ctx, metav1.ListOptions{FieldSelector: "type=" + string(bootstrapapi.SecretTypeBootstrapToken)})
	if apierrors.IsForbidden(err) || apierrors.IsNotFound(err) {
		return nil, nil
	} else if err != nil {
		return nil, fmt.Errorf("listing bootstrap tokens: %w", err)
	}
	report, _ := c.Grants(ctx) // listing tokens does not need the permission to read their state
	states := map[string]pkiv1alpha1.GrantStatus{}
	for _, grant := range report.Grants {
		if grant.Kind == string(grantstate.BootstrapToken) {
			states[grant.Name] = grant.GrantStatus
		}
	}
	for i := range list.Items {
		if strings.HasPrefix(list.Items[i].Name, bootstrapapi.BootstrapTokenSecretPrefix) {
			token := describeBootstrapToken(&list.Items[i])
			token.Grant = states[token.ID]
			tokens = append(tokens, token)
		}
	}
	return tokens, nil
}

// DeleteBootstrapToken deletes a token, given as its ID or in full. It reports whether there was such a token.
func (c *Client) DeleteBootstrapToken(ctx context.Context, id string) (bool, error) {
	if bootstraputil.IsValidBootstrapToken(id) {
		id, _, _ = strings.Cut(id, ".")
	}
	secrets, err := c.systemSecrets()
	if err != nil || !bootstraputil.IsValidBootstrapTokenID(id) {
		return false, err
	}
	err = secrets.Delete(ctx, bootstraputil.BootstrapTokenSecretName(id), metav1.DeleteOptions{})
	if apierrors.IsNotFound(err) {
		return false, nil
	}
	return err == nil, err
}
