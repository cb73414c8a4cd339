// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/klog/v2"
	"k8s.io/klog/v2/ktesting"

	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	casecrets "github.com/pinnace-io/pinnace/internal/pki/ca/secrets"
	"github.com/pinnace-io/pinnace/internal/pki/podsigner"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// loadPodSigner (re)loads a configuration with one pod signer and its generated CA.
func loadPodSigner(t *testing.T, loader *signerLoader, authority string) error {
	t.Helper()
	loader.file = filepath.Join(t.TempDir(), "signers.yaml")
	require.NoError(t, os.WriteFile(loader.file, []byte("apiVersion: pinnace.dev/v1alpha1\nkind: SignersConfiguration\nauthorities: [{name: "+authority+"}]\n"+
		"podSigners: [{signerName: example.com/pods, trustDomain: example.com, authority: "+authority+"}]\n"), 0o600))
	return loader.load(t.Context())
}

func newAggregatedLoader(t *testing.T, host *fake.Clientset) *signerLoader {
	t.Helper()
	secrets := casecrets.New(host.CoreV1(), "system", "pinnace")
	loader := &signerLoader{
		options: signing.Options{Store: secrets}, store: secrets, pollPeriod: secretPollPeriod, catalog: &cacontroller.Catalog{}, validateMode: AggregatedConfig{}.validate,
	}
	require.NoError(t, loadPodSigner(t, loader, "first"))
	return loader
}

func newPodSigner(host *fake.Clientset, loader *signerLoader) podsigner.Controller {
	return podsigner.Controller{
		Client: host, Signers: loader.current.Load, Roots: loader.catalog.Roots, Changed: loader.subscribe(), RecordLifetime: loader.recordPodLifetime,
	}
}

func currentCA(loader *signerLoader) string {
	return string(loader.current.Load().PodSigners()[0].TrustBundle())
}

// settle advances the fake clock past every poll and retry.
func settle() {
	time.Sleep(3 * time.Minute)
	synctest.Wait()
}

func capturingLogs(t *testing.T) (context.Context, ktesting.Buffer) {
	t.Helper()
	logger := ktesting.NewLogger(ktesting.NopTL{}, ktesting.NewConfig(ktesting.BufferLogs(true)))
	return klog.NewContext(t.Context(), logger), logger.GetSink().(ktesting.Underlier).GetBuffer()
}

func TestStandaloneRejectsPodSigners(t *testing.T) {
	if err := loadPodSigner(t, &signerLoader{validateMode: validateStandalone}, "first"); err == nil || !strings.Contains(err.Error(), "podSigners: Forbidden") {
		t.Errorf("got %v, want podSigners to be forbidden", err)
	}
}

func TestCASecretChangesWhileRunning(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const name = "pinnace-ca-first"
		ctx, logs := capturingLogs(t)
		host, otherHost := fake.NewClientset(), fake.NewClientset()
		loader, secrets := newAggregatedLoader(t, host), host.CoreV1().Secrets("system")
		original, replacement := currentCA(loader), currentCA(newAggregatedLoader(t, otherHost))
		go loader.pollCAs(ctx)
		check := func(step, wantStored, wantUsed string) *corev1.Secret {
			t.Helper()
			settle()
			secret, err := secrets.Get(ctx, name, metav1.GetOptions{})
			require.NoError(t, err)
			if stored := string(secret.Data[corev1.TLSCertKey]); stored != wantStored || currentCA(loader) != wantUsed {
				t.Fatalf("%s: the Secret has CA %q and the signer uses %q, want %q and %q", step, stored, currentCA(loader), wantStored, wantUsed)
			}
			return secret
		}

		secret := check("generated", original, original)
		secret.Data[corev1.TLSCertKey] = []byte("damaged")
		_, err := secrets.Update(ctx, secret, metav1.UpdateOptions{})
		require.NoError(t, err)
		check("damaged", "damaged", original)
		if !strings.Contains(logs.String(), "cannot use Secret system/"+name) {
			t.Errorf("the log does not name the damaged Secret:\n%s", logs)
		}

		require.NoError(t, secrets.Delete(ctx, name, metav1.DeleteOptions{}))
		secret = check("deleted", original, original)

		backup, err := otherHost.CoreV1().Secrets("system").Get(ctx, name, metav1.GetOptions{})
		require.NoError(t, err)
		secret.Data = backup.Data
		_, err = secrets.Update(ctx, secret, metav1.UpdateOptions{})
		require.NoError(t, err)
		check("replaced", replacement, replacement)
		if !strings.Contains(logs.String(), "Switching to a different CA key") {
			t.Errorf("the log does not report the new CA:\n%s", logs)
		}

		require.NoError(t, loadPodSigner(t, loader, "second"))
		require.NoError(t, secrets.Delete(ctx, name, metav1.DeleteOptions{}))
		settle()
		if _, err := secrets.Get(ctx, name, metav1.GetOptions{}); err == nil {
			t.Error("the Secret of a removed authority was restored")
		}
	})
}

