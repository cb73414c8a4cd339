// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	fleetv1 "example.com/fleet/pkg/apis/fleet/v1"
	"example.com/fleet/pkg/generated/clientset/versioned"
	fleetclient "example.com/fleet/pkg/generated/clientset/versioned/typed/fleet/v1"
	shipstorage "example.com/fleet/pkg/registry/fleet/ship/storage"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/pinnace-io/pinnace/cmd/pinnace/app"
	"github.com/pinnace-io/pinnace/pkg/envtest"
	"github.com/pinnace-io/pinnace/pkg/registry"
	"github.com/pinnace-io/pinnace/pkg/registry/view"
)

// This file tests the guarantees of views, with a view that hides more than that of the example. Every hidden key and value
// contains "secret" or "gold".

func strictView(_ context.Context, u user.Info, ship *fleetv1.Ship) *fleetv1.Ship {
	switch {
	case u.GetName() != "guest":
		return ship
	case ship.Labels["panic"] != "":
		panic("secret")
	case ship.Labels["hide"] != "":
		return nil
	case ship.Labels["show"] != "":
		return ship
	}
	delete(ship.Labels, "secret")
	ship.Finalizers = slices.DeleteFunc(ship.Finalizers, func(name string) bool { return strings.Contains(name, "secret") })
	ship.Spec.Cargo, ship.Spec.Crew = nil, nil
	return ship
}

// quotingStrategy quotes the hidden label in an error and in a warning.
type quotingStrategy struct{ rest.RESTUpdateStrategy }

func (quotingStrategy) ValidateUpdate(_ context.Context, obj, old runtime.Object) field.ErrorList {
	ship, port := obj.(*fleetv1.Ship), field.NewPath("spec", "port")
	switch {
	case ship.Spec.Port == "Invalid":
		return field.ErrorList{field.Forbidden(port, "no such port for "+ship.Labels["secret"])}
	case ship.Spec.Port == "Small" && *old.(*fleetv1.Ship).Spec.Crew > 5: // the pointer is nil in a view
		return field.ErrorList{field.Forbidden(port, "too small for "+ship.Labels["secret"])}
	}
	return nil
}

func (quotingStrategy) WarningsOnUpdate(_ context.Context, obj, _ runtime.Object) []string {
	if ship := obj.(*fleetv1.Ship); ship.Spec.Port == "Risky" {
		return []string{"risky with " + ship.Labels["secret"]}
	}
	return nil
}

// quotingPlugin quotes the hidden label in a denial.
type quotingPlugin struct{ *admission.Handler }

func (quotingPlugin) Validate(_ context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
	for _, obj := range []runtime.Object{a.GetObject(), a.GetOldObject()} {
		if ship, ok := obj.(*fleetv1.Ship); ok && (ship.Spec.Port == "Denied" || (ship.Name == "undeletable" && a.GetOperation() == admission.Delete)) {
			return admission.NewForbidden(a, errors.New("denied with "+ship.Labels["secret"]))
		}
	}
	return nil
}

type viewServer struct {
	*testServer
	admin, guest versioned.Interface
}

