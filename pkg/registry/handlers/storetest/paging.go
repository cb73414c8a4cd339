// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package storetest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/diff"

	"github.com/pinnace-io/pinnace/pkg/registry/handlers"
)

func (c checker[Item, T]) checkPaging(ctx context.Context) error {
	namespaces := []string{c.sample.GetNamespace()}
	if namespaces[0] != "" {
		namespaces = append(namespaces, namespaces[0]+"-2")
	}
	// These are in byte order. A collation for natural language ignores the punctuation.
	names := []string{"a", "a-c", "a-z", "a.b", "a0", "aa", "ab", "b-a", "b10", "b9", "z"}
	var all []T
	for _, namespace := range namespaces {
		for i, name := range names {
			obj := c.object(name, []string{"blue", "blue", "blue", "red"}[i%4])
			obj.SetNamespace(namespace)
			all = append(all, obj)
		}
	}
	for _, obj := range slices.Backward(all) {
		if _, err := c.create(ctx, obj); err != nil {
			return fmt.Errorf("calling Create: %w", err)
		}
	}
	for _, namespace := range append(namespaces, "") {
		for _, selector := range []labels.Selector{labels.Everything(), labels.Set{colorLabel: "red"}.AsSelector()} {
			want := slices.DeleteFunc(slices.Clone(all), func(obj T) bool {
				return (namespace != "" && obj.GetNamespace() != namespace) || !selector.Matches(labels.Set(obj.GetLabels()))
			})
			for _, limit := range []int64{0, 1, 2, 5} {
				options := selecting(selector)
				options.Predicate.Limit = limit
				got, err := c.list(ctx, c.root+"/"+namespace, options)
				if err != nil {
					return fmt.Errorf("calling List: %w", err)
				}
				if !slices.Equal(c.ids(want), c.ids(got)) {
					return fmt.Errorf("a list with the namespace %q, the selector %q and the limit %d is incomplete. List must "+
						"return either all objects of the query, or the first Query.Limit after Query.After, in the byte order "+
						"of namespace and name (-want +got):\n%s", namespace, selector, limit, diff.Diff(c.ids(want), c.ids(got)))
				}
			}
		}
	}
	return nil
}

func (checker[Item, T]) ids(objects []T) (all []string) {
	for _, obj := range objects {
		all = append(all, id(obj))
	}
	return all
}

// checkLimits calls List directly, because the server takes a result that is shorter than Query.Limit for the last.
func (c checker[Item, T]) checkLimits(ctx context.Context) error {
	const count = 130 // more than the usual page of a backend
	var all []string
	for i := range count {
		obj, err := c.create(ctx, c.object(fmt.Sprintf("%03d", i), "red"))
		if err != nil {
			return fmt.Errorf("calling Create: %w", err)
		}
		all = append(all, id(obj))
	}
	for _, q := range []handlers.Query{
		{}, {Limit: count}, {Limit: 3, MaxObjects: count, MaxBytes: 1}, {Limit: 3, MaxObjects: 10, MaxBytes: 1 << 20},
	} {
		q.Namespace, q.Labels, q.Fields = c.sample.GetNamespace(), labels.Everything(), fields.Everything()
		q.After = handlers.Key{Namespace: q.Namespace, Name: c.prefix}
		items, err := c.store.List(ctx, q)
		if err != nil {
			return fmt.Errorf("calling List: %w", err)
		}
		var got []string
		for i := range items {
			if obj := T(&items[i]); strings.HasPrefix(obj.GetName(), c.prefix) {
				got = append(got, id(obj))
			}
		}
		slices.Sort(got)
		if least := cmp.Or(q.Limit, count); len(got) < least || !slices.Equal(got, all[:min(len(got), count)]) {
			return fmt.Errorf("with Limit %d and MaxBytes %d, List returned %d of %d objects, but must return at least the first %d, "+
				"without gaps", q.Limit, q.MaxBytes, len(got), count, least)
		}
	}
	return nil
}