func TestRejectedCAIsNotRestored(t *testing.T) {
	ctx, host := t.Context(), fake.NewClientset()
	loader, secrets := newAggregatedLoader(t, host), host.CoreV1().Secrets("system")
	require.NoError(t, os.WriteFile(loader.file, []byte(`apiVersion: pinnace.dev/v1alpha1
kind: SignersConfiguration
authorities: [{name: first}, {name: devices}]
signers: [{signerName: example.com/device, authority: devices}]
podSigners: [{signerName: example.com/pods, trustDomain: example.com, authority: first}]
`), 0o600))
	require.NoError(t, loader.load(ctx))
	get := func(authority string) *corev1.Secret {
		secret, err := secrets.Get(ctx, "pinnace-ca-"+authority, metav1.GetOptions{})
		require.NoError(t, err)
		return secret
	}

	secret := get("first")
	secret.Data = get("devices").Data
	_, err := secrets.Update(ctx, secret, metav1.UpdateOptions{})
	require.NoError(t, err)
	if err := loader.load(ctx); err == nil || !strings.Contains(err.Error(), "same root CA") {
		t.Fatalf("got %v, want the shared CA to be rejected", err)
	}

	require.NoError(t, secrets.Delete(ctx, secret.Name, metav1.DeleteOptions{}))
	_, err = loader.store.Sync(ctx)
	require.NoError(t, err)
	if got, want := string(get("first").Data[corev1.TLSCertKey]), currentCA(loader); got != want {
		t.Errorf("restored %q, want the CA in use, %q", got, want)
	}
}

func TestPodSignerRecoversFromHostProblems(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, logs := capturingLogs(t)
		host := fake.NewClientset(&certificatesv1.PodCertificateRequest{
			Namespace: "shop", Name: "web", Spec: certificatesv1.PodCertificateRequestSpec{SignerName: "example.com/pods"},
		})
		// When Pinnace serves certificates.k8s.io in place of kube-apiserver, the group has no PodCertificateRequests.
		host.Resources = []*metav1.APIResourceList{{GroupVersion: "certificates.k8s.io/v1", APIResources: []metav1.APIResource{{Name: "clustertrustbundles"}}}}
		var failing atomic.Value
		failing.Store("APIs")
		host.PrependReactor("*", "*", func(action clienttesting.Action) (bool, runtime.Object, error) {
			if failing.Load() != "APIs" && action.GetResource().Resource == "resource" { // discovery
				host.Resources[0].APIResources = []metav1.APIResource{{Name: "podcertificaterequests"}, {Name: "clustertrustbundles"}}
			}
			return failing.Load() == action.GetVerb(), nil, errors.New("unavailable")
		})
		loader := newAggregatedLoader(t, host)
		go newPodSigner(host, loader).Run(ctx)

		for _, step := range []struct{ failing, log string }{
			{"APIs", "podSigners need Kubernetes 1.37"},
			{"patch", "publishing ClusterTrustBundle example.com:pods:first: unavailable"},
			{"update", "condition: unavailable"},
			{"nothing", "Completed PodCertificateRequest"},
		} {
			failing.Store(step.failing)
			settle()
			request, err := host.CertificatesV1().PodCertificateRequests("shop").Get(ctx, "web", metav1.GetOptions{})
			require.NoError(t, err)
			if completed := len(request.Status.Conditions) > 0; completed != (step.failing == "nothing") || !strings.Contains(logs.String(), step.log) {
				t.Fatalf("%s failing: conditions are %v, and the log should have %q:\n%s", step.failing, request.Status.Conditions, step.log, logs)
			}
		}

		// A deleted bundle is recreated, and is kept when the signer switches to another CA.
		bundles, first := host.CertificatesV1().ClusterTrustBundles(), currentCA(loader)
		require.NoError(t, bundles.Delete(ctx, "example.com:pods:first", metav1.DeleteOptions{}))
		settle()
		require.NoError(t, loadPodSigner(t, loader, "second"))
		settle()
		for name, want := range map[string]string{"example.com:pods:first": first, "example.com:pods:second": currentCA(loader)} {
			bundle, err := bundles.Get(ctx, name, metav1.GetOptions{})
			require.NoError(t, err)
			if bundle.Spec.TrustBundle != want {
				t.Errorf("%s has %q, want %q", name, bundle.Spec.TrustBundle, want)
			}
		}
	})
}

