// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package policyparams

import (
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"
	"k8s.io/apiserver/pkg/admission/plugin/policy/mutating"
	"k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	dynamicfake "k8s.io/client-go/dynamic/fake"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/kubernetes/scheme"
	clienttesting "k8s.io/client-go/testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// If upstream changes these plugins' methods, the Initializer would silently skip them.
var _, _ policyPlugin = &validating.Plugin{}, &mutating.Plugin{}

var (
	configMaps    = corev1.SchemeGroupVersion.WithResource("configmaps")
	configMapKind = &admissionregistrationv1.ParamKind{APIVersion: "v1", Kind: "ConfigMap"}
	byName        = &admissionregistrationv1.ParamRef{Name: "limits"}
)

// fixture has a host with the ConfigMap team/limits, and the policy "bounded", whose binding refers to that name.
type fixture struct {
	host    *dynamicfake.FakeDynamicClient
	client  *fake.Clientset
	factory factory
	// listError makes lists fail.
	listError atomic.Pointer[apierrors.StatusError]
}

func limits(value string) *corev1.ConfigMap {
	return &corev1.ConfigMap{
		Namespace: "team", Name: "limits", Labels: map[string]string{"a": "b"},
		Data: map[string]string{"max": value},
	}
}

func newFixture(t *testing.T) *fixture {
	// Upstream's error log sleeps by a clock that all tests share.
	handlers := utilruntime.ErrorHandlers
	utilruntime.ErrorHandlers = nil
	t.Cleanup(func() { utilruntime.ErrorHandlers = handlers })
	f := &fixture{host: dynamicfake.NewSimpleDynamicClient(scheme.Scheme, limits("5"))}
	f.host.PrependReactor("list", "*", func(clienttesting.Action) (bool, runtime.Object, error) {
		err := f.listError.Load()
		return err != nil, nil, err
	})
	f.client = fake.NewClientset()
	cached := informers.NewSharedInformerFactory(f.client, 0)
	for policy, ref := range map[string]*admissionregistrationv1.ParamRef{"bounded": byName, "other": {Name: "other"}} {
		name := metav1.ObjectMeta{Name: policy}
		v1 := cached.Admissionregistration().V1()
		require.NoError(t, v1.ValidatingAdmissionPolicies().Informer().GetStore().Add(&validating.Policy{
			ObjectMeta: name, Spec: admissionregistrationv1.ValidatingAdmissionPolicySpec{ParamKind: configMapKind},
		}))
		require.NoError(t, v1.ValidatingAdmissionPolicyBindings().Informer().GetStore().Add(&validating.PolicyBinding{
			ObjectMeta: name, Spec: admissionregistrationv1.ValidatingAdmissionPolicyBindingSpec{PolicyName: policy, ParamRef: ref},
		}))
	}
	f.factory = factory{SharedInformerFactory: cached, watches: newWatches(f.host, f.client.Discovery(), t.Context().Done()), used: &atomic.Bool{}}
	return f
}

// collect reads parameters through upstream's code, for a request in the namespace "team".
func (f *fixture) collect(t *testing.T, ref *admissionregistrationv1.ParamRef) ([]runtime.Object, error) {
	t.Helper()
	informer, err := f.factory.ForResource(configMaps)
	require.NoError(t, err)
	defer synctest.Wait()
	return generic.CollectParams(configMapKind, informer, meta.RESTScopeNamespace, ref, "team", nil, nil)
}

func (f *fixture) want(t *testing.T, ref *admissionregistrationv1.ParamRef, want ...runtime.Object) {
	t.Helper()
	got, err := f.collect(t, ref)
	require.NoError(t, err)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("parameters (-want +got):\n%s", diff)
	}
}

// lists returns the scope of each list request.
func (f *fixture) lists() (scopes []string) {
	for _, action := range f.host.Actions() {
		if list, ok := action.(clienttesting.ListAction); ok {
			restrictions := list.GetListRestrictions()
			scopes = append(scopes, list.GetNamespace()+" "+restrictions.Fields.String()+restrictions.Labels.String())
		}
	}
	return scopes
}