func TestViewGuarantees(t *testing.T) {
	t.Parallel()
	o := serverOptions()
	o.Controllers = nil
	o.AdmissionPlugins = append(o.AdmissionPlugins, app.AdmissionPlugin{Name: "Quoting", New: func(io.Reader) (admission.Interface, error) {
		return quotingPlugin{admission.NewHandler(admission.Update, admission.Delete)}, nil
	}})
	generated := o.Groups[0].Storage
	o.Groups[0].Storage = func(deps registry.Deps) (map[string]rest.Storage, error) {
		endpoints, err := generated(deps)
		if err == nil {
			ships := endpoints["ships"].(*shipstorage.REST)
			ships.UpdateStrategy = quotingStrategy{ships.UpdateStrategy}
			ships.Store = view.New(deps.Scheme, strictView).Store(ships.Store.Store)
		}
		return endpoints, err
	}
	server := newTestServer(t, &envtest.Environment{Extension: o})
	s := viewServer{
		server, versioned.NewForConfigOrDie(server.as("admin", user.SystemPrivilegedGroup)), versioned.NewForConfigOrDie(server.as("guest", user.SystemPrivilegedGroup)),
	}
	for name, test := range map[string]func(viewServer, *testing.T, string){
		"reads": viewServer.testReads, "paging": viewServer.testPaging, "watch": viewServer.testWatch, "updates": viewServer.testUpdates,
		"apply": viewServer.testApply, "messages": viewServer.testMessages, "objects": viewServer.testHiddenObjects,
		"deletion": viewServer.testDeletion, "panic": viewServer.testPanic,
	} {
		t.Run(name, func(t *testing.T) {
			_, err := s.kube.CoreV1().Namespaces().Create(t.Context(), &corev1.Namespace{Name: name}, metav1.CreateOptions{})
			noError(t, err)
			s.takeWarnings()
			test(s, t, name)
		})
	}
}

func (s viewServer) clients(namespace string) (admin, guest fleetclient.ShipInterface) {
	return s.admin.FleetV1().Ships(namespace), s.guest.FleetV1().Ships(namespace)
}

// launch creates a ship with hidden data in its spec, labels, finalizers, managedFields and last-applied annotation.
func (s viewServer) launch(t *testing.T, namespace, name string, labels ...string) *fleetv1.Ship {
	t.Helper()
	manifest := shipWithGold(name).WithNamespace(namespace).WithLabels(map[string]string{"secret": "top-secret"}).WithFinalizers("example.com/secret")
	manifest.Spec.WithCrew(9)
	for _, label := range labels {
		manifest.Labels[label] = "true"
	}
	applied, err := json.Marshal(manifest)
	noError(t, err)
	manifest.WithAnnotations(map[string]string{corev1.LastAppliedConfigAnnotation: string(applied)})
	ship, err := s.admin.FleetV1().Ships(namespace).Apply(t.Context(), manifest, asOwner)
	noError(t, err)
	return ship
}

func mergePatch(t *testing.T, ships fleetclient.ShipInterface, name, patch string) (*fleetv1.Ship, error) {
	return ships.Patch(t.Context(), name, types.MergePatchType, []byte(patch), metav1.PatchOptions{})
}

func checkNoSecret(t *testing.T, what string, response any) {
	t.Helper()
	data, err := json.Marshal(response)
	noError(t, err)
	if text := string(data); strings.Contains(text, "secret") || strings.Contains(text, "gold") || strings.Contains(text, "f:crew") {
		t.Errorf("%s reveals hidden data: %s", what, text)
	}
}

func (s viewServer) checkSecretsIntact(t *testing.T, what string, want *fleetv1.Ship) *fleetv1.Ship {
	t.Helper()
	got, err := s.admin.FleetV1().Ships(want.Namespace).Get(t.Context(), want.Name, metav1.GetOptions{})
	noError(t, err)
	secrets := func(ship *fleetv1.Ship) []any {
		var owned []bool
		for _, entry := range ship.ManagedFields {
			if paths := entry.FieldsV1.String(); strings.Contains(paths, "gold") {
				owned = append(owned, entry.Manager == asOwner.FieldManager, strings.Contains(paths, "f:crew"), strings.Contains(paths, "f:secret"))
			}
		}
		return []any{ship.Spec.Cargo, ship.Spec.Crew, ship.Labels["secret"], slices.Contains(ship.Finalizers, "example.com/secret"), owned}
	}
	checkEqual(t, "hidden data after "+what, secrets(want), secrets(got))
	return got
}

