// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// availability checks that kube-apiserver can reach Pinnace through each APIService, and reports the cause if not.
func availability(ctx context.Context, insp *inspection) ([]Finding, error) {
	services, err := insp.ownAPIServices(ctx)
	if err != nil {
		return nil, err
	}
	var out []Finding
	stale := insp.stale(ctx, services)
	if len(stale) > 0 {
		out = append(out, Finding{
			Status: Warning, Message: fmt.Sprintf("Pinnace has just started, and kube-apiserver has not yet rechecked %s", joinNames(stale)),
			Remedy: "try again in a minute",
		})
	}
	for _, o := range outages(slices.DeleteFunc(slices.Clone(services), func(s apiService) bool { return slices.Contains(stale, s.Name) })) {
		o = insp.refine(ctx, o)
		out = append(out, Finding{
			Status: Problem, Message: fmt.Sprintf("%s cannot be reached, which blocks namespace deletion: %s", joinNames(o.names), o.what),
			Remedy: o.remedy, Command: o.command,
		})
	}
	if available := availableNames(services); len(available) > 0 {
		message := "kube-apiserver reaches Pinnace"
		if len(available) < len(services) {
			message += " for " + joinNames(available)
		}
		out = append(out, Finding{Status: OK, Message: message})
	}
	return out, nil
}

// recheckInterval is how long kube-apiserver can take to recheck an unavailable APIService, including the check itself.
const recheckInterval = 75 * time.Second

// stale returns the APIServices that were marked unavailable before Pinnace started and may not have been rechecked yet.
func (insp *inspection) stale(ctx context.Context, services []apiService) []string {
	started := insp.lastStarted(ctx, services)
	if time.Now().Add(insp.clockOffset).Sub(started) > recheckInterval {
		return nil
	}
	var out []string
	for _, s := range services {
		if c := s.available(); !s.isAvailable() && !c.LastTransitionTime.IsZero() && !started.Before(c.LastTransitionTime.Time) {
			out = append(out, s.Name)
		}
	}
	return out
}

// lastStarted returns the latest time at which one of Pinnace's APIServices became available or one of its pods became ready.
func (insp *inspection) lastStarted(ctx context.Context, services []apiService) time.Time {
	var out time.Time
	for _, s := range services {
		if at := s.available().LastTransitionTime.Time; s.isAvailable() && at.After(out) {
			out = at
		}
	}
	// If the pods cannot be listed, use only the APIService conditions.
	pods, _ := insp.pods(ctx)
	for _, pod := range pods {
		for _, c := range pod.Status.Conditions {
			if c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue && c.LastTransitionTime.After(out) {
				out = c.LastTransitionTime.Time
			}
		}
	}
	return out
}

// namespaces checks for unavailable APIServices of other servers, because they prevent namespace deletion from finishing.
func namespaces(ctx context.Context, insp *inspection) ([]Finding, error) {
	all, err := insp.apiServices(ctx)
	if err != nil {
		return nil, err
	}
	var out []Finding
	for _, o := range outages(slices.DeleteFunc(slices.Clone(all), func(s apiService) bool { return insp.pointsToService(&s) })) {
		out = append(out, Finding{
			Status: Warning, Message: fmt.Sprintf("namespace deletion is blocked while %s cannot be reached: %s", joinNames(o.names), o.what),
			Remedy: "restore its server, or delete the APIService", Command: deleteCommand(o.names),
		})
	}
	if len(out) == 0 {
		out = append(out, Finding{Status: OK, Message: "no other APIService blocks namespace deletion"})
	}
	return out, nil
}

func availableNames(services []apiService) []string {
	var out []string
	for _, s := range services {
		if s.isAvailable() {
			out = append(out, s.Name)
		}
	}
	return out
}

// outage is a set of APIServices that are unavailable for the same cause.
type outage struct {
	names []string
	cause
	command string
}

// cause explains why an APIService is unavailable and how to fix it.
type cause struct {
	what, remedy string
	do           action
}

// action is what the user should do next. It selects the kubectl command to suggest.
type action int

const (
	noCommand action = iota
	showPods
	deleteAPIServices
	allowTraffic
)

