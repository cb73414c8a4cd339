// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"maps"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pinnace-io/pinnace/pkg/envtest/allkinds"
)

func TestRollingUpdate(t *testing.T) {
	t.Parallel()
	config, c := startServer(t)
	startOperator(t, config)
	agent := newAgent()
	agent.Spec.Image = "old"
	deploy(t, c, agent)
	awaitPods(t, c, map[string]int{"old Running": 3})

	// While new pods do not start, the update stops at maxUnavailable.
	startPodsAs(t, c, allkinds.PodPending)
	agent.Spec.Image = "new"
	must(t, c.Update(t.Context(), agent))
	awaitPods(t, c, map[string]int{"old Running": 2, "new Pending": 1})
	agent.Spec.MaxUnavailable = 2
	must(t, c.Update(t.Context(), agent))
	awaitPods(t, c, map[string]int{"old Running": 1, "new Pending": 2})

	startPodsAs(t, c, allkinds.PodReady)
	awaitPods(t, c, map[string]int{"new Running": 3})
}

// startPodsAs selects the state of the pods that have not started yet, on all nodes.
func startPodsAs(t *testing.T, c client.Client, state string) {
	t.Helper()
	nodes := &corev1.NodeList{}
	must(t, c.List(t.Context(), nodes))
	for _, node := range nodes.Items {
		node.Annotations = map[string]string{allkinds.PodStateAnnotation: state}
		must(t, c.Update(t.Context(), &node))
	}
}

// awaitPods waits for the given number of pods with each image and phase, and checks that the rollout stops there.
func awaitPods(t *testing.T, c client.Client, want map[string]int) {
	t.Helper()
	check := func() error {
		pods, got := &corev1.PodList{}, map[string]int{}
		must(t, c.List(t.Context(), pods))
		for _, pod := range pods.Items {
			got[pod.Spec.Containers[0].Image+" "+string(pod.Status.Phase)]++
		}
		if !maps.Equal(got, want) {
			return fmt.Errorf("got the pods %v, want %v", got, want)
		}
		return nil
	}
	eventually(t, check)
	time.Sleep(200 * time.Millisecond)
	must(t, check())
}