func (s viewServer) testReads(t *testing.T, namespace string) {
	admin, guest := s.clients(namespace)
	ship := s.launch(t, namespace, "vega")
	s.launch(t, namespace, "secret", "hide")
	// No cache may pass this response on to another user.
	_, err := admin.List(t.Context(), metav1.ListOptions{ResourceVersion: ship.ResourceVersion})
	noError(t, err)
	for version := range portField {
		for _, as := range []string{"", ";as=Table;g=meta.k8s.io;v=v1", ";as=PartialObjectMetadata%;g=meta.k8s.io;v=v1"} {
			for _, verb := range []string{"get", "list", "cached list", "watch"} {
				r, list := s.guest.FleetV1().RESTClient().Get().AbsPath("/apis", fleetGroup, version, "namespaces", namespace, "ships"), ""
				r.Param("includeObject", "Object")
				switch verb {
				case "get":
					r.Suffix("vega")
				case "watch":
					r.Param("watch", "true")
				case "cached list":
					r.Param("resourceVersion", ship.ResourceVersion)
					fallthrough
				default:
					list = "List"
				}
				body, err := r.SetHeader("Accept", "application/json"+strings.Replace(as, "%", list, 1)).Stream(t.Context())
				noError(t, err)
				var response json.RawMessage
				noError(t, errors.Join(json.NewDecoder(body).Decode(&response), body.Close()))
				checkNoSecret(t, verb+" "+version+as, response)
				checkEqual(t, verb+" has the visible ship", true, strings.Contains(string(response), "vega"))
			}
		}
	}
	for selector, want := range map[string]int{"secret": 0, "secret=top-secret": 0, "!secret": 1, "secret!=top-secret": 1, "hide": 0} {
		list, err := guest.List(t.Context(), metav1.ListOptions{LabelSelector: selector})
		noError(t, err)
		checkEqual(t, "ships that match "+selector, want, len(list.Items))
	}
	seen, err := guest.Get(t.Context(), "vega", metav1.GetOptions{})
	noError(t, err)
	checkEqual(t, "the annotation keeps the port", true, strings.Contains(seen.Annotations[corev1.LastAppliedConfigAnnotation], `"port":"Kiel"`))
	cached, err := admin.Get(t.Context(), "vega", metav1.GetOptions{ResourceVersion: ship.ResourceVersion})
	noError(t, err)
	checkEqual(t, "cached ship", ship, cached)

	// The annotation outlives the hidden values.
	_, err = mergePatch(t, admin, "vega", `{"metadata":{"labels":null,"finalizers":null},"spec":{"cargo":null}}`)
	noError(t, err)
	seen, err = guest.Get(t.Context(), "vega", metav1.GetOptions{})
	noError(t, err)
	checkNoSecret(t, "a stale annotation", seen)
	whole, err := admin.Get(t.Context(), "vega", metav1.GetOptions{})
	noError(t, err)
	checkEqual(t, "annotations for a user who sees everything", ship.Annotations, whole.Annotations)
}

func (s viewServer) testPaging(t *testing.T, namespace string) {
	_, guest := s.clients(namespace)
	for _, name := range []string{"a", "c", "e"} {
		s.launch(t, namespace, name, "paged")
		s.launch(t, namespace, name+"-secret", "hide", "paged")
	}
	for _, ships := range []fleetclient.ShipInterface{guest, s.guest.FleetV1().Ships(metav1.NamespaceAll)} {
		var pages []string
		for options := (metav1.ListOptions{Limit: 2, LabelSelector: "paged"}); len(pages) == 0 || options.Continue != ""; {
			list, err := ships.List(t.Context(), options)
			noError(t, err)
			checkEqual(t, "remainingItemCount", nil, list.RemainingItemCount)
			var names string
			for _, ship := range list.Items {
				names += ship.Name
			}
			pages, options.Continue = append(pages, names), list.Continue
		}
		checkEqual(t, "pages", []string{"ac", "e"}, pages)
	}
	list, err := guest.List(t.Context(), metav1.ListOptions{Limit: 3})
	noError(t, err)
	checkEqual(t, "list metadata if only hidden ships remain", metav1.ListMeta{ResourceVersion: list.ResourceVersion}, list.ListMeta)
}

