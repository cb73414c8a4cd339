// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package podsigner

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/component-base/metrics/testutil"

	"github.com/pinnace-io/pinnace/internal/pki/poddenials"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const testSigner = "example.com/pods"

func testPod(name string) *corev1.Pod {
	return &corev1.Pod{Namespace: "shop", Name: name, UID: types.UID(name)}
}

// testRequest returns a new request as the informer keeps it. It is pending if condition is "".
func testRequest(pod, signer, condition string) *certificatesv1.PodCertificateRequest {
	request := &certificatesv1.PodCertificateRequest{
		Namespace: "shop", UID: types.UID(pod + condition), CreationTimestamp: metav1.Now(),
		Spec: certificatesv1.PodCertificateRequestSpec{SignerName: signer, PodName: pod, PodUID: types.UID(pod)},
	}
	if condition != "" {
		request.Status.Conditions = []metav1.Condition{{Type: condition, Status: metav1.ConditionTrue, Message: strings.Repeat("no", 1000)}}
	}
	return outline(request)
}

func testMonitor(host *fake.Clientset) *monitor {
	return newMonitor(host, types.NamespacedName{Namespace: "pinnace-system", Name: "pinnace"}, []string{testSigner})
}

func wantLacking(t *testing.T, signer, state string, want float64) {
	t.Helper()
	got, err := testutil.GetGaugeMetricValue(lacking().WithLabelValues(signer, state))
	require.NoError(t, err)
	if got != want {
		t.Errorf("%v pods of %s are %s, want %v", got, signer, state, want)
	}
}

func TestWaitingPodsAreCounted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := testMonitor(fake.NewClientset())
		requests := []*certificatesv1.PodCertificateRequest{
			testRequest("a", testSigner, ""), testRequest("a", testSigner, ""), testRequest("b", testSigner, "Issued"),
			testRequest("c", "example.com/pod", ""), testRequest("d", "pinnace.dev/serving", ""),
		}
		m.export(requests)
		wantLacking(t, otherSigners, stateWaiting, 0)
		time.Sleep(poddenials.WaitGrace + time.Second)
		m.export(requests)
		wantLacking(t, testSigner, stateWaiting, 1)
		wantLacking(t, otherSigners, stateWaiting, 2)
	})
}

func TestWaitingPodsAreCountedWithoutPodSigners(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		lacking().Reset()
		host := fake.NewClientset(testRequest("web", testSigner, ""))
		host.Resources = []*metav1.APIResourceList{{
			GroupVersion: "certificates.k8s.io/v1", APIResources: []metav1.APIResource{{Name: "podcertificaterequests"}, {Name: "clustertrustbundles"}},
		}}
		var allowed atomic.Bool
		host.PrependReactor("create", "selfsubjectaccessreviews", func(clienttesting.Action) (bool, runtime.Object, error) {
			return true, &authorizationv1.SelfSubjectAccessReview{Status: authorizationv1.SubjectAccessReviewStatus{Allowed: allowed.Load()}}, nil
		})
		wantUnused := func(resource string) {
			for _, action := range host.Actions() {
				if action.GetResource().Resource == resource {
					t.Errorf("the controller may not %s %s", action.GetVerb(), resource)
				}
			}
		}
		go Controller{Client: host, Signers: func() *signing.Signers { return &signing.Signers{} }}.Run(t.Context())
		time.Sleep(3 * maxRetry)
		wantUnused("podcertificaterequests")

		allowed.Store(true)
		time.Sleep(3 * maxRetry)
		synctest.Wait()
		wantLacking(t, otherSigners, stateWaiting, 1)
		wantUnused("configmaps")
	})
}

