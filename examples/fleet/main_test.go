// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/json"
	"strings"
	"testing"
	"time"

	fleetv1 "example.com/fleet/pkg/apis/fleet/v1"
	fleetapply "example.com/fleet/pkg/generated/applyconfiguration/fleet/v1"
	alphaapply "example.com/fleet/pkg/generated/applyconfiguration/fleet/v1alpha1"
	"example.com/fleet/pkg/generated/clientset/versioned"
	"example.com/fleet/pkg/generated/clientset/versioned/fake"
	"github.com/google/go-cmp/cmp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/cmd/pinnace/app"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

func startServer(t *testing.T, options app.Options) *rest.Config {
	t.Helper()
	environment := &envtest.Environment{Extension: options}
	config, err := environment.Start(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := environment.Stop(context.WithoutCancel(t.Context())); err != nil {
			t.Error(err)
		}
	})
	config.QPS = -1
	return config
}

func shipToKiel(name string) *fleetapply.ShipApplyConfiguration {
	return fleetapply.Ship(name, metav1.NamespaceDefault).WithSpec(fleetapply.ShipSpec().WithPort("Kiel"))
}

var asOwner = metav1.ApplyOptions{FieldManager: "owner"}

func TestShips(t *testing.T) {
	options := serverOptions()
	options.Controllers = nil // the subtests write the status themselves
	client := versioned.NewForConfigOrDie(startServer(t, options))
	ships, alphaShips := client.FleetV1().Ships(metav1.NamespaceDefault), client.FleetV1alpha1().Ships(metav1.NamespaceDefault)
	apply := func(t *testing.T, ship *fleetapply.ShipApplyConfiguration) *fleetv1.Ship {
		t.Helper()
		applied, err := ships.Apply(t.Context(), ship, asOwner)
		if err != nil {
			t.Fatal(err)
		}
		return applied
	}
	patch := func(t *testing.T, name, subresource, body string) error {
		return client.FleetV1().RESTClient().Patch(types.MergePatchType).Namespace(metav1.NamespaceDefault).Resource("ships").
			Name(name).Suffix(subresource).Body([]byte(body)).Do(t.Context()).Error()
	}

	t.Run("generation and status", func(t *testing.T) {
		type state struct {
			Generation           int64
			Port, Position, Flag string
			Crew                 int32
		}
		apply(t, shipToKiel("vega").WithStatus(fleetapply.ShipStatus().WithPosition("ignored")))
		for _, step := range []struct {
			subresource, patch string
			want               state
		}{
			{"", `{}`, state{1, "Kiel", "", "", 1}},
			{"", `{"metadata":{"labels":{"flag":"no"}}}`, state{1, "Kiel", "", "no", 1}},
			{"status", `{"metadata":{"labels":{"flag":"se"}},"spec":{"port":"Oslo"},"status":{"position":"at sea"}}`, state{1, "Kiel", "at sea", "no", 1}},
			{"", `{"spec":{"port":"Bergen"},"status":{"position":"ignored"}}`, state{2, "Bergen", "at sea", "no", 1}},
			{"scale", `{"spec":{"replicas":0}}`, state{3, "Bergen", "at sea", "no", 0}},
			{"scale", `{"spec":{"replicas":0}}`, state{3, "Bergen", "at sea", "no", 0}},
		} {
			if err := patch(t, "vega", step.subresource, step.patch); err != nil {
				t.Fatal(err)
			}
			ship, err := ships.Get(t.Context(), "vega", metav1.GetOptions{})
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(step.want, state{ship.Generation, ship.Spec.Port, ship.Status.Position, ship.Labels["flag"], *ship.Spec.Crew}); diff != "" {
				t.Errorf("after %s to /%s (-want +got):\n%s", step.patch, step.subresource, diff)
			}
		}
	})

	t.Run("validation", func(t *testing.T) {
		apply(t, shipToKiel("fram"))
		_, badName := ships.Apply(t.Context(), shipToKiel("Fram"), asOwner)
		alpha := alphaapply.Ship("maud", metav1.NamespaceDefault)
		_, alphaRule := alphaShips.Apply(t.Context(), alpha, asOwner)
		_, hubRule := alphaShips.Apply(t.Context(), alpha.WithSpec(alphaapply.ShipSpec().WithDestination("Kiel").WithCrew(200)), asOwner)
		for want, err := range map[string]error{
			"metadata.name: Invalid value":      badName,
			"spec.destination: Required value":  alphaRule,
			"spec.crew: Invalid value: 200":     hubRule,
			"spec.port: Required value":         patch(t, "fram", "", `{"spec":{"port":null}}`),
			"status.crew: Invalid value: -1":    patch(t, "fram", "status", `{"status":{"crew":-1}}`),
			"conditions[0].status: Unsupported": patch(t, "fram", "status", `{"status":{"conditions":[{"type":"Ready","status":"Maybe"}]}}`),
			"metadata.uid: Invalid value":       patch(t, "fram", "status", `{"metadata":{"uid":"other"}}`),
			"spec.replicas: Invalid value: -1":  patch(t, "fram", "scale", `{"spec":{"replicas":-1}}`),
			"spec.crew: Invalid value: 101":     patch(t, "fram", "scale", `{"spec":{"replicas":101}}`),
		} {
			if !apierrors.IsInvalid(err) || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want %q", err, want)
			}
		}
	})

	t.Run("scale", func(t *testing.T) {
		desired := alphaapply.Ship("gjoa", metav1.NamespaceDefault).WithSpec(alphaapply.ShipSpec().WithDestination("Kiel").WithCrew(6))
		if _, err := alphaShips.Apply(t.Context(), desired, asOwner); err != nil {
			t.Fatal(err)
		}
		applyScale := client.FleetV1().RESTClient().Patch(types.ApplyPatchType).Namespace(metav1.NamespaceDefault).Resource("ships").Name("gjoa").SubResource("scale").
			Param("fieldManager", "other").Body([]byte(`{"apiVersion":"autoscaling/v1","kind":"Scale","metadata":{"name":"gjoa"},"spec":{"replicas":9}}`))
		if err := applyScale.Do(t.Context()).Error(); !apierrors.IsConflict(err) {
			t.Errorf("applying replicas that another field manager owns: got %v, want a conflict", err)
		}
		scale, err := alphaShips.GetScale(t.Context(), "gjoa", metav1.GetOptions{})
		if err != nil || scale.Spec.Replicas != 6 {
			t.Fatalf("got %v, %v, want 6 replicas", scale, err)
		}
		scale.Spec.Replicas = 7
		if _, err := ships.UpdateScale(t.Context(), "gjoa", scale, metav1.UpdateOptions{FieldManager: "autoscaler"}); err != nil {
			t.Fatal(err)
		}
		if _, err := ships.UpdateScale(t.Context(), "gjoa", scale, metav1.UpdateOptions{}); !apierrors.IsConflict(err) {
			t.Errorf("stale resourceVersion: got %v, want a conflict", err)
		}
		if _, err := alphaShips.Apply(t.Context(), desired, asOwner); !apierrors.IsConflict(err) || !strings.Contains(err.Error(), "autoscaler") {
			t.Errorf("got %v, want a conflict with the autoscaler", err)
		}
		if err := patch(t, "missing", "scale", `{}`); !apierrors.IsNotFound(err) {
			t.Errorf("got %v, want NotFound", err)
		}
	})

	t.Run("table", func(t *testing.T) {
		apply(t, shipToKiel("beagle"))
		const since = `"reason":"Test","lastTransitionTime":"2026-01-01T00:00:00Z"`
		if err := patch(t, "beagle", "status", `{"status":{"conditions":[{"type":"Leaking","status":"False",`+since+`},{"type":"Ready","status":"True",`+since+`}]}}`); err != nil {
			t.Fatal(err)
		}
		body, err := client.FleetV1().RESTClient().Get().Namespace(metav1.NamespaceDefault).Resource("ships").Name("beagle").
			SetHeader("Accept", "application/json;as=Table;g=meta.k8s.io;v=v1").DoRaw(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		var table metav1.Table
		if err := json.Unmarshal(body, &table); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff([]any{"beagle", "Kiel", 1.0, "True", ""}, table.Rows[0].Cells[:5]); diff != "" {
			t.Errorf("cells (-want +got):\n%s", diff)
		}
	})

	t.Run("extract", func(t *testing.T) {
		extracted, err := fleetapply.ExtractShip(apply(t, shipToKiel("endurance")), asOwner.FieldManager)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(shipToKiel("endurance"), extracted); diff != "" {
			t.Errorf("-applied +extracted:\n%s", diff)
		}
	})
}