func (s viewServer) testWatch(t *testing.T, namespace string) {
	admin, guest := s.clients(namespace)
	s.launch(t, namespace, "vega")
	s.launch(t, namespace, "fram", "hide")
	start := s.launch(t, namespace, "secret", "hide").ResourceVersion
	open := func(options metav1.ListOptions) func(want ...string) {
		w, err := guest.Watch(t.Context(), options)
		noError(t, err)
		t.Cleanup(w.Stop)
		return func(want ...string) {
			t.Helper()
			var got []string
			for len(got) < len(want) {
				event := <-w.ResultChan()
				checkNoSecret(t, "an event", event.Object)
				ship, ok := event.Object.(*fleetv1.Ship)
				if !ok {
					t.Fatalf("got %v after %v", event, got)
				}
				if event.Type != watch.Bookmark || len(ship.Annotations) > 0 {
					got = append(got, fmt.Sprint(event.Type, " ", ship.Name, " ", ship.Spec.Port))
				}
			}
			checkEqual(t, "events", want, got)
		}
	}
	streamed := open(metav1.ListOptions{SendInitialEvents: new(true), ResourceVersionMatch: metav1.ResourceVersionMatchNotOlderThan, AllowWatchBookmarks: true})
	streamed("ADDED vega Kiel", "BOOKMARK  ")
	resumed := open(metav1.ListOptions{ResourceVersion: start})
	for _, step := range [][2]string{
		{"secret", `{"spec":{"port":"Oslo"}}`},
		{"vega", `{"metadata":{"labels":{"hide":"true"}},"spec":{"port":"secret"}}`},
		{"vega", `{"spec":{"port":"Oslo"}}`},
		{"fram", `{"metadata":{"labels":{"hide":null}}}`},
		{"fram", `{"metadata":{"finalizers":null},"spec":{"port":"Riga"}}`},
		{"vega", `{"metadata":{"finalizers":null}}`},
	} {
		_, err := mergePatch(t, admin, step[0], step[1])
		noError(t, err)
	}
	noError(t, admin.Delete(t.Context(), "vega", metav1.DeleteOptions{}))
	noError(t, admin.Delete(t.Context(), "fram", metav1.DeleteOptions{}))
	for _, check := range []func(...string){streamed, resumed, open(metav1.ListOptions{ResourceVersion: start, LabelSelector: "!secret"})} {
		check("DELETED vega Kiel", "ADDED fram Kiel", "MODIFIED fram Riga", "DELETED fram Riga")
	}
}

