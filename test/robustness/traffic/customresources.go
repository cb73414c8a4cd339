// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package traffic

import (
	"context"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/test/robustness/history"
)

const (
	definitionsPath = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
	noConversion    = `{"strategy": "None"}`
)

// widgets names a CRD of the kind Widget by its API group. Each belongs to one client.
//
// Widgets are not in the history, because they cannot always be listed. Instead, each owns a ConfigMap that shares its fate.
type widgets string

func hiddenWidgets(endpoint int) widgets {
	return widgets(fmt.Sprintf("hidden-%d.example.com", endpoint))
}

func (w widgets) definitionPath() string { return definitionsPath + "/widgets." + string(w) }
func (w widgets) path() string           { return "/apis/" + string(w) + "/v1/namespaces/default/widgets" }

// versions selects the served versions of a CRD and its spec.conversion. The storage version is v1.
type versions struct {
	v1, v2     bool
	conversion string
}

// define creates or changes a CRD.
func (w widgets) define(ctx context.Context, client rest.Interface, v versions) error {
	const schema = `"schema": {"openAPIV3Schema": {"type": "object"}}`
	body := fmt.Appendf(nil, `{"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": {"name": "widgets.%s"},
		"spec": {"group": %[1]q, "scope": "Namespaced", "names": {"plural": "widgets", "kind": "Widget"}, "conversion": %s, "versions": [
		{"name": "v1", "served": %t, "storage": true, %[5]s}, {"name": "v2", "served": %[4]t, "storage": false, %[5]s}]}}`,
		w, v.conversion, v.v1, v.v2, schema)
	_, err := send(ctx, client.Patch(types.ApplyPatchType).AbsPath(w.definitionPath()).Param("fieldManager", "robustness").Body(body))
	return err
}

// ServeCustomResources serves the kinds that the clients have hidden, so that the garbage collector can finish. Call it after Stop.
func (t *Traffic) ServeCustomResources(ctx context.Context) error {
	if t.config.GroupSuffix != "" {
		return nil
	}
	for endpoint, client := range t.endpoints {
		if err := hiddenWidgets(endpoint).define(ctx, client, versions{true, true, noConversion}); err != nil {
			return err
		}
	}
	return nil
}

// definitionHider returns a step that deletes the owner of a widget and a widget that is an owner. At once, it then makes all
// widgets unreadable until the next step. Those that nobody deleted must keep their dependents.
func (c *client) definitionHider() step {
	w, succeeded := hiddenWidgets(c.endpoint), c.require("hidden CRD", 1)
	certificate := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.webhook.Certificate().Raw})
	failingConversion := fmt.Sprintf(`{"strategy": "Webhook", "webhook": {"conversionReviewVersions": ["v1"], "clientConfig": {"url": %q, "caBundle": %q}}}`,
		c.webhook.URL, base64.StdEncoding.EncodeToString(certificate))
	nextVersions := cycle(versions{false, false, noConversion}, versions{false, true, noConversion}, versions{false, true, failingConversion})
	nextPolicy := cycle(metav1.DeletePropagationOrphan, metav1.DeletePropagationBackground, metav1.DeletePropagationOrphan, metav1.DeletePropagationForeground)
	return func(ctx context.Context) error {
		f := &family{client: c, widgets: w, err: w.define(ctx, c.rest, versions{true, true, noConversion})}
		live, deleted, parent := f.widget(ctx, ""), f.widget(ctx, ""), f.configMap(ctx)
		f.configMap(ctx, live)
		child, grandchild := f.configMap(ctx, deleted), f.configMap(ctx, f.widget(ctx, "", parent))
		policy := nextPolicy()
		f.deleteOwner(ctx, w.path(), deleted, policy, child)
		f.deleteOwner(ctx, defaultConfigMapsPath, parent, policy, grandchild)
		if f.err == nil {
			f.err = w.define(ctx, c.rest, nextVersions())
		}
		f.awaitNotServed(ctx)
		f.configMap(ctx, live)
		if f.err == nil {
			succeeded()
		}
		return f.err
	}
}

// definitionRemover returns a step that creates a CRD and removes it by force. Its widgets have a finalizer, so they stay in etcd
// and must keep their dependents.
func (c *client) definitionRemover() step {
	w, succeeded := widgets(fmt.Sprintf("removed-%d.example.com", c.endpoint)), c.require("removed CRD", 1)
	return func(ctx context.Context) error {
		f := &family{client: c, widgets: w, err: w.define(ctx, c.rest, versions{true, true, noConversion})}
		live := f.widget(ctx, `"example.com/held"`)
		f.configMap(ctx, live)
		// Continue after an error, because an earlier step may have left the CRD terminating.
		for _, request := range []*rest.Request{c.rest.Delete(), c.rest.Patch(types.MergePatchType).Body([]byte(`{"metadata": {"finalizers": null}}`))} {
			if _, err := send(ctx, request.AbsPath(w.definitionPath())); err != nil && !apierrors.IsNotFound(err) {
				return err
			}
		}
		f.awaitNotServed(ctx)
		f.configMap(ctx, live)
		if f.err == nil {
			succeeded()
		}
		return f.err
	}
}

// family creates and deletes the related objects of one step. After the first error, its methods do nothing.
type family struct {
	*client
	widgets widgets
	err     error
}

func (f *family) configMap(ctx context.Context, owners ...history.Object) (object history.Object) {
	if f.err == nil {
		object, f.err = f.do(ctx, history.ConfigMaps, f.rest.Post().AbsPath(defaultConfigMapsPath).Body(metadata(f.uniqueName(), owners...)))
	}
	return object
}

// widget creates a widget as soon as its kind is served, when the garbage collector may not watch it yet.
func (f *family) widget(ctx context.Context, finalizers string, owners ...history.Object) history.Object {
	body := fmt.Appendf(nil, `{"apiVersion": "%s/v1", "kind": "Widget", "metadata": {"name": %q, "finalizers": [%s], "ownerReferences": [%s]}}`,
		f.widgets, f.uniqueName(), finalizers, references(owners))
	// The number of attempts is limited, because a delayed request of an earlier step can hide the kind again.
	for attempt := 0; f.err == nil; attempt++ {
		created, err := send(ctx, f.rest.Post().AbsPath(f.widgets.path()).Body(body))
		if err == nil {
			return f.decode(history.Resource(f.widgets), created)
		}
		if !apierrors.IsNotFound(err) || attempt == 500 {
			f.err = err
		}
		time.Sleep(10 * time.Millisecond)
	}
	return history.Object{}
}

func (f *family) awaitNotServed(ctx context.Context) {
	for attempt := 0; f.err == nil; attempt++ {
		_, err := send(ctx, f.rest.Get().AbsPath(f.widgets.path()).Param("limit", "1"))
		if apierrors.IsNotFound(err) {
			return
		}
		f.err = err
		if attempt == 500 {
			f.err = fmt.Errorf("%s is still served", f.widgets)
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// deleteOwner deletes an owner. The descendant must disappear too, unless the policy orphans it.
func (f *family) deleteOwner(ctx context.Context, path string, owner history.Object, policy metav1.DeletionPropagation, descendant history.Object) {
	affected := []history.Object{owner}
	if policy != metav1.DeletePropagationOrphan {
		affected = append(affected, descendant)
	}
	if f.err == nil {
		f.err = f.delete(ctx, f.rest.Delete().AbsPath(path, owner.Name).Param("propagationPolicy", string(policy)), affected...)
	}
}
