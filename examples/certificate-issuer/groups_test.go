// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509/pkix"
	"sync"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/cert"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	controllerconfig "sigs.k8s.io/controller-runtime/pkg/config"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	pinnaceappsv1 "github.com/pinnace-io/pinnace/client/apis/apps/v1"
	pinnacecertificatesv1 "github.com/pinnace-io/pinnace/client/apis/certificates/v1"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/client/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/client/clientset"
	"github.com/pinnace-io/pinnace/client/informers"
)

// testAllGroups runs one manager with a controller for each of several native, renamed and pki kinds, and one plain informer.
func testAllGroups(t *testing.T, config *rest.Config) {
	scheme, err := newScheme(pinnacecertificatesv1.GroupName)
	must(t, err)
	manager, err := ctrl.NewManager(config, ctrl.Options{
		Scheme:     scheme,
		Metrics:    metricsserver.Options{BindAddress: "0"},
		Controller: controllerconfig.Controller{SkipNameValidation: new(true)},
	})
	must(t, err)
	native := newDaemonSet("native")
	renamed := (*pinnaceappsv1.DaemonSet)(newDaemonSet("renamed"))
	objects := []client.Object{native, renamed, &pkiv1alpha1.CertificateAuthority{Name: "pinnace-serving"}}
	type event struct {
		controller int
		name       string
	}
	var reconciled sync.Map
	for i, object := range objects {
		record := func(_ context.Context, request reconcile.Request) (reconcile.Result, error) {
			reconciled.Store(event{i, request.Name}, true)
			return reconcile.Result{}, nil
		}
		must(t, ctrl.NewControllerManagedBy(manager).For(object.DeepCopyObject().(client.Object)).Complete(reconcile.Func(record)))
	}
	startManager(t, manager)
	must(t, manager.GetClient().Create(t.Context(), native))
	must(t, manager.GetClient().Create(t.Context(), renamed))
	for i, object := range objects {
		await(t, "the reconciliation of "+object.GetName(), func() bool {
			_, found := reconciled.Load(event{i, object.GetName()})
			return found
		})
	}
	testInformer(t, clientset.NewForConfigOrDie(config))
}

// testInformer waits in an informer for a certificate from one of Pinnace's own signers.
func testInformer(t *testing.T, clients *clientset.Clientset) {
	factory := informers.NewSharedInformerFactory(clients, 0)
	cached := factory.Certificates().V1().CertificateSigningRequests().Lister()
	factory.Start(t.Context().Done())
	t.Cleanup(factory.Shutdown)

	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(t, err)
	content, err := cert.MakeCSR(key, &pkix.Name{CommonName: "web.example.com"}, []string{"web.example.com"}, nil)
	must(t, err)
	requests := clients.CertificatesV1().CertificateSigningRequests()
	request, err := requests.Create(t.Context(), &pinnacecertificatesv1.CertificateSigningRequest{
		Name: "web",
		Spec: certificatesv1.CertificateSigningRequestSpec{
			SignerName: "pinnace.dev/serving", Request: content,
			Usages: []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, certificatesv1.UsageServerAuth},
		},
	}, metav1.CreateOptions{})
	must(t, err)
	request.Status.Conditions = []certificatesv1.CertificateSigningRequestCondition{{Type: certificatesv1.CertificateApproved, Status: corev1.ConditionTrue}}
	_, err = requests.UpdateApproval(t.Context(), request.Name, request, metav1.UpdateOptions{})
	must(t, err)
	await(t, "the certificate", func() bool {
		signed, err := cached.Get(request.Name)
		return err == nil && len(signed.Status.Certificate) > 0
	})
}

func newDaemonSet(name string) *appsv1.DaemonSet {
	labels := map[string]string{"app": name}
	return &appsv1.DaemonSet{
		Namespace: "default", Name: name,
		Spec: appsv1.DaemonSetSpec{
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{
				ObjectMeta: metav1.ObjectMeta{Labels: labels},
				Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "agent", Image: "agent:1"}}},
			},
		},
	}
}

func await(t *testing.T, what string, done func() bool) {
	t.Helper()
	err := wait.PollUntilContextTimeout(t.Context(), 20*time.Millisecond, testTimeout, true, func(context.Context) (bool, error) { return done(), nil })
	if err != nil {
		t.Fatalf("waiting for %s: %v", what, err)
	}
}