func (s viewServer) testUpdates(t *testing.T, namespace string) {
	admin, guest := s.clients(namespace)
	original := s.launch(t, namespace, "vega")
	seen, err := guest.Get(t.Context(), "vega", metav1.GetOptions{})
	noError(t, err)
	unchanged, err := guest.Update(t.Context(), seen, metav1.UpdateOptions{})
	noError(t, err)
	checkEqual(t, "result of a no-op update", seen, unchanged)

	for _, patch := range []struct {
		kind types.PatchType
		body string
	}{
		{types.MergePatchType, `{"metadata":{"labels":null,"finalizers":null,"managedFields":[{}]},"spec":{"cargo":null,"crew":null}}`},
		{types.MergePatchType, `{"metadata":{"labels":{"secret":"x","flag":"no"}},"spec":{"cargo":{"gold":"1","tea":"2"},"crew":3}}`},
		{types.StrategicMergePatchType, `{"metadata":{"$deleteFromPrimitiveList/finalizers":["example.com/secret"]}}`},
		{types.JSONPatchType, `[{"op":"replace","path":"/spec","value":{"port":"Oslo"}},{"op":"add","path":"/metadata/finalizers","value":["example.com/mine"]}]`},
	} {
		for _, dryRun := range [][]string{{metav1.DryRunAll}, nil} {
			result, err := guest.Patch(t.Context(), "vega", patch.kind, []byte(patch.body), metav1.PatchOptions{DryRun: dryRun})
			noError(t, err)
			checkNoSecret(t, patch.body, result)
			s.checkSecretsIntact(t, patch.body, original)
		}
	}
	stored := s.checkSecretsIntact(t, "all patches", original)
	checkEqual(t, "visible changes", "Oslo no [example.com/secret example.com/mine]", fmt.Sprint(stored.Spec.Port, " ", stored.Labels["flag"], " ", stored.Finalizers))
	checkEqual(t, "annotations", original.Annotations, stored.Annotations)
	checkEqual(t, "warned", true, slices.Contains(s.takeWarnings(), "values for fields that are hidden from you were ignored"))

	for _, patch := range []string{
		`[{"op":"test","path":"/spec/cargo/gold","value":"4711"}]`,
		`[{"op":"move","from":"/metadata/labels/secret","path":"/spec/port"}]`,
		`[{"op":"add","path":"/metadata/labels/show","value":"true"}]`,
	} {
		if result, err := guest.Patch(t.Context(), "vega", types.JSONPatchType, []byte(patch), metav1.PatchOptions{DryRun: []string{metav1.DryRunAll}}); err == nil {
			t.Errorf("%s: got %v, want an error", patch, result)
		}
	}

	// The patch library copies a missing value as null.
	const copyHidden = `[{"op":"copy","from":"/metadata/labels/secret","path":"/metadata/labels/flag"}]`
	copied, err := guest.Patch(t.Context(), "vega", types.JSONPatchType, []byte(copyHidden), metav1.PatchOptions{})
	noError(t, err)
	checkEqual(t, "copy of a hidden label", "", copied.Labels["flag"])

	// A hidden field that is not set cannot be set either, not even by an update that hides the whole ship.
	_, err = mergePatch(t, admin, "vega", `{"spec":{"cargo":null}}`)
	noError(t, err)
	_, err = mergePatch(t, guest, "vega", `{"spec":{"cargo":{"tea":"2"}}}`)
	noError(t, err)
	if _, err = mergePatch(t, guest, "vega", `{"metadata":{"labels":{"hide":"true"}},"spec":{"cargo":{"tea":"2"}}}`); !apierrors.IsForbidden(err) {
		t.Errorf("hiding the ship and setting its cargo: got %v, want Forbidden", err)
	}
	result, err := mergePatch(t, guest, "vega", `{"metadata":{"labels":{"hide":"true"}}}`)
	noError(t, err)
	checkEqual(t, "result of hiding the ship", metav1.ObjectMeta{Name: "vega", Namespace: namespace, UID: original.UID, ResourceVersion: result.ResourceVersion}, result.ObjectMeta)
	stored, err = admin.Get(t.Context(), "vega", metav1.GetOptions{})
	noError(t, err)
	checkEqual(t, "cargo", nil, stored.Spec.Cargo)
}

func (s viewServer) testApply(t *testing.T, namespace string) {
	admin, guest := s.clients(namespace)
	original := s.launch(t, namespace, "vega")
	// A right and a wrong guess must give the same response.
	for _, guess := range []string{"top-secret", "wrong"} {
		manifest := shipToKiel("vega").WithNamespace(namespace).WithLabels(map[string]string{"secret": guess})
		result, err := guest.Apply(t.Context(), manifest, metav1.ApplyOptions{FieldManager: "guest"})
		noError(t, err)
		checkNoSecret(t, "apply", result)
		checkEqual(t, "paths of the guest", `{"f:spec":{"f:port":{}}}`, result.ManagedFields[len(result.ManagedFields)-1].FieldsV1.String())
		s.checkSecretsIntact(t, "apply", original)
	}
	manifest := shipToKiel("vega").WithNamespace(namespace)
	manifest.Spec.WithPort("Oslo")
	if _, err := guest.Apply(t.Context(), manifest, metav1.ApplyOptions{FieldManager: "guest"}); !apierrors.IsConflict(err) {
		t.Errorf("applying a visible field of another manager: got %v, want a conflict", err)
	}
	_, err := guest.Apply(t.Context(), manifest, metav1.ApplyOptions{FieldManager: asOwner.FieldManager, Force: true})
	noError(t, err)
	s.checkSecretsIntact(t, "applying as the manager of the hidden fields", original)
	pruned, err := admin.Apply(t.Context(), manifest, asOwner)
	noError(t, err)
	checkEqual(t, "cargo after its manager omits it", nil, pruned.Spec.Cargo)

	original = s.launch(t, namespace, "fram")
	alpha := s.guest.FleetV1alpha1().RESTClient().Patch(types.ApplyPatchType).Namespace(namespace).Resource("ships").Name("fram").Param("fieldManager", asOwner.FieldManager)
	result, err := alpha.Body([]byte(`{"apiVersion":"fleet.example.com/v1alpha1","kind":"Ship","metadata":{"name":"fram"},"spec":{"destination":"Riga"}}`)).DoRaw(t.Context())
	noError(t, err)
	checkNoSecret(t, "apply in another version", json.RawMessage(result))
	checkEqual(t, "port", "Riga", s.checkSecretsIntact(t, "apply in another version", original).Spec.Port)
}

