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

const namespacesPath = "/api/v1/namespaces"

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
	const path = namespacesPath + "/default/configmaps"
	var err error
	create := func(owners ...history.Object) (object history.Object) {
		if err == nil {
			object, err = c.do(ctx, history.ConfigMaps, c.rest.Post().AbsPath(path).Body(metadata(c.uniqueName(), owners...)))
		}
		return object
	}
	owner := create()
	dependent, adopted, secondOwner := create(owner), create(owner), create()
	if err != nil {
		return err
	}
	adopt := c.rest.Patch(types.MergePatchType).AbsPath(path, adopted.Name).Body(metadata(adopted.Name, owner, secondOwner))
	if _, err := c.do(ctx, history.ConfigMaps, adopt); err != nil {
		return err
	}
	request := c.rest.Delete().AbsPath(path, owner.Name).Param("propagationPolicy", string(policy))
	if policy == metav1.DeletePropagationOrphan {
		return c.delete(ctx, request, owner)
	}
	return c.delete(ctx, request, owner, dependent)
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

// metadata returns the JSON of an object that has only a name and owner references. The owners must be ConfigMaps.
func metadata(name string, owners ...history.Object) []byte {
	var references []string
	for _, owner := range owners {
		references = append(references,
			fmt.Sprintf(`{"apiVersion": "v1", "kind": "ConfigMap", "name": %q, "uid": %q, "blockOwnerDeletion": true}`, owner.Name, owner.UID))
	}
	return fmt.Appendf(nil, `{"metadata": {"name": %q, "ownerReferences": [%s]}}`, name, strings.Join(references, ","))
}
