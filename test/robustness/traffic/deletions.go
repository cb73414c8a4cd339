// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package traffic

import (
	"context"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/test/robustness/history"
)

const (
	namespacesPath        = "/api/v1/namespaces"
	defaultConfigMapsPath = namespacesPath + "/default/configmaps"
)

// ownerDeleter returns a step that deletes owners and namespaces, to exercise the garbage collector and the namespace controller.
// A failed request ends the step. Objects that the step created but did not try to delete must remain.
func (c *client) ownerDeleter() step {
	var steps []step
	add := func(name string, run step) {
		succeeded := c.require(name, 1)
		steps = append(steps, func(ctx context.Context) error {
			err := run(ctx)
			if err == nil {
				succeeded()
			}
			return err
		})
	}
	for _, policy := range []metav1.DeletionPropagation{metav1.DeletePropagationBackground, metav1.DeletePropagationForeground, metav1.DeletePropagationOrphan} {
		add(string(policy)+" deletion", func(ctx context.Context) error { return c.deleteOwner(ctx, policy) })
	}
	add("namespace deletion", c.deleteNamespace)
	next := cycle(steps...)
	return func(ctx context.Context) error { return next()(ctx) }
}

// deleteOwner creates an owner with two dependents, gives one dependent a second owner, and immediately deletes the first owner.
// A garbage collector that relies on a stale cache would wrongly delete both dependents.
func (c *client) deleteOwner(ctx context.Context, policy metav1.DeletionPropagation) error {
	f := &family{client: c}
	owner := f.configMap(ctx)
	dependent, adopted, secondOwner := f.configMap(ctx, owner), f.configMap(ctx, owner), f.configMap(ctx)
	if f.err == nil {
		adopt := c.rest.Patch(types.MergePatchType).AbsPath(defaultConfigMapsPath, adopted.Name).Body(metadata(adopted.Name, owner, secondOwner))
		_, f.err = c.do(ctx, history.ConfigMaps, adopt)
	}
	f.deleteOwner(ctx, defaultConfigMapsPath, owner, policy, dependent)
	return f.err
}

// deleteNamespace creates two namespaces with a ConfigMap each, and deletes the one whose name is a prefix of the other's name.
func (c *client) deleteNamespace(ctx context.Context) (err error) {
	name := c.uniqueName()
	contents := map[string]history.Object{}
	for _, namespace := range []string{name + "-kept", name} {
		if _, err := send(ctx, c.rest.Post().AbsPath(namespacesPath).Body(metadata(namespace))); err != nil {
			return err
		}
		create := c.rest.Post().AbsPath(namespacesPath, namespace, "configmaps").Body(metadata(namespace))
		if contents[namespace], err = c.do(ctx, history.ConfigMaps, create); err != nil {
			return err
		}
	}
	return c.delete(ctx, c.rest.Delete().AbsPath(namespacesPath, name), contents[name])
}

func (c *client) delete(ctx context.Context, request *rest.Request, affected ...history.Object) error {
	_, err := send(ctx, request)
	c.record(func(h *history.History) {
		for _, object := range affected {
			h.Deletions = append(h.Deletions, history.Deletion{UID: object.UID, Acknowledged: err == nil})
		}
	})
	return err
}

// metadata returns the JSON of an object that has only a name and owner references.
func metadata(name string, owners ...history.Object) []byte {
	return fmt.Appendf(nil, `{"metadata": {"name": %q, "ownerReferences": [%s]}}`, name, references(owners))
}

// references returns the items of an ownerReferences list. The owners must be ConfigMaps or widgets.
func references(owners []history.Object) string {
	var items []string
	for _, owner := range owners {
		apiVersion, kind := "v1", "ConfigMap"
		if owner.Resource != history.ConfigMaps {
			apiVersion, kind = string(owner.Resource)+"/v1", "Widget"
		}
		items = append(items,
			fmt.Sprintf(`{"apiVersion": %q, "kind": %q, "name": %q, "uid": %q, "blockOwnerDeletion": true}`, apiVersion, kind, owner.Name, owner.UID))
	}
	return strings.Join(items, ",")
}
