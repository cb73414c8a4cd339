// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	controllerconfig "sigs.k8s.io/controller-runtime/pkg/config"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/pinnace-io/pinnace/pkg/envtest"
	"github.com/pinnace-io/pinnace/pkg/envtest/allkinds"
)

// testTimeout is long because the machine may be busy.
const testTimeout = 2 * time.Minute

func TestMain(m *testing.M) {
	klog.LogToStderr(false)
	klog.SetOutput(io.Discard)
	ctrl.SetLogger(klog.Background())
	os.Exit(m.Run())
}

// Each test has its own server, so all can use the same cluster-scoped name.
func newAgent() *NodeAgent {
	return &NodeAgent{Name: "logs", Spec: NodeAgentSpec{Image: "registry.example/logs:1.0"}}
}

func TestDeletingAnAgentRemovesItsObjects(t *testing.T) {
	t.Parallel()
	for _, policy := range []metav1.DeletionPropagation{metav1.DeletePropagationBackground, metav1.DeletePropagationForeground} {
		t.Run(string(policy), func(t *testing.T) {
			t.Parallel()
			config, c := startServer(t)
			stopOperator := startOperator(t, config)
			agent := newAgent()
			owned := deploy(t, c, agent)
			stopOperator() // only the garbage collector can delete anything from here on

			must(t, c.Delete(t.Context(), agent, client.PropagationPolicy(policy)))
			for _, object := range append(owned, agent) {
				eventually(t, func() error {
					if err := c.Get(t.Context(), client.ObjectKeyFromObject(object), object); !apierrors.IsNotFound(err) {
						return fmt.Errorf("%T %s is not deleted (error: %w)", object, object.GetName(), err)
					}
					return nil
				})
			}
		})
	}
}

func TestUpdatingAnAgent(t *testing.T) {
	t.Parallel()
	config, c := startServer(t)
	startOperator(t, config)
	agent := newAgent()
	deploy(t, c, agent)

	agent.Spec.Image = "registry.example/logs:2.0"
	must(t, c.Update(t.Context(), agent))
	eventually(t, func() error {
		set := &appsv1.DaemonSet{}
		must(t, c.Get(t.Context(), client.ObjectKey{Namespace: "default", Name: "logs"}, set))
		if image := set.Spec.Template.Spec.Containers[0].Image; image != agent.Spec.Image {
			return fmt.Errorf("got image %s, want %s", image, agent.Spec.Image)
		}
		return nil
	})

	agent.Spec.Namespace = "kube-system"
	if err := c.Update(t.Context(), agent); !apierrors.IsInvalid(err) || !strings.Contains(err.Error(), "namespace is immutable") {
		t.Errorf("got error %v, want the message of the CRD's validation rule", err)
	}
}

// deploy creates an agent, approves its CSR, and returns the objects that it owns once it has a certificate.
func deploy(t *testing.T, c client.Client, agent *NodeAgent) []client.Object {
	t.Helper()
	must(t, c.Create(t.Context(), agent))
	awaitCertificate := func(want string) {
		eventually(t, func() error {
			must(t, c.Get(t.Context(), client.ObjectKeyFromObject(agent), agent))
			if agent.Status.Certificate != want {
				return fmt.Errorf("the certificate is %q, want %q", agent.Status.Certificate, want)
			}
			return nil
		})
	}
	awaitCertificate("Pending")
	requests := &certificatesv1.CertificateSigningRequestList{}
	must(t, c.List(t.Context(), requests))
	if len(requests.Items) != 1 {
		t.Fatalf("got %d CSRs, want 1", len(requests.Items))
	}
	csr := &requests.Items[0]
	csr.Status.Conditions = []certificatesv1.CertificateSigningRequestCondition{{Type: certificatesv1.CertificateApproved, Status: corev1.ConditionTrue}}
	must(t, c.SubResource("approval").Update(t.Context(), csr))
	awaitCertificate("Issued")

	secret := &corev1.Secret{ObjectMeta: childMeta(agent)}
	owned := []client.Object{&appsv1.DaemonSet{ObjectMeta: childMeta(agent)}, &corev1.ServiceAccount{ObjectMeta: childMeta(agent)}, secret, csr}
	for _, object := range owned {
		must(t, c.Get(t.Context(), client.ObjectKeyFromObject(object), object))
	}
	pair, err := tls.X509KeyPair(secret.Data[corev1.TLSCertKey], secret.Data[corev1.TLSPrivateKeyKey])
	must(t, err)
	must(t, pair.Leaf.VerifyHostname("logs.default.svc"))
	return owned
}

// startServer starts a server with the CRD and three simulated nodes for the duration of the test.
func startServer(t *testing.T) (*rest.Config, client.Client) {
	t.Helper()
	server := &envtest.Environment{
		Kinds:             allkinds.Kinds{SimulatedNodes: 3},
		CRDDirectoryPaths: []string{"config/crd/bases"}, ErrorIfCRDPathMissing: true, StartTimeout: testTimeout,
	}
	config, err := server.Start(t.Context())
	must(t, err)
	// t.Context() is canceled before cleanup functions run.
	t.Cleanup(func() { must(t, server.Stop(context.WithoutCancel(t.Context()))) })
	scheme, err := newScheme()
	must(t, err)
	c, err := client.New(config, client.Options{Scheme: scheme})
	must(t, err)
	return config, c
}

// startOperator runs the operator until the returned function is called or the test ends.
func startOperator(t *testing.T, config *rest.Config) (stop func()) {
	t.Helper()
	manager, err := newManager(config, ctrl.Options{
		Metrics:    metricsserver.Options{BindAddress: "0"},
		Controller: controllerconfig.Controller{SkipNameValidation: new(true)}, // the tests run several controllers with the same name
	})
	must(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- manager.Start(ctx) }()
	stop = sync.OnceFunc(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(stop)
	return stop
}

func eventually(t *testing.T, check func() error) {
	t.Helper()
	deadline := time.Now().Add(testTimeout)
	for err := check(); err != nil; err = check() {
		if time.Now().After(deadline) {
			t.Fatal(err)
		}
		time.Sleep(10 * time.Millisecond)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
