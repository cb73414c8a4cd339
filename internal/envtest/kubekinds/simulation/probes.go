// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"
	"k8s.io/kubernetes/pkg/probe"
)

// These are the kubelet's names for the probes, and the reason of their events.
const (
	startupProbe   = "Startup"
	readinessProbe = "Readiness"
	livenessProbe  = "Liveness"
	unhealthy      = "Unhealthy"
)

// brokenProbe names a port that its container lacks. A kubelet discards its results, so it never succeeds and never causes a restart.
type brokenProbe struct{ kind, container, message string }

func (p brokenProbe) preventsReadiness() bool { return p.kind != livenessProbe }

func brokenProbes(pod *corev1.Pod) (broken []brokenProbe) {
	for _, container := range containersOf(pod) {
		check := func(kind string, p *corev1.Probe) {
			if err := checkProbePort(p, &container); err != nil {
				broken = append(broken, brokenProbe{kind, container.Name, fmt.Sprintf("%s probe errored and resulted in unknown state: %v", kind, err)})
			}
		}
		check(startupProbe, container.StartupProbe)
		check(readinessProbe, container.ReadinessProbe)
		check(livenessProbe, container.LivenessProbe)
	}
	return broken
}

func checkProbePort(p *corev1.Probe, container *corev1.Container) (err error) {
	switch {
	case p == nil:
	case p.HTTPGet != nil:
		_, err = probe.ResolveContainerPort(p.HTTPGet.Port, container)
	case p.TCPSocket != nil:
		_, err = probe.ResolveContainerPort(p.TCPSocket.Port, container)
	}
	return err
}

// checkStartup finds the unknown ports that keep containers from running: in a sidecar's startup probe, and in a postStart hook.
func checkStartup(pod *corev1.Pod) *obstacle {
	for _, p := range brokenProbes(pod) {
		if p.kind == startupProbe && slices.ContainsFunc(pod.Spec.InitContainers, func(c corev1.Container) bool { return c.Name == p.container }) {
			return &obstacle{reason: "PodInitializing", message: p.message, event: unhealthy}
		}
	}
	for _, container := range containersOf(pod) {
		if hooks := container.Lifecycle; hooks != nil && hooks.PostStart != nil && hooks.PostStart.HTTPGet != nil {
			if _, err := probe.ResolveContainerPort(hooks.PostStart.HTTPGet.Port, &container); err != nil {
				return &obstacle{reason: "PostStartHookError", message: err.Error(), event: "FailedPostStartHook", container: container.Name}
			}
		}
	}
	return nil
}

// showProbes changes the status of a NotReady pod, so that only the containers with broken probes are not ready.
func showProbes(status *corev1.PodStatus, probes []brokenProbe) {
	var names []string
	var cause string
	for _, containers := range [][]corev1.ContainerStatus{status.InitContainerStatuses, status.ContainerStatuses} {
		for i := range containers {
			container := &containers[i]
			first := slices.IndexFunc(probes, func(p brokenProbe) bool { return p.container == container.Name && p.preventsReadiness() })
			container.Ready = first < 0
			if !container.Ready {
				container.Started = new(probes[first].kind != startupProbe)
				names = append(names, container.Name)
				cause = probes[first].message
			}
		}
	}
	showUnready(status, names)
	// A kubelet gives the cause only in an Event, which can arrive after the summary.
	_, condition := podutil.GetPodCondition(status, corev1.ContainersReady)
	condition.Message += "; " + cause
}