func TestReadsOnlyWhatIsReferenced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		_, err := f.factory.ForResource(configMaps)
		require.NoError(t, err)
		f.factory.Start(t.Context().Done())
		synctest.Wait()
		if actions := f.host.Actions(); len(actions) > 0 {
			t.Errorf("before any request, the host got %v", actions)
		}

		for range 2 {
			f.want(t, byName, limits("5"))
			f.want(t, &admissionregistrationv1.ParamRef{Selector: &metav1.LabelSelector{MatchLabels: map[string]string{"a": "b"}}}, limits("5"))
			f.want(t, &admissionregistrationv1.ParamRef{Name: "limits", Namespace: "empty"})
		}
		if diff := cmp.Diff([]string{"team metadata.name=limits", "team a=b", "empty metadata.name=limits"}, f.lists()); diff != "" {
			t.Errorf("lists (-want +got):\n%s", diff)
		}
	})
}

func TestFollowsChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		f.want(t, byName, limits("5"))
		patch := func(value string) {
			_, err := f.host.Resource(configMaps).Namespace("team").Patch(t.Context(), "limits", "application/merge-patch+json",
				[]byte(`{"data": {"max": "`+value+`"}}`), metav1.PatchOptions{})
			require.NoError(t, err)
			synctest.Wait()
		}
		patch("6")
		time.Sleep(idleTimeout - time.Second)
		f.want(t, byName, limits("6"))

		time.Sleep(idleTimeout + time.Second)
		f.factory.watches.lock.Lock()
		running := len(f.factory.watches.running)
		f.factory.watches.lock.Unlock()
		if running > 0 {
			t.Errorf("%d unused watches still run", running)
		}
		patch("7")
		f.want(t, byName, limits("7"))
		if lists := f.lists(); len(lists) != 2 {
			t.Errorf("got the lists %q, want one for each watch", lists)
		}
	})
}

func TestMissingPermission(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		f.listError.Store(apierrors.NewForbidden(configMaps.GroupResource(), "limits", errors.New("cannot list")))
		for range 3 {
			_, err := f.collect(t, byName)
			const want = "reading the parameters of a policy from configmaps: "
			if !apierrors.IsForbidden(err) || !strings.HasPrefix(err.Error(), want) || !strings.Contains(err.Error(), "get, list and watch") {
				t.Fatalf("got %v, want a Forbidden error that starts with %q and names the verbs", err, want)
			}
		}
		if lists := f.lists(); len(lists) != 1 {
			t.Errorf("got the lists %q, want one", lists)
		}
		f.listError.Store(nil)
		time.Sleep(retryDelay + time.Millisecond)
		f.want(t, byName, limits("5"))
	})
}

func TestEndedWatchIsNotTrusted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		f.host.PrependWatchReactor("*", func(clienttesting.Action) (bool, watch.Interface, error) {
			return true, nil, apierrors.NewForbidden(configMaps.GroupResource(), "limits", errors.New("cannot watch"))
		})
		f.want(t, byName, limits("5"))
		f.listError.Store(apierrors.NewServiceUnavailable("down"))
		f.want(t, byName, limits("5"))
		time.Sleep(retryDelay + time.Millisecond)
		if got, err := f.collect(t, byName); !apierrors.IsServiceUnavailable(err) {
			t.Errorf("got %v, %v; want the error of a new list", got, err)
		}
	})
}

func TestUnservedVersionIsNotAMissingParameter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		f.listError.Store(apierrors.NewNotFound(configMaps.GroupResource(), ""))
		f.client.Resources = []*metav1.APIResourceList{{GroupVersion: "v2", APIResources: []metav1.APIResource{{Name: "configmaps"}}}}
		allow := &admissionregistrationv1.ParamRef{Name: "limits", ParameterNotFoundAction: new(admissionregistrationv1.AllowAction)}
		if got, err := f.collect(t, allow); err == nil || !strings.Contains(err.Error(), "does not serve configmaps in version v1") {
			t.Errorf("got %v, %v; want an error that names the resource", got, err)
		}
	})
}

func TestUnresponsiveHostDelaysOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		f.host.PrependReactor("list", "*", func(clienttesting.Action) (bool, runtime.Object, error) {
			<-t.Context().Done()
			return true, nil, t.Context().Err()
		})
		var delays []time.Duration
		for range 2 {
			started := time.Now()
			if _, err := f.collect(t, byName); err == nil || !strings.Contains(err.Error(), "no response within") {
				t.Errorf("got %v, want a timeout", err)
			}
			delays = append(delays, time.Since(started))
		}
		if want := []time.Duration{listTimeout, 0}; !slices.Equal(delays, want) {
			t.Errorf("the requests waited %v, want %v", delays, want)
		}
	})
}
