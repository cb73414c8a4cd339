// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handlers

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metainternalversion "k8s.io/apimachinery/pkg/apis/meta/internalversion"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/endpoints/request"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

type secretsConfig = ComputedConfig[corev1.Secret, *corev1.Secret]

// secrets returns a computed resource. Each item is "NAMESPACE/NAME/TYPE", and the type is also a label.
func secrets(items ...string) secretsConfig {
	var shared []corev1.Secret
	for _, item := range items {
		parts := strings.Split(item, "/")
		metadata := metav1.ObjectMeta{Namespace: parts[0], Name: parts[1], Labels: map[string]string{"type": parts[2]}}
		shared = append(shared, corev1.Secret{ObjectMeta: metadata, Type: corev1.SecretType(parts[2])})
	}
	return secretsConfig{
		Resource: corev1.Resource("secrets"), Namespaced: true,
		NewList: func() runtime.Object { return &corev1.SecretList{} },
		Fields:  func(s *corev1.Secret) fields.Set { return fields.Set{"type": string(s.Type)} },
		List:    func(context.Context, Query) ([]corev1.Secret, error) { return shared, nil },
	}
}

// hideTypes hides the objects of type "hidden", and the type of the others.
func hideTypes(_ context.Context, s *corev1.Secret) (*corev1.Secret, bool, error) {
	seen := s.DeepCopy()
	seen.Type = ""
	return seen, s.Type != "hidden", nil
}

// pages returns the names on each page of a list.
func pages(ctx context.Context, config secretsConfig, options metainternalversion.ListOptions) (all []string, _ error) {
	for {
		obj, err := NewComputed(config).List(ctx, &options)
		if err != nil {
			return nil, err
		}
		var names []string
		for _, item := range obj.(*corev1.SecretList).Items {
			names = append(names, item.Namespace+"/"+item.Name)
		}
		all = append(all, strings.Join(names, " "))
		options.Continue = obj.(*corev1.SecretList).Continue
		if options.Continue == "" {
			return all, nil
		}
	}
}

func statusCode(err error) int {
	if status, ok := err.(*apierrors.StatusError); ok { //nolint:errorlint // k8s.io/apiserver does not unwrap errors
		return int(status.ErrStatus.Code)
	}
	return 0
}

func TestComputedList(t *testing.T) {
	type options = metainternalversion.ListOptions
	byType := fields.OneTermEqualSelector("type", "x")
	for name, c := range map[string]struct {
		namespace string
		options   options
		view      ViewFunc[*corev1.Secret]
		want      []string
	}{
		"sorted":          {want: []string{"a/1 a/2 a/3 b/1"}},
		"namespace":       {namespace: "b", want: []string{"b/1"}},
		"pages":           {options: options{Limit: 3}, want: []string{"a/1 a/2 a/3", "b/1"}},
		"full last page":  {options: options{Limit: 2}, want: []string{"a/1 a/2", "a/3 b/1"}},
		"label":           {options: options{Limit: 1, LabelSelector: labels.Set{"type": "x"}.AsSelector()}, want: []string{"a/1", "b/1"}},
		"field":           {options: options{FieldSelector: byType}, want: []string{"a/1 b/1"}},
		"name":            {options: options{FieldSelector: fields.OneTermEqualSelector("metadata.name", "1")}, want: []string{"a/1 b/1"}},
		"view":            {options: options{Limit: 2}, view: hideTypes, want: []string{"a/1 a/3", "b/1"}},
		"a hidden field":  {options: options{FieldSelector: byType}, view: hideTypes, want: []string{""}},
		"no such objects": {namespace: "c", want: []string{""}},
	} {
		t.Run(name, func(t *testing.T) {
			config := secrets("b/1/x", "a/3/y", "a/1/x", "a/2/hidden")
			list := config.List
			config.View = c.view
			config.List = func(ctx context.Context, q Query) ([]corev1.Secret, error) {
				if q.Namespace != c.namespace || q.Fields.Empty() != (c.options.FieldSelector == nil || c.view != nil) {
					t.Errorf("List got the query %+v", q)
				}
				return list(ctx, q)
			}
			got, err := pages(request.WithNamespace(t.Context(), c.namespace), config, c.options)
			require.NoError(t, err)
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("-want +got:\n%s", diff)
			}
		})
	}
}

func TestComputedListErrors(t *testing.T) {
	failing := func(fail func() error) secretsConfig {
		config := secrets()
		config.List = func(context.Context, Query) ([]corev1.Secret, error) { return nil, fail() }
		return config
	}
	for name, c := range map[string]struct {
		config  secretsConfig
		options metainternalversion.ListOptions
		code    int
	}{
		"token":        {secrets(), metainternalversion.ListOptions{Continue: "e30"}, http.StatusBadRequest},
		"exact":        {secrets(), metainternalversion.ListOptions{ResourceVersion: "1", ResourceVersionMatch: "Exact"}, http.StatusBadRequest},
		"no name":      {config: secrets("a//x"), code: http.StatusInternalServerError},
		"no namespace": {config: secrets("/1/x"), code: http.StatusInternalServerError},
		"duplicate":    {config: secrets("a/1/x", "a/2/x", "a/1/y"), code: http.StatusInternalServerError},
		"error":        {config: failing(func() error { return errors.New("down") }), code: http.StatusInternalServerError},
		"panic":        {config: failing(func() error { panic("down") }), code: http.StatusInternalServerError},
		"deadline":     {config: failing(func() error { return context.DeadlineExceeded }), code: http.StatusGatewayTimeout},
		"wrapped": {
			config: failing(func() error { return fmt.Errorf("x: %w", apierrors.NewServiceUnavailable("down")) }), code: http.StatusServiceUnavailable,
		},
	} {
		if _, err := pages(t.Context(), c.config, c.options); statusCode(err) != c.code {
			t.Errorf("%s: got %v, want status %d", name, err, c.code)
		}
	}
}

func TestComputedGet(t *testing.T) {
	ctx, fromList := request.WithNamespace(t.Context(), "a"), secrets("b/1/x", "a/1/y", "a/2/hidden", "b/3/x")
	fromList.View = hideTypes
	fromGet := fromList
	fromGet.List = nil
	fromGet.Get = func(ctx context.Context, namespace, name string) (*corev1.Secret, error) {
		all, _ := fromList.List(ctx, Query{})
		for _, item := range all {
			if item.Namespace == namespace && item.Name == name {
				return &item, nil
			}
		}
		return nil, apierrors.NewNotFound(corev1.Resource("rows"), name)
	}
	for _, config := range []secretsConfig{fromList, fromGet} {
		obj, err := NewComputed(config).Get(ctx, "1", nil)
		require.NoError(t, err)
		if secret := obj.(*corev1.Secret); secret.Labels["type"] != "y" || secret.Type != "" {
			t.Errorf("got %v, want a/1 without its type", secret)
		}
		for _, name := range []string{"2", "3"} {
			if _, err := NewComputed(config).Get(ctx, name, nil); !cmp.Equal(err, error(apierrors.NewNotFound(config.Resource, name))) {
				t.Errorf("%s: got %v, want NotFound", name, err)
			}
		}
	}
}