func (s viewServer) testMessages(t *testing.T, namespace string) {
	admin, guest := s.clients(namespace)
	s.launch(t, namespace, "undeletable")
	for port, want := range map[string]string{"Invalid": "no such port", "Small": "hidden from you", "Denied": "hidden from you", "Atlantis": "the port of Atlantis is closed"} {
		_, err := mergePatch(t, guest, "undeletable", `{"spec":{"port":"`+port+`"}}`)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("port %s: got %v, want %q", port, err, want)
		}
		checkNoSecret(t, "an error", err)
	}
	_, err := mergePatch(t, guest, "undeletable", `{"metadata":{"labels":{"show":"true"}},"spec":{"port":"Invalid"}}`)
	checkEqual(t, "an invalid update that would reveal fields is rejected", true, apierrors.IsInvalid(err))
	checkNoSecret(t, "its error", err)
	_, right := mergePatch(t, guest, "undeletable", `{"metadata":{"labels":{"secret":"top-secret"}},"spec":{"port":"Invalid"}}`)
	_, wrong := mergePatch(t, guest, "undeletable", `{"metadata":{"labels":{"secret":"wrong"}},"spec":{"port":"Invalid"}}`)
	checkEqual(t, "error for a right guess", strings.ReplaceAll(fmt.Sprint(wrong), "wrong", "top-secret"), fmt.Sprint(right))
	if _, err := mergePatch(t, admin, "undeletable", `{"spec":{"port":"Invalid"}}`); err == nil || !strings.Contains(err.Error(), "top-secret") {
		t.Errorf("got %v, want the whole error for a user who sees everything", err)
	}
	s.takeWarnings()
	for _, ships := range []fleetclient.ShipInterface{guest, admin} {
		_, err = mergePatch(t, ships, "undeletable", `{"spec":{"port":"Risky"}}`)
		noError(t, err)
		checkEqual(t, "gets the warning", ships == admin, slices.Contains(s.takeWarnings(), "risky with top-secret"))
	}
	for _, err := range []error{guest.Delete(t.Context(), "undeletable", metav1.DeleteOptions{}), guest.DeleteCollection(t.Context(), metav1.DeleteOptions{}, metav1.ListOptions{})} {
		checkEqual(t, "the deletion is denied", true, apierrors.IsForbidden(err))
		checkNoSecret(t, "a denied deletion", err)
	}
}

