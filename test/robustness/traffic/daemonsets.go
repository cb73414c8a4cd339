// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package traffic

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/types"

	"github.com/pinnace-io/pinnace/test/robustness/history"
)

// daemonSetNames is the number of DaemonSet names that all clients share. It is small so that their writes conflict.
const daemonSetNames = 4

func (c *client) daemonSetWriter() step {
	succeeded := map[history.Verb]func(){}
	for verb, goal := range map[history.Verb]int{history.Create: 1, history.Update: 5, history.Append: 5, history.Delete: 1} {
		succeeded[verb] = c.require(string(verb), goal)
	}
	verbs := []history.Verb{history.Update, history.Update, history.Append, history.Append, history.Delete}
	return func(ctx context.Context) error {
		name := fmt.Sprintf("ds-%d", c.random.IntN(daemonSetNames))
		if c.random.IntN(4) == 0 {
			// Sometimes use a name that is private to this endpoint, because a slow endpoint could lose every race for shared names.
			name = fmt.Sprintf("ds-%d", daemonSetNames+c.endpoint)
		}
		write := history.Operation{Name: name, Verb: verbs[c.random.IntN(len(verbs))], ID: c.uniqueName()}
		var err error
		write.Precondition, err = c.operate(ctx, history.Operation{Name: name, Verb: history.Get})
		if outcomeOf(name, err) == history.NotFound {
			write.Verb = history.Create
		} else if err != nil {
			return err
		}
		if _, err = c.operate(ctx, write); err == nil {
			succeeded[write.Verb]()
		}
		return err
	}
}

func (c *client) operate(ctx context.Context, op history.Operation) (object history.Object, err error) {
	const resource = history.DaemonSets
	path, version := c.path(resource), fmt.Sprint(op.Precondition.Revision)
	op.Client, op.Call = c.id, c.now()
	switch op.Verb {
	case history.Get:
		object, err = c.do(ctx, resource, c.rest.Get().AbsPath(path, op.Name))
	case history.Create:
		object, err = c.do(ctx, resource, c.rest.Post().AbsPath(path).Body(daemonSet(op, "")))
	case history.Update:
		object, err = c.do(ctx, resource, c.rest.Put().AbsPath(path, op.Name).Body(daemonSet(op, version)))
	case history.Append:
		patch := fmt.Appendf(nil, `[{"op": "add", "path": "/spec/template/spec/containers/0/args/-", "value": %q}]`, op.ID)
		object, err = c.do(ctx, resource, c.rest.Patch(types.JSONPatchType).AbsPath(path, op.Name).Body(patch))
	case history.Delete:
		options := fmt.Appendf(nil, `{"preconditions": {"resourceVersion": %q}}`, version)
		err = c.delete(ctx, c.rest.Delete().AbsPath(path, op.Name).Body(options), op.Precondition)
	}
	op.Return, op.Outcome, op.Value = c.now(), outcomeOf(op.Name, err), object.Value
	c.record(func(h *history.History) { h.Operations = append(h.Operations, op) })
	return object, err
}

func daemonSet(op history.Operation, resourceVersion string) []byte {
	return fmt.Appendf(nil, `{"metadata": {"name": %q, "resourceVersion": %q}, "spec": {"selector": {"matchLabels": {"app": "x"}}, "template": {
		"metadata": {"labels": {"app": "x"}}, "spec": {"containers": [{"name": "x", "image": "x", "args": [%q]}]}}}}`, op.Name, resourceVersion, op.ID)
}
