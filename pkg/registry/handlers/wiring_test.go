// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handlers_test

import (
	"context"
	"fmt"
	"regexp"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apiserver/pkg/authentication/user"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"github.com/pinnace-io/pinnace/internal/testing/memstore"
	"github.com/pinnace-io/pinnace/pkg/registry/handlers"
)

type (
	valueView          struct{}
	pointerView[T any] struct{}
	viewWithoutUser    struct{}
	viewOfAnyObject    struct{}
	viewer             interface {
		View(context.Context, user.Info, *corev1.Secret) *corev1.Secret
	}
	database interface {
		View(func() error) error
		Update(context.Context, *Secret) error
	}
	// Secret has the name of the kind, but is no API type.
	Secret struct{}
)

func (valueView) View(context.Context, user.Info, *corev1.Secret) *corev1.Secret { return nil }
func (*pointerView[T]) View(context.Context, user.Info, *T) *T                   { return nil }
func (viewWithoutUser) View(corev1.Secret) bool                                  { return false }
func (viewOfAnyObject) View(user.Info, any) bool                                 { return false }

type unrelatedView struct{}

func (unrelatedView) View(string) bool { return false }

// Recursive embeds itself.
type Recursive struct {
	*Recursive
	*pointerView[corev1.Secret]
}

func TestCheckWiring(t *testing.T) {
	type (
		memory    = memstore.Memory[corev1.Secret, *corev1.Secret]
		ambiguous struct {
			valueView                  //nolint:unused // CheckWiring finds it by reflection
			pointerView[corev1.Secret] //nolint:unused // as above
		}
		shadowed struct {
			valueView //nolint:unused // as above
			View      bool
		}
		clients struct {
			typedcorev1.SecretInterface
			database
		}
	)
	stored := handlers.Wiring{Kind: "Secret"}
	computed := handlers.Wiring{Kind: "Secret", Computed: true}
	partial := handlers.Wiring{Kind: "Secret", Computed: true, Methods: []string{"Create", "Watch"}}
	view := []string{"View"}
	for name, c := range map[string]struct {
		err  error
		want []string
	}{
		"no methods":             {handlers.CheckWiring[struct{}](computed), nil},
		"wired":                  {handlers.CheckWiring[valueView](handlers.Wiring{Kind: "Secret", Methods: view}), nil},
		"value receiver":         {handlers.CheckWiring[valueView](stored), view},
		"pointer receiver":       {handlers.CheckWiring[pointerView[corev1.Secret]](stored), view},
		"alias of a pointer":     {handlers.CheckWiring[*valueView](stored), view},
		"interface":              {handlers.CheckWiring[viewer](stored), view},
		"wrong signature":        {handlers.CheckWiring[unrelatedView](stored), view},
		"embedded":               {handlers.CheckWiring[struct{ pointerView[corev1.Secret] }](stored), view},
		"embedded interface":     {handlers.CheckWiring[struct{ viewer }](stored), view},
		"embedded without user":  {handlers.CheckWiring[struct{ viewWithoutUser }](stored), view},
		"embedded without kind":  {handlers.CheckWiring[struct{ viewOfAnyObject }](stored), view},
		"recursive":              {handlers.CheckWiring[Recursive](stored), view},
		"ambiguous":              {handlers.CheckWiring[ambiguous](stored), view},
		"shadowed":               {handlers.CheckWiring[shadowed](stored), view},
		"named field":            {handlers.CheckWiring[struct{ Field valueView }](stored), nil},
		"embedded and unrelated": {handlers.CheckWiring[struct{ unrelatedView }](stored), nil},
		"embedded database":      {handlers.CheckWiring[struct{ database }](computed), nil},
		"embedded clients":       {handlers.CheckWiring[clients](computed), nil},
		"store of a stored kind": {handlers.CheckWiring[struct{ *memory }](stored), nil},
		"partly wired store":     {handlers.CheckWiring[struct{ *memory }](partial), []string{"Delete", "Update"}},
		"store":                  {handlers.CheckWiring[struct{ *memory }](computed), []string{"Create", "Delete", "Update", "Watch"}},
		"Get":                    {handlers.CheckWiring[struct{ secretGetter }](computed), []string{"Get"}},
	} {
		var got []string
		for _, match := range regexp.MustCompile(`has the method (\w+)`).FindAllStringSubmatch(fmt.Sprint(c.err), -1) {
			got = append(got, match[1])
		}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s: the refused methods differ, -want +got\n%s", name, diff)
		}
	}
}

type secretGetter interface {
	Get(ctx context.Context, namespace, name string) (*corev1.Secret, error)
}

func TestCheckWiringNamesTheRemedy(t *testing.T) {
	const want = `the type Handlers of Secret (handlers_test.valueView) has the method View, which the generated code does not call; ` +
		`run "go generate ./..." and rebuild; if View is from an embedded type and the error remains, declare it on Handlers`
	if got := fmt.Sprint(handlers.CheckWiring[valueView](handlers.Wiring{Kind: "Secret"})); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
