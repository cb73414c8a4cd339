// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testserver

import (
	"fmt"
	"net/http"
	"testing"
)

// TemplateGeneration is the annotation that exposes a DaemonSet's internal spec.templateGeneration field.
const TemplateGeneration = "deprecated.daemonset.template.generation"

// DaemonSetsPath returns the path of a namespace's DaemonSets.
func DaemonSetsPath(namespace string) string {
	return "/apis/apps/v1/namespaces/" + namespace + "/daemonsets"
}

// DaemonSetPath returns the path of a DaemonSet.
func DaemonSetPath(namespace, name string) string { return DaemonSetsPath(namespace) + "/" + name }

// RevisionsPath returns the path of a namespace's ControllerRevisions.
func RevisionsPath(namespace string) string {
	return "/apis/apps/v1/namespaces/" + namespace + "/controllerrevisions"
}

// DaemonSet returns a minimal valid DaemonSet with the mutations applied.
func DaemonSet(t *testing.T, name string, changes ...Mutation) map[string]any {
	t.Helper()
	return Mutate(t, FromYAML(t, `
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: `+name+`}
spec:
  selector: {matchLabels: {app: x}}
  template:
    metadata: {labels: {app: x}}
    spec: {containers: [{name: c, image: 'img:1'}]}
`), changes...)
}

// CreateDaemonSet builds an object with [DaemonSet] and creates it on the server.
func CreateDaemonSet(t *testing.T, namespace, name string, changes ...Mutation) Response {
	t.Helper()
	return MustSend(t, Request{Method: http.MethodPost, Path: DaemonSetsPath(namespace), Body: DaemonSet(t, name, changes...)}, http.StatusCreated)
}

// DaemonSetNotFound returns the error for a missing DaemonSet.
func DaemonSetNotFound(name string) Failure {
	return Failure{
		Code: http.StatusNotFound, Reason: "NotFound", Message: fmt.Sprintf("daemonsets.apps %q not found", name),
		Details: "{name: " + name + ", group: apps, kind: daemonsets}",
	}
}