func (s viewServer) testHiddenObjects(t *testing.T, namespace string) {
	admin, guest := s.clients(namespace)
	hidden := s.launch(t, namespace, "vega", "hide")
	tender := &fleetv1.Ship{Name: "tender", Spec: fleetv1.ShipSpec{Port: "Kiel"}}
	tender.OwnerReferences = []metav1.OwnerReference{{APIVersion: fleetGroup + "/v1", Kind: "Ship", Name: "vega", UID: hidden.UID}}
	for _, dryRun := range [][]string{{metav1.DryRunAll}, nil} {
		other := &fleetv1.Ship{Name: "vega", UID: "other", Spec: tender.Spec}
		_, update := guest.Update(t.Context(), other, metav1.UpdateOptions{DryRun: dryRun})
		_, patch := guest.Patch(t.Context(), "vega", types.MergePatchType, []byte(`{}`), metav1.PatchOptions{DryRun: dryRun})
		_, apply := guest.Apply(t.Context(), shipToKiel("vega").WithNamespace(namespace), metav1.ApplyOptions{FieldManager: "guest", Force: true, DryRun: dryRun})
		remove := guest.Delete(t.Context(), "vega", metav1.DeleteOptions{DryRun: dryRun, Preconditions: metav1.NewUIDPreconditions("other")})
		for verb, err := range map[string]error{"update": update, "patch": patch, "apply": apply, "delete": remove} {
			checkEqual(t, verb, `ships.fleet.example.com "vega" not found`, fmt.Sprint(err))
		}
		if _, err := guest.Create(t.Context(), other, metav1.CreateOptions{DryRun: dryRun}); !apierrors.IsAlreadyExists(err) {
			t.Errorf("create: got %v, want AlreadyExists", err)
		}
		tender.Labels = map[string]string{"secret": "mine"}
		created, err := guest.Create(t.Context(), tender, metav1.CreateOptions{DryRun: dryRun})
		noError(t, err)
		checkNoSecret(t, "create", created)
	}
	stored, err := admin.Get(t.Context(), "vega", metav1.GetOptions{})
	noError(t, err)
	checkEqual(t, "hidden ship", hidden, stored)

	// The garbage collector finishes a foreground deletion only if it sees the owner.
	_, err = mergePatch(t, admin, "vega", `{"metadata":{"finalizers":null,"labels":{"fleet.example.com/covert":"true"}}}`)
	noError(t, err)
	noError(t, admin.Delete(t.Context(), "vega", metav1.DeleteOptions{PropagationPolicy: new(metav1.DeletePropagationForeground)}))
	pollUntil(t, "the owner and its dependent are gone", func() bool {
		list, err := admin.List(t.Context(), metav1.ListOptions{})
		return err == nil && len(list.Items) == 0
	})
}

func (s viewServer) testDeletion(t *testing.T, namespace string) {
	admin, _ := s.clients(namespace)
	vega, fram, hidden := s.launch(t, namespace, "vega"), s.launch(t, namespace, "fram"), s.launch(t, namespace, "secret", "hide")
	for _, path := range []string{"ships/vega", "ships"} {
		response, err := s.guest.FleetV1().RESTClient().Delete().AbsPath("/apis", fleetGroup, "v1/namespaces", namespace, path).DoRaw(t.Context())
		noError(t, err)
		checkNoSecret(t, "deleting "+path, json.RawMessage(response))
	}
	for _, ship := range []*fleetv1.Ship{vega, fram} {
		checkEqual(t, "the hidden finalizer delays the deletion", true, s.checkSecretsIntact(t, "delete", ship).DeletionTimestamp != nil)
	}
	stored, err := admin.Get(t.Context(), "secret", metav1.GetOptions{})
	noError(t, err)
	checkEqual(t, "hidden ship", hidden, stored)
}

func (s viewServer) testPanic(t *testing.T, namespace string) {
	admin, guest := s.clients(namespace)
	w, err := guest.Watch(t.Context(), metav1.ListOptions{})
	noError(t, err)
	defer w.Stop()
	s.launch(t, namespace, "vega", "panic")
	_, get := guest.Get(t.Context(), "vega", metav1.GetOptions{})
	_, list := guest.List(t.Context(), metav1.ListOptions{})
	for _, err := range []error{get, list, apierrors.FromObject((<-w.ResultChan()).Object), guest.DeleteCollection(t.Context(), metav1.DeleteOptions{}, metav1.ListOptions{})} {
		checkEqual(t, "is an internal error", true, apierrors.IsInternalError(err))
		checkNoSecret(t, "a panic", err)
	}
	_, err = mergePatch(t, admin, "vega", `{"metadata":{"labels":null}}`)
	noError(t, err)
}
