// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bufio"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	fleetv1 "example.com/fleet/pkg/apis/fleet/v1"
	fleetapply "example.com/fleet/pkg/generated/applyconfiguration/fleet/v1"
	"example.com/fleet/pkg/generated/clientset/versioned"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/pkg/envtest"
)

const closedPortsFlag = "--closed-ports=Atlantis,Vineta"

var covert = map[string]string{"fleet.example.com/covert": "true"}

func TestStandaloneMode(t *testing.T) {
	t.Parallel()
	logbook := filepath.Join(t.TempDir(), "logbook")
	s := newTestServer(t, &envtest.Environment{Extension: serverOptions(), Args: []string{closedPortsFlag, "--logbook=" + logbook}})
	s.testHandlers(t)
	if entries, err := os.ReadFile(logbook); !strings.Contains(string(entries), "berth 7") {
		t.Errorf("got the logbook %q, %v, want the entry of the dock action", entries, err)
	}
}

func TestShutdownClosesTheOffice(t *testing.T) {
	dir, dataDir := t.TempDir(), t.TempDir()
	t.Setenv("TMPDIR", dir)
	logbooks := func() int {
		files, err := filepath.Glob(filepath.Join(dir, "logbook-*"))
		noError(t, err)
		return len(files)
	}
	t.Run("running", func(t *testing.T) {
		newTestServer(t, &envtest.Environment{DataDir: dataDir, Extension: serverOptions()})
		checkEqual(t, "temporary logbooks", 1, logbooks())
	})
	checkEqual(t, "temporary logbooks after shutdown", 0, logbooks())
}

// as returns a client config that impersonates a user.
func (s *testServer) as(user string, groups ...string) *rest.Config {
	config := rest.CopyConfig(s.Config)
	config.Impersonate, config.WarningHandler, config.QPS = rest.ImpersonationConfig{UserName: user, Groups: groups}, s, -1
	return config
}

// allowEveryone lets all users do anything with the group's resources, so that only the view restricts them.
func (s *testServer) allowEveryone(t *testing.T) {
	name := metav1.ObjectMeta{Name: "fleet-user"}
	_, err := s.kube.RbacV1().ClusterRoles().Create(t.Context(), &rbacv1.ClusterRole{
		ObjectMeta: name, Rules: []rbacv1.PolicyRule{{APIGroups: []string{fleetGroup}, Resources: []string{"*"}, Verbs: []string{"*"}}},
	}, metav1.CreateOptions{})
	noError(t, err)
	_, err = s.kube.RbacV1().ClusterRoleBindings().Create(t.Context(), &rbacv1.ClusterRoleBinding{
		ObjectMeta: name, RoleRef: rbacv1.RoleRef{Kind: "ClusterRole", Name: name.Name}, Subjects: []rbacv1.Subject{{Kind: "Group", Name: "system:authenticated"}},
	}, metav1.CreateOptions{})
	noError(t, err)
	pollUntil(t, "the role is in effect", func() bool {
		_, err := versioned.NewForConfigOrDie(s.as("anyone")).FleetV1().Ports().List(t.Context(), metav1.ListOptions{})
		return err == nil
	})
}

func shipWithGold(name string) *fleetapply.ShipApplyConfiguration {
	ship := shipToKiel(name)
	ship.Spec.WithCargo(corev1.ResourceList{"gold": resource.MustParse("4711")})
	return ship
}