func TestControllerHiresCrew(t *testing.T) {
	ships := versioned.NewForConfigOrDie(startServer(t, serverOptions())).FleetV1().Ships(metav1.NamespaceDefault)
	for _, crew := range []int32{3, 0} {
		desired := shipToKiel("vega")
		desired.Spec.WithCrew(crew)
		ship, err := ships.Apply(t.Context(), desired, asOwner)
		if err != nil {
			t.Fatal(err)
		}
		err = wait.PollUntilContextTimeout(t.Context(), 20*time.Millisecond, time.Minute, true, func(ctx context.Context) (bool, error) {
			ship, err = ships.Get(ctx, "vega", metav1.GetOptions{})
			return ship.Status.ObservedGeneration == ship.Generation, err
		})
		if err != nil || ship.Status.Crew != crew || meta.IsStatusConditionTrue(ship.Status.Conditions, "Ready") != (crew > 0) {
			t.Fatalf("crew of %d: got status %+v, error %v", crew, ship.Status, err)
		}
	}
}

func TestFakeClientset(t *testing.T) {
	ship, err := fake.NewClientset().FleetV1().Ships(metav1.NamespaceDefault).Apply(t.Context(), shipToKiel("vega"), asOwner)
	if err != nil || ship.Spec.Port != "Kiel" {
		t.Errorf("got %+v, %v, want a ship to Kiel", ship, err)
	}
}