// outages groups unavailable APIServices by cause, because one fault in a server affects all of its APIServices.
func outages(services []apiService) []outage {
	var out []outage
	for _, s := range services {
		if s.Spec.Service == nil || s.isAvailable() {
			continue
		}
		c := diagnose(&s)
		i := slices.IndexFunc(out, func(o outage) bool { return o.cause == c })
		if i < 0 {
			i, out = len(out), append(out, outage{cause: c})
		}
		out[i].names = append(out[i].names, s.Name)
		switch c.do {
		case showPods:
			out[i].command = fmt.Sprintf("kubectl --namespace %s get pods,events", s.Spec.Service.Namespace)
		case deleteAPIServices:
			out[i].command = deleteCommand(out[i].names)
		case noCommand, allowTraffic:
		}
	}
	return out
}

func deleteCommand(apiServices []string) string {
	return "kubectl delete apiservice " + strings.Join(apiServices, " ")
}

// diagnose explains why an APIService is unavailable. The reasons and messages come from
// k8s.io/kube-aggregator/pkg/controllers/status/remote.
func diagnose(s *apiService) cause {
	switch c := s.available(); c.Reason {
	case "ServiceNotFound":
		return cause{"there is no Service " + s.destination(), "restore the Service, or delete the APIServices", deleteAPIServices}
	case "ServicePortError":
		return cause{
			fmt.Sprintf("Service %s has no port %d", s.destination(), s.port()),
			"set one of its ports in spec.service.port of the APIService", noCommand,
		}
	case "EndpointsNotFound", "MissingEndpoints":
		return cause{fmt.Sprintf("no pod behind Service %s is ready", s.destination()), "check the pods", showPods}
	case "FailedDiscoveryCheck":
		return discoveryFailure(c.Message)
	default:
		return cause{c.Message, "try again in a minute", noCommand}
	}
}

const allowTrafficRemedy = "allow traffic from kube-apiserver to the server's port in firewalls and NetworkPolicies"

// refusedDiscovery matches the FailedDiscoveryCheck message for a server that responds, but is not ready.
const refusedDiscovery = `bad status( from \S+)? 503`

// discoveryFailure explains a FailedDiscoveryCheck message, and appends the original error.
func discoveryFailure(message string) cause {
	message = regexp.MustCompile(`^failing or missing response from \S+: (Get "\S+": )?`).ReplaceAllString(message, "")
	message = regexp.MustCompile(` (from|for) https?://[^ ]+`).ReplaceAllString(trimX509Hint(message), "")
	for _, f := range []struct {
		pattern string
		cause
	}{
		{`unknown authority`, cause{"kube-apiserver does not trust the certificate", "see the certificate check", noCommand}},
		{`valid for`, cause{"the certificate is for another name", "see the certificate check", noCommand}},
		{`expired or is not yet valid`, cause{"the certificate has expired, or is not valid yet", "see the certificate check", noCommand}},
		{`connection refused`, cause{"the connection is refused", "check that the server is running", showPods}},
		{`timeout|timed out|deadline exceeded`, cause{"the request timed out", allowTrafficRemedy, allowTraffic}},
		{`no route to host|network is unreachable|Address is not allowed`, cause{
			"there is no route to the server", allowTrafficRemedy, allowTraffic,
		}},
		{`unsupported service type "ExternalName"`, cause{
			"kube-apiserver has --enable-aggregator-routing, and so connects only to endpoints, which an ExternalName Service lacks",
			"replace it with a ClusterIP Service that has the APIServices' port and no selector, and add an EndpointSlice with the server's port " +
				"and an IP address other than loopback; or start kube-apiserver without that flag", noCommand,
		}},
		{`bad status 40[13]`, cause{"the server does not trust kube-apiserver as its front proxy", "see the front-proxy check", noCommand}},
		{`bad status 404`, cause{"the server does not serve this API group", "start it with the matching --api-group-suffix, or delete the APIServices", deleteAPIServices}},
		{refusedDiscovery, cause{"the server is not ready", "check its storage and its log", showPods}},
	} {
		if regexp.MustCompile(f.pattern).MatchString(message) {
			f.what += " (" + message + ")"
			return f.cause
		}
	}
	return cause{message, "check that the server is running", showPods}
}

func trimX509Hint(message string) string {
	message, _, _ = strings.Cut(message, " (possibly because of ")
	return message
}