// testHandlers runs in both modes.
func (s *testServer) testHandlers(t *testing.T) {
	s.allowEveryone(t)
	client := versioned.NewForConfigOrDie(s.as("sailor")).FleetV1()
	ships := client.Ships("default")
	officerShips := versioned.NewForConfigOrDie(s.as("captain", "fleet:officers")).FleetV1().Ships("default")

	t.Run("action and stream", func(t *testing.T) {
		_, err := ships.Apply(t.Context(), shipToKiel("fram"), asOwner)
		noError(t, err)
		stream, err := ships.Log(t.Context(), "fram", &fleetv1.LogOptions{Follow: true})
		noError(t, err)
		defer stream.Close()
		followed := bufio.NewScanner(stream)
		followed.Scan()
		checkEqual(t, "the controller's entry", "crew of 1 on board", followed.Text())

		if _, err := ships.Dock(t.Context(), "fram", &fleetv1.DockRequest{Berth: -1}, metav1.CreateOptions{}); !apierrors.IsInvalid(err) {
			t.Errorf("docking at berth -1: got %v, want Invalid", err)
		}
		result, err := ships.Dock(t.Context(), "fram", &fleetv1.DockRequest{Berth: 7}, metav1.CreateOptions{})
		noError(t, err)
		checkEqual(t, "result", "Kiel, berth 7", result.Position)
		ship, err := ships.Get(t.Context(), "fram", metav1.GetOptions{})
		noError(t, err)
		checkEqual(t, "position", result.Position, ship.Status.Position)
		followed.Scan()
		checkEqual(t, "the action's entry", `docked at "Kiel, berth 7"`, followed.Text())

		whole, err := ships.Log(t.Context(), "fram", &fleetv1.LogOptions{})
		noError(t, err)
		defer whole.Close()
		entries, err := io.ReadAll(whole)
		noError(t, err)
		checkEqual(t, "log", "crew of 1 on board\ndocked at \"Kiel, berth 7\"\n", string(entries))
	})

	t.Run("computed resource and flag", func(t *testing.T) {
		var names []string
		for options := (metav1.ListOptions{FieldSelector: "open=false", Limit: 1}); len(names) == 0 || options.Continue != ""; {
			page, err := client.Ports().List(t.Context(), options)
			noError(t, err)
			names, options.Continue = append(names, page.Items[0].Name), page.Continue
		}
		checkEqual(t, "closed ports", []string{"Atlantis", "Vineta"}, names)
		port, err := client.Ports().Get(t.Context(), "Kiel", metav1.GetOptions{})
		noError(t, err)
		checkEqual(t, "Kiel is open", true, port.Open)
		if _, err := s.tryApply(t, "v1", "lost", "Vineta"); !apierrors.IsForbidden(err) {
			t.Errorf("sailing to a port that the flag closes: got %v, want Forbidden", err)
		}
	})

	t.Run("an update needs a resourceVersion, except of the scale", func(t *testing.T) {
		ship, err := officerShips.Apply(t.Context(), shipWithGold("junk"), asOwner)
		noError(t, err)
		ship.ResourceVersion = ""
		_, update := officerShips.Update(t.Context(), ship, metav1.UpdateOptions{})
		_, status := officerShips.UpdateStatus(t.Context(), ship, metav1.UpdateOptions{})
		_, withView := ships.Update(t.Context(), ship, metav1.UpdateOptions{})
		for _, err := range []error{update, status, withView} {
			if !apierrors.IsInvalid(err) {
				t.Errorf("got %v, want Invalid", err)
			}
		}
		scale, err := ships.GetScale(t.Context(), "junk", metav1.GetOptions{})
		noError(t, err)
		scale.ResourceVersion, scale.Spec.Replicas = "", 5
		_, err = ships.UpdateScale(t.Context(), "junk", scale, metav1.UpdateOptions{})
		noError(t, err)
		noError(t, officerShips.Delete(t.Context(), "junk", metav1.DeleteOptions{}))
	})

	t.Run("view hides the cargo", func(t *testing.T) {
		_, err := officerShips.Apply(t.Context(), shipWithGold("galleon"), asOwner)
		noError(t, err)
		s.waitForReconcile(t, "galleon")
		ship, err := ships.Get(t.Context(), "galleon", metav1.GetOptions{})
		noError(t, err)
		checkEqual(t, "cargo that the sailor sees", nil, ship.Spec.Cargo)
		ship.Spec.Port = "Oslo"
		ship, err = ships.Update(t.Context(), ship, metav1.UpdateOptions{})
		noError(t, err)
		checkEqual(t, "cargo in the result of an update", nil, ship.Spec.Cargo)
		ship, err = ships.Patch(t.Context(), "galleon", types.MergePatchType, []byte(`{"status":{"position":"at sea"}}`), metav1.PatchOptions{}, "status")
		noError(t, err)
		checkEqual(t, "cargo in the result of a status patch", nil, ship.Spec.Cargo)
		s.waitForReconcile(t, "galleon")
		scale, err := ships.GetScale(t.Context(), "galleon", metav1.GetOptions{})
		noError(t, err)
		scale.Spec.Replicas = 5
		_, err = ships.UpdateScale(t.Context(), "galleon", scale, metav1.UpdateOptions{})
		noError(t, err)

		ship, err = officerShips.Get(t.Context(), "galleon", metav1.GetOptions{})
		noError(t, err)
		checkEqual(t, "spec", fleetv1.ShipSpec{Port: "Oslo", Crew: new(int32(5)), Cargo: *shipWithGold("").Spec.Cargo}, ship.Spec)
	})

	t.Run("view hides covert ships", func(t *testing.T) {
		_, err := officerShips.Apply(t.Context(), shipToKiel("nautilus").WithLabels(covert), asOwner)
		noError(t, err)
		_, get := ships.Get(t.Context(), "nautilus", metav1.GetOptions{})
		_, status := ships.Patch(t.Context(), "nautilus", types.MergePatchType, []byte(`{}`), metav1.PatchOptions{}, "status")
		_, scale := ships.GetScale(t.Context(), "nautilus", metav1.GetOptions{})
		_, dock := ships.Dock(t.Context(), "nautilus", &fleetv1.DockRequest{Berth: 1}, metav1.CreateOptions{})
		_, log := ships.Log(t.Context(), "nautilus", &fleetv1.LogOptions{})
		for request, err := range map[string]error{"get": get, "status": status, "scale": scale, "dock": dock, "log": log} {
			if !apierrors.IsNotFound(err) {
				t.Errorf("%s: got %v, want NotFound", request, err)
			}
		}
		// The server's controller and a cluster's garbage collector see every ship.
		s.waitForReconcile(t, "nautilus")
		for _, user := range []string{"system:kube-controller-manager", "system:serviceaccount:kube-system:generic-garbage-collector"} {
			_, err = versioned.NewForConfigOrDie(s.as(user)).FleetV1().Ships("default").Get(t.Context(), "nautilus", metav1.GetOptions{})
			noError(t, err)
		}
	})
}