func TestPodLifetimeIsStoredBeforeSigning(t *testing.T) {
	type outcome struct {
		Answered bool
		Stored   time.Duration
	}
	for name, c := range map[string]struct {
		writeErr error
		want     outcome
	}{
		"writable":    {nil, outcome{true, 24 * time.Hour}},
		"unavailable": {errors.New("unavailable"), outcome{}},
		"read-only":   {apierrors.NewForbidden(corev1.Resource("secrets"), "pinnace-ca-first", errors.New("denied")), outcome{Answered: true}},
		"webhook":     {apierrors.NewBadRequest("denied"), outcome{Answered: true}},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, _ := capturingLogs(t)
			host := fake.NewClientset(&certificatesv1.PodCertificateRequest{
				Namespace: "shop", Name: "web", Spec: certificatesv1.PodCertificateRequestSpec{SignerName: "example.com/pods"},
			})
			host.Resources = []*metav1.APIResourceList{{
				GroupVersion: "certificates.k8s.io/v1", APIResources: []metav1.APIResource{{Name: "podcertificaterequests"}, {Name: "clustertrustbundles"}},
			}}
			// The Secret is as a user provides it.
			secrets := host.CoreV1().Secrets("system")
			newAggregatedLoader(t, host)
			provided, err := secrets.Get(ctx, "pinnace-ca-first", metav1.GetOptions{})
			require.NoError(t, err)
			certificate := "# the pods' CA\n" + string(provided.Data[corev1.TLSCertKey])
			provided.Data = map[string][]byte{corev1.TLSCertKey: []byte(certificate), corev1.TLSPrivateKeyKey: provided.Data[corev1.TLSPrivateKeyKey]}
			_, err = secrets.Update(ctx, provided, metav1.UpdateOptions{})
			require.NoError(t, err)
			host.PrependReactor("patch", "secrets", func(clienttesting.Action) (bool, runtime.Object, error) { return c.writeErr != nil, nil, c.writeErr })

			go newPodSigner(host, newAggregatedLoader(t, host)).Run(ctx)
			settle()
			request, err := host.CertificatesV1().PodCertificateRequests("shop").Get(ctx, "web", metav1.GetOptions{})
			require.NoError(t, err)
			secret, err := secrets.Get(ctx, provided.Name, metav1.GetOptions{})
			require.NoError(t, err)
			ring, err := casecrets.Decode(secret)
			require.NoError(t, err)
			if diff := cmp.Diff(c.want, outcome{len(request.Status.Conditions) > 0, ring.Active().Pods.Lifetime}); diff != "" {
				t.Errorf("%s (-want +got):\n%s", name, diff)
			}
			if got := string(secret.Data[corev1.TLSCertKey]); got != certificate {
				t.Errorf("%s: tls.crt has changed to %q", name, got)
			}
		})
	}
}
