// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package recovery

import (
	"bytes"
	"context"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"slices"
	"strings"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/pager"
	apiregistrationv1 "k8s.io/kube-aggregator/pkg/apis/apiregistration/v1"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	pkiclient "github.com/pinnace-io/pinnace/internal/pki/client"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const nativeTrustBundleGroup = certificatesv1.GroupName

// checkServing succeeds once the API is available, and has published the restored CAs and their CRLs. Every replica that
// responds started after the restore.
func (r *restore) checkServing(ctx context.Context) error {
	var apiServices apiregistrationv1.APIServiceList
	if err := getJSON(ctx, r.Installation, "/apis/apiregistration.k8s.io/v1/apiservices", "", &apiServices); err != nil {
		return err
	}
	var groups []string
	for _, api := range apiServices.Items {
		if s := api.Spec.Service; s == nil || s.Namespace != r.Service.Namespace || s.Name != r.Service.Name {
			continue
		}
		// The APIService's status may be outdated, so send a request.
		if err := r.Client.Discovery().RESTClient().Get().AbsPath("/apis", api.Spec.Group, api.Spec.Version).MaxRetries(0).Do(ctx).Error(); err != nil {
			return fmt.Errorf("APIService %s: %w", api.Name, err)
		}
		groups = append(groups, api.Spec.Group)
	}
	if len(groups) == 0 {
		return fmt.Errorf("no APIService refers to the Service %s", r.Service)
	}
	if !slices.Contains(groups, r.checked.PKIGroup) {
		return nil
	}
	pki, err := pkiclient.New(r.Config, r.checked.PKIGroup)
	if err != nil {
		return err
	}
	// A list fails if the server cannot decrypt a revocation.
	revocations := pager.New(func(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
		return pki.CertificateRevocations().List(ctx, options)
	})
	if err := revocations.EachListItem(ctx, metav1.ListOptions{}, func(runtime.Object) error { return nil }); err != nil {
		return fmt.Errorf("listing the revocations: %w", err)
	}
	for _, authority := range r.checked.GeneratedCAs {
		if ring, restored := r.plan.rings[authority]; restored {
			if err := r.checkCA(ctx, pki, authority, ring); err != nil {
				return fmt.Errorf("CA %q: %w", authority, err)
			}
		}
	}
	return nil
}

func (r *restore) checkCA(ctx context.Context, pki pkiclient.Interface, name string, ring keyring.Ring) error {
	authority, err := pki.CertificateAuthorities().Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return err
	}
	// A rotation continues after the restore, so the active key may be the one that was pending or even a newer one.
	index := slices.IndexFunc(authority.Status.Keys, func(key pkiv1alpha1.AuthorityKey) bool { return ring.Has(key.ID) })
	if index < 0 {
		return fmt.Errorf("its status lacks key %s", ring.Active().ID())
	}
	key := ring.Keys[slices.IndexFunc(ring.Keys, func(key keyring.Key) bool { return key.ID() == authority.Status.Keys[index].ID })]
	// A replica signs a CRL only after it has loaded all revocations.
	if usage := key.Certificate().KeyUsage; key.External() == nil && (usage == 0 || usage&x509.KeyUsageCRLSign != 0) {
		crls, err := readRaw(ctx, pki.RESTClient().Get().Resource("certificateauthorities").Name(name).SubResource("crl"))
		if err != nil {
			return fmt.Errorf("reading its CRL: %w", err)
		}
		if !hasCRL(crls, key.Certificate()) {
			return fmt.Errorf("key %s has no CRL", key.ID())
		}
	}
	for _, group := range slices.Compact([]string{r.checked.TrustBundleGroup, nativeTrustBundleGroup}) {
		var bundles certificatesv1.ClusterTrustBundleList
		err := getJSON(ctx, r.Installation, "/apis/"+group+"/v1/clustertrustbundles", pkiv1alpha1.AuthorityLabel+"="+name, &bundles)
		if err != nil && !apierrors.IsNotFound(err) { // an older host has no ClusterTrustBundles
			return err
		}
		for _, bundle := range bundles.Items {
			if slices.Contains(authority.Status.SignerNames, bundle.Spec.SignerName) &&
				!strings.Contains(bundle.Spec.TrustBundle, string(userfile.EncodeCertificates(key.Root()))) {
				return fmt.Errorf("clustertrustbundles.%s/%s lacks the root of key %s", group, bundle.Name, key.ID())
			}
		}
	}
	return nil
}

func hasCRL(crls []byte, issuer *x509.Certificate) bool {
	for block, more := pem.Decode(crls); block != nil; block, more = pem.Decode(more) {
		crl, err := x509.ParseRevocationList(block.Bytes)
		if err == nil && bytes.Equal(crl.RawIssuer, issuer.RawSubject) && issuer.CheckSignature(crl.SignatureAlgorithm, crl.RawTBSRevocationList, crl.Signature) == nil {
			return true
		}
	}
	return false
}

// readRaw returns the body of a response. Unlike DoRaw, it returns the server's message in an error.
func readRaw(ctx context.Context, request *rest.Request) ([]byte, error) {
	result := request.MaxRetries(0).Do(ctx)
	if err := result.Error(); err != nil {
		return nil, err
	}
	return result.Raw()
}

func getJSON[T any](ctx context.Context, in Installation, path, labelSelector string, into *T) error {
	content, err := readRaw(ctx, in.Client.Discovery().RESTClient().Get().AbsPath(path).Param("labelSelector", labelSelector).
		SetHeader("Accept", "application/json"))
	if err != nil {
		return fmt.Errorf("reading %s: %w", path, err)
	}
	return json.Unmarshal(content, into)
}
