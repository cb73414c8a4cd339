// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds

import (
	"context"
	"crypto"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/authentication/token/union"
	"k8s.io/apiserver/pkg/endpoints/request"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/util/keyutil"
	"k8s.io/kubernetes/pkg/apis/core"
	serviceaccountcontroller "k8s.io/kubernetes/pkg/controller/serviceaccount"
	"k8s.io/kubernetes/pkg/routes"
	"k8s.io/kubernetes/pkg/serviceaccount"
)

// setUpTokens sets the issuers of ServiceAccount tokens, and returns their authenticator.
func (k *kinds) setUpTokens() (authenticator.Token, error) {
	o := k.options
	if k.OIDCIssuer != "" && slices.Contains(o.issuers, k.OIDCIssuer) {
		return nil, errors.New("--oidc-issuer-url must differ from --service-account-issuer")
	}
	keyFile := o.signingKeyFile
	if keyFile == "" {
		keyFile = filepath.Join(k.DataDir, "service-account.key")
		if _, _, err := keyutil.LoadOrGenerateKeyFile(keyFile); err != nil {
			return nil, err
		}
	}
	key, err := keyutil.PrivateKeyFromFile(keyFile)
	if err != nil {
		return nil, fmt.Errorf("--service-account-signing-key-file: %w", err)
	}
	k.tokens, err = serviceaccount.JWTTokenGenerator(o.issuers[0], key)
	if err != nil {
		return nil, fmt.Errorf("--service-account-signing-key-file: %w", err)
	}
	trusted := []any{key.(crypto.Signer).Public()} // the generator accepts only RSA and ECDSA keys
	for _, file := range o.keyFiles {
		keys, err := keyutil.PublicKeysFromFile(file)
		if err != nil {
			return nil, fmt.Errorf("--service-account-key-file: %w", err)
		}
		trusted = append(trusted, keys...)
	}
	keys, err := serviceaccount.StaticPublicKeysGetter(trusted)
	if err != nil {
		return nil, fmt.Errorf("--service-account-key-file: %w", err)
	}

	// These informers never start, so the getter reads each object from the API, and a deletion ends a token at once.
	empty := informers.NewSharedInformerFactory(k.client, 0)
	v1, webhooks := empty.Core().V1(), empty.Admissionregistration().V1()
	getter := serviceaccountcontroller.NewGetterFromClient(k.client,
		v1.Secrets().Lister(), v1.ServiceAccounts().Lister(), v1.Pods().Lister(), v1.Nodes().Lister(),
		webhooks.ValidatingWebhookConfigurations().Lister(), webhooks.MutatingWebhookConfigurations().Lister())
	requested := serviceaccount.JWTTokenAuthenticator(o.issuers, keys, k.Audiences, serviceaccount.NewValidator(getter))
	k.publicKeys = keys

	if k.secretTokens, err = serviceaccount.JWTTokenGenerator(serviceaccount.LegacyIssuer, key); err != nil {
		return nil, err
	}
	validator, err := serviceaccount.NewLegacyValidator(o.lookUpTokens, getter, k.client.CoreV1())
	if err != nil {
		return nil, err
	}
	inSecrets := serviceaccount.JWTTokenAuthenticator([]string{serviceaccount.LegacyIssuer}, keys, k.Audiences, validator)
	return union.New(requested, inSecrets), nil
}

// publishKeys serves OpenID discovery. As in kube-apiserver, an issuer that is no HTTPS URL has none.
func (k *kinds) publishKeys(server *genericapiserver.GenericAPIServer) {
	metadata, err := serviceaccount.NewOpenIDMetadataProvider(k.options.issuers[0], k.options.jwksURI, server.ExternalAddress, k.publicKeys)
	if err == nil {
		routes.NewOpenIDMetadataServer(metadata).Install(server.Handler.GoRestfulContainer)
	}
}

// secretGetter gives upstream's TokenRequest endpoint the metadata of a Secret, in upstream's internal type.
type secretGetter struct{ client kubernetes.Interface }

func (g secretGetter) Get(ctx context.Context, name string, options *metav1.GetOptions) (runtime.Object, error) {
	secret, err := g.client.CoreV1().Secrets(request.NamespaceValue(ctx)).Get(ctx, name, *options)
	if err != nil {
		return nil, err
	}
	return &core.Secret{ObjectMeta: secret.ObjectMeta}, nil
}
