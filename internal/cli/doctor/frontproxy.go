// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/pkg/registry"
)

// The ConfigMap in which kube-apiserver publishes its authentication configuration for extension API servers.
const (
	authenticationNamespace = metav1.NamespaceSystem
	authenticationConfigMap = "extension-apiserver-authentication"
)

// frontProxy checks that the cluster publishes a front-proxy CA and restricts the names that may assert a user's identity.
func frontProxy(ctx context.Context, insp *inspection) ([]Finding, error) {
	config, err := insp.Kube.CoreV1().ConfigMaps(authenticationNamespace).Get(ctx, authenticationConfigMap, metav1.GetOptions{})
	if err != nil && !apierrors.IsNotFound(err) {
		return nil, err
	}
	if err != nil || config.Data["requestheader-client-ca-file"] == "" {
		return []Finding{{
			Status: Problem, Message: "kube-apiserver publishes no front-proxy CA, so Pinnace cannot authenticate proxied requests",
			Remedy: "start kube-apiserver with --requestheader-client-ca-file and --requestheader-allowed-names",
		}}, nil
	}
	names, err := publishedList(config, "requestheader-allowed-names")
	if err != nil {
		return nil, err
	}
	out := []Finding{insp.checkProxyNames(ctx, names)}
	uidHeaders, err := publishedList(config, "requestheader-uid-headers")
	if err != nil || len(uidHeaders) > 0 {
		return out, err
	}
	// This is no warning, because it is kubeadm's default, and the users of a managed control plane cannot change it.
	noUID := Finding{
		Status: OK, Message: "kube-apiserver publishes no UID header, so Pinnace does not learn users' UIDs",
		Remedy: "if you need them, start kube-apiserver with --requestheader-uid-headers=X-Remote-Uid",
	}
	if slices.ContainsFunc(insp.Server.groups(), func(g registry.Group) bool { return g.Name == certificatesv1.GroupName }) {
		noUID.Message += ", and its CSRs get no spec.uid"
	}
	return append(out, noUID), nil
}

func publishedList(config *corev1.ConfigMap, key string) (list []string, _ error) {
	if err := json.Unmarshal([]byte(cmp.Or(config.Data[key], "[]")), &list); err != nil {
		return nil, fmt.Errorf("%s in ConfigMap %s/%s: %w", key, authenticationNamespace, authenticationConfigMap, err)
	}
	return list, nil
}

func (insp *inspection) checkProxyNames(ctx context.Context, names []string) Finding {
	if len(names) > 0 {
		return Finding{Status: OK, Message: "Pinnace trusts " + joinNames(names) + " as the front proxy"}
	}
	out := Finding{
		Status:  Problem,
		Message: "the cluster does not restrict front-proxy names, so any certificate from the front-proxy CA could assert any identity: Pinnace does not start",
		Remedy:  "start kube-apiserver with --requestheader-allowed-names, or Pinnace with --allow-any-proxy-name",
	}
	if services, err := insp.ownAPIServices(ctx); err == nil && len(availableNames(services)) > 0 {
		out.Status, out.Message = Warning, "the cluster does not restrict front-proxy names, so any certificate from the front-proxy CA can assert any identity"
		out.Remedy = "start kube-apiserver with --requestheader-allowed-names, and Pinnace without --allow-any-proxy-name"
	}
	return out
}
