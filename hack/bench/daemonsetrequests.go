// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/yaml"
)

//go:embed testdata/nodeagent.yaml
var nodeAgent []byte

// Both manifests have this name, and this tag in the image of their first container.
const (
	manifestName = "node-agent"
	manifestTag  = "3.4.1"
)

// readManifests returns the DaemonSets as compact JSON, which is what kubectl and client-go send.
func readManifests() (map[subject]string, error) {
	var compact bytes.Buffer
	compactErr := json.Compact(&compact, daemonSetBody(manifestName, 0, manifestTag))
	agent, err := yaml.ToJSON(nodeAgent)
	return map[subject]string{small: compact.String(), realistic: string(agent)}, errors.Join(compactErr, err)
}

func (s *side) manifest(size subject, name, tag string) []byte {
	replacer := strings.NewReplacer(`"apps/v1"`, `"`+s.groups.apps+`/v1"`, manifestName, name, "/agent:"+manifestTag, "/agent:"+tag)
	return []byte(replacer.Replace(s.manifests[size]))
}

// nextTag returns an image tag that the object has not had.
func (o *object) nextTag() string {
	o.changes++
	return "3.5." + strconv.Itoa(o.changes)
}

// createDaemonSet is "kubectl create".
func createDaemonSet(o *object) (request, error) {
	return request{method: http.MethodPost, path: o.collection() + "?fieldManager=kubectl-create&fieldValidation=Strict",
		contentType: jsonType, accept: jsonType, body: o.side.manifest(o.subject, o.name, manifestTag)}, nil
}

// applyDaemonSet is "kubectl apply --server-side".
func applyDaemonSet(o *object) (request, error) { return applyWithTag(o, manifestTag), nil }

func applyImage(o *object) (request, error) { return applyWithTag(o, o.nextTag()), nil }

func applyWithTag(o *object, tag string) request {
	return request{method: http.MethodPatch, path: o.path() + "?fieldManager=kubectl&fieldValidation=Strict&force=false",
		contentType: applyType, accept: jsonType, body: o.side.manifest(o.subject, o.name, tag)}
}

// patchImage is "kubectl set image".
func patchImage(o *object) (request, error) {
	var set appsv1.DaemonSet
	if err := json.Unmarshal([]byte(o.side.manifests[o.subject]), &set); err != nil {
		return request{}, err
	}
	containers := set.Spec.Template.Spec.Containers
	var order []string
	for _, c := range containers {
		order = append(order, fmt.Sprintf(`{"name":%q}`, c.Name))
	}
	body := fmt.Appendf(nil, `{"spec":{"template":{"spec":{"$setElementOrder/containers":[%s],"containers":[{"image":%q,"name":%q}]}}}}`,
		strings.Join(order, ","), withTag(containers[0].Image, o.nextTag()), containers[0].Name)
	return request{method: http.MethodPatch, path: o.path() + "?fieldManager=kubectl-set",
		contentType: "application/strategic-merge-patch+json", accept: jsonType, body: body}, nil
}

// updateImage is an operator's call of client-go's Update.
func updateImage(o *object) (request, error) {
	var set appsv1.DaemonSet
	return o.update(&set, "", "operator", func() error {
		pod := &set.Spec.Template.Spec
		old, tag := pod.Containers[0].Image, o.nextTag()
		for _, containers := range [][]corev1.Container{pod.InitContainers, pod.Containers} {
			for i := range containers {
				if containers[i].Image == old {
					containers[i].Image = withTag(old, tag)
				}
			}
		}
		return nil
	})
}

// updateDaemonSetStatus is the DaemonSet controller's call of UpdateStatus when a pod's readiness changes.
func updateDaemonSetStatus(o *object) (request, error) { return reportStatus(o, true) }

// firstDaemonSetStatus is unconditional, because aggregated mode may have added a condition since the creation.
func firstDaemonSetStatus(o *object) (request, error) { return reportStatus(o, false) }

func reportStatus(o *object, conditional bool) (request, error) {
	const nodes = 100
	var set appsv1.DaemonSet
	return o.update(&set, "/status", "kube-controller-manager", func() error {
		if !conditional {
			set.ResourceVersion = ""
		}
		ready := set.Status.NumberReady%(nodes-1) + 1
		set.Status = appsv1.DaemonSetStatus{
			ObservedGeneration: set.Generation, DesiredNumberScheduled: nodes, CurrentNumberScheduled: nodes, UpdatedNumberScheduled: nodes,
			NumberReady: ready, NumberAvailable: ready, NumberUnavailable: nodes - ready,
		}
		return nil
	})
}

func withTag(image, tag string) string {
	repository, _, _ := strings.Cut(image, ":")
	return repository + ":" + tag
}
