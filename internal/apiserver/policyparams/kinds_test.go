// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package policyparams

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/discovery"
	clienttesting "k8s.io/client-go/testing"
)

func optional(name string) *admissionregistrationv1.ParamRef {
	return &admissionregistrationv1.ParamRef{Name: name, ParameterNotFoundAction: new(admissionregistrationv1.AllowAction)}
}

func TestDiscoveryConfirmsRemoval(t *testing.T) {
	stale := func(group string) error {
		return &discovery.ErrGroupDiscoveryFailed{Groups: map[schema.GroupVersion]error{{Group: group, Version: "v2"}: errors.New("stale")}}
	}
	for name, test := range map[string]struct {
		listed  string
		err     error
		removed bool
	}{
		"removed":       {"secrets", nil, true},
		"still listed":  {"configmaps", nil, false},
		"stale version": {"secrets", stale(""), false},
		"another group": {"secrets", stale("metrics.k8s.io"), true},
		"no discovery":  {"secrets", errors.New("down"), false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFixture(t)
				f.listError.Store(apierrors.NewNotFound(configMaps.GroupResource(), ""))
				f.client.Resources = []*metav1.APIResourceList{{GroupVersion: "v1", APIResources: []metav1.APIResource{{Name: test.listed}}}}
				f.client.PrependReactor("get", "resource", func(clienttesting.Action) (bool, runtime.Object, error) { return true, nil, test.err })
				for _, parameter := range []string{"first", "second"} {
					f.client.ClearActions()
					if _, err := f.collect(t, optional(parameter)); (err == nil) != test.removed {
						t.Errorf("got the error %v, want removed = %t", err, test.removed)
					}
				}
				if actions := f.client.Actions(); len(actions) > 0 {
					t.Errorf("the second binding repeated discovery: %v", actions)
				}
			})
		})
	}
}

func TestKindDisappears(t *testing.T) {
	for _, emptied := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			f := newFixture(t)
			events := watch.NewRaceFreeFake()
			f.host.PrependWatchReactor("*", clienttesting.DefaultWatchReactor(events, nil))
			f.want(t, byName, limits("5"))
			if emptied {
				events.Delete(&unstructured.Unstructured{Object: map[string]any{"metadata": map[string]any{"namespace": "team", "name": "limits"}}})
			}
			f.listError.Store(apierrors.NewNotFound(configMaps.GroupResource(), ""))
			events.Stop()
			for range 9 {
				time.Sleep(time.Minute)
				if _, err := f.collect(t, optional("limits")); (err == nil) != emptied {
					t.Fatalf("emptied = %t: got the error %v", emptied, err)
				}
			}
			time.Sleep(2 * time.Minute)
			f.want(t, optional("limits"))
		})
	}
}