func TestDenialLastsWhileItAffectsThePod(t *testing.T) {
	replaceWith := func(change func(*corev1.Pod)) func(*testing.T, *fake.Clientset) {
		return func(t *testing.T, host *fake.Clientset) {
			pod := testPod("web")
			change(pod)
			_, err := host.CoreV1().Pods("shop").Update(t.Context(), pod, metav1.UpdateOptions{})
			require.NoError(t, err)
		}
	}
	for name, test := range map[string]struct {
		change func(*testing.T, *fake.Clientset)
		issued bool
		want   float64
	}{
		"still running": {change: replaceWith(func(*corev1.Pod) {}), want: 1},
		"recreated":     {change: replaceWith(func(pod *corev1.Pod) { pod.UID = "new" })},
		"finished":      {change: replaceWith(func(pod *corev1.Pod) { pod.Status.Phase = corev1.PodSucceeded })},
		"issued later":  {change: replaceWith(func(*corev1.Pod) {}), issued: true},
		"deleted": {change: func(t *testing.T, host *fake.Clientset) {
			require.NoError(t, host.CoreV1().Pods("shop").Delete(t.Context(), "web", metav1.DeleteOptions{}))
		}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				host := fake.NewClientset(testPod("web"), testPod("mesh"))
				requests := []*certificatesv1.PodCertificateRequest{testRequest("web", testSigner, "Denied"), testRequest("mesh", "example.org/mesh", "Denied")}
				m := testMonitor(host)
				require.NoError(t, m.updateDenied(t.Context(), requests))
				time.Sleep(recheckPeriod)
				test.change(t, host)
				if test.issued {
					requests = append(requests, testRequest("web", testSigner, "Issued"))
				}
				require.NoError(t, m.updateDenied(t.Context(), requests))
				// The next leader no longer finds the requests.
				for _, m := range []*monitor{m, testMonitor(host)} {
					require.NoError(t, m.updateDenied(t.Context(), nil))
					m.export(nil)
					wantLacking(t, testSigner, stateDenied, test.want)
					wantLacking(t, otherSigners, stateDenied, 0)
				}
			})
		})
	}
}

func TestUnreadRecordIsNotReplaced(t *testing.T) {
	host := fake.NewClientset(testPod("a"), testPod("b"))
	require.NoError(t, testMonitor(host).updateDenied(t.Context(), []*certificatesv1.PodCertificateRequest{testRequest("a", testSigner, "Denied")}))
	failure := errors.New("unavailable")
	host.PrependReactor("get", "configmaps", func(clienttesting.Action) (bool, runtime.Object, error) { return failure != nil, nil, failure })
	m := testMonitor(host)
	if err := m.updateDenied(t.Context(), []*certificatesv1.PodCertificateRequest{testRequest("b", testSigner, "Denied")}); !errors.Is(err, failure) {
		t.Errorf("got %v, want %v", err, failure)
	}
	failure = nil
	require.NoError(t, m.updateDenied(t.Context(), nil))
	if recorded, err := m.record.Read(t.Context()); len(recorded) != 2 {
		t.Errorf("got %v and %v, want both denials", recorded, err)
	}
}

func TestManyDenialsStayWithinLimits(t *testing.T) {
	const pods = 5000
	host, reads := fake.NewClientset(), 0
	host.PrependReactor("get", "pods", func(action clienttesting.Action) (bool, runtime.Object, error) {
		reads++
		return true, testPod(action.(clienttesting.GetAction).GetName()), nil
	})
	var requests []*certificatesv1.PodCertificateRequest
	for i := range pods {
		requests = append(requests, testRequest(fmt.Sprint("web-", i), testSigner, "Denied"))
	}
	m := testMonitor(host)
	require.NoError(t, m.updateDenied(t.Context(), requests))
	m.export(requests)
	wantLacking(t, testSigner, stateDenied, pods)
	configMap, err := host.CoreV1().ConfigMaps("pinnace-system").Get(t.Context(), "pinnace-denied-pods", metav1.GetOptions{})
	require.NoError(t, err)
	recorded, err := m.record.Read(t.Context())
	require.NoError(t, err)
	if size := len(configMap.Data["denials.json"]); reads != checksPerPeriod || size > corev1.MaxSecretSize || len(recorded) < 2000 {
		t.Errorf("read %d pods, and recorded %d in %d bytes", reads, len(recorded), size)
	}
}
