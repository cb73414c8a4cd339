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

// availability looks whether kube-apiserver sends requests to Pinnace, and why not.
func availability(ctx context.Context, v *visit) ([]Finding, error) {
	services, err := v.ours(ctx)
	if err != nil {
		return nil, err
	}
	var out []Finding
	stale := v.stale(ctx, services)
	if len(stale) > 0 {
		out = append(out, Finding{
			Status: Warning, Message: fmt.Sprintf("Pinnace has just started, and kube-apiserver has not yet rechecked %s", list(stale)),
			Remedy: "try again in a minute",
		})
	}
	for _, o := range outages(slices.DeleteFunc(slices.Clone(services), func(s apiService) bool { return slices.Contains(stale, s.Name) })) {
		out = append(out, Finding{
			Status: Problem, Message: fmt.Sprintf("%s cannot be reached, which blocks namespace deletion: %s", list(o.names), o.what),
			Remedy: o.remedy, Command: o.command,
		})
	}
	if works := working(services); len(works) > 0 {
		message := "kube-apiserver reaches Pinnace"
		if len(works) < len(services) {
			message += " for " + list(works)
		}
		out = append(out, Finding{Status: OK, Message: message})
	}
	return out, nil
}

// lookAgain is how long kube-apiserver may take to look again at an APIService that it has found unavailable, with some seconds for
// the look itself.
const lookAgain = 75 * time.Second

// stale returns the names of those that kube-apiserver has found unavailable before Pinnace came, and may not have looked at since.
func (v *visit) stale(ctx context.Context, services []apiService) []string {
	came := v.came(ctx, services)
	if time.Now().Add(v.ahead).Sub(came) > lookAgain {
		return nil
	}
	var out []string
	for _, s := range services {
		if c := s.available(); !s.works() && !c.LastTransitionTime.IsZero() && !came.Before(c.LastTransitionTime.Time) {
			out = append(out, s.Name)
		}
	}
	return out
}

// came is the last time that Pinnace was seen to begin to answer: by kube-apiserver for one of its groups, or by a kubelet.
func (v *visit) came(ctx context.Context, services []apiService) time.Time {
	var out time.Time
	for _, s := range services {
		if at := s.available().LastTransitionTime.Time; s.works() && at.After(out) {
			out = at
		}
	}
	// Without pods, or the permission to see them, there is what kube-apiserver knows.
	pods, _ := v.behind(ctx)
	for _, pod := range pods {
		for _, c := range pod.Status.Conditions {
			if c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue && c.LastTransitionTime.After(out) {
				out = c.LastTransitionTime.Time
			}
		}
	}
	return out
}

// namespaces looks for APIServices of others that don't work: the deletion of a namespace ends when every group could be asked
// for what is left in it.
func namespaces(ctx context.Context, v *visit) ([]Finding, error) {
	all, err := v.apiServices(ctx)
	if err != nil {
		return nil, err
	}
	var out []Finding
	for _, o := range outages(slices.DeleteFunc(slices.Clone(all), func(s apiService) bool { return v.leadsHere(&s) })) {
		out = append(out, Finding{
			Status: Warning, Message: fmt.Sprintf("namespace deletion is blocked while %s cannot be reached: %s", list(o.names), o.what),
			Remedy: "restore its server, or delete the APIService", Command: removal(o.names),
		})
	}
	if len(out) == 0 {
		out = append(out, Finding{Status: OK, Message: "no other APIService blocks namespace deletion"})
	}
	return out, nil
}

func working(services []apiService) []string {
	var out []string
	for _, s := range services {
		if s.works() {
			out = append(out, s.Name)
		}
	}
	return out
}

// outage is what APIServices suffer from that don't work.
type outage struct {
	names []string
	cause
	command string
}

// cause is what is wrong, and what to do about it.
type cause struct {
	what, remedy string
	do           action
}

// action is the kind of a command that helps.
type action int

const (
	nothing action = iota
	look           // at the pods
	remove         // the APIServices
)

// outages returns one for each cause: what is wrong with a server is wrong with all its groups.
func outages(services []apiService) []outage {
	var out []outage
	for _, s := range services {
		if s.Spec.Service == nil || s.works() {
			continue
		}
		c := diagnose(&s)
		i := slices.IndexFunc(out, func(o outage) bool { return o.cause == c })
		if i < 0 {
			i, out = len(out), append(out, outage{cause: c})
		}
		out[i].names = append(out[i].names, s.Name)
		switch c.do {
		case look:
			out[i].command = fmt.Sprintf("kubectl --namespace %s get pods,events", s.Spec.Service.Namespace)
		case remove:
			out[i].command = removal(out[i].names)
		case nothing:
		}
	}
	return out
}

func removal(apiServices []string) string {
	return "kubectl delete apiservice " + strings.Join(apiServices, " ")
}

// diagnose says in words why an APIService isn't available. Reasons and messages are those of the aggregator
// (k8s.io/kube-aggregator/pkg/controllers/status/remote).
func diagnose(s *apiService) cause {
	switch c := s.available(); c.Reason {
	case "ServiceNotFound":
		return cause{"there is no Service " + s.destination(), "restore the Service, or delete the APIServices", remove}
	case "ServicePortError":
		return cause{
			fmt.Sprintf("Service %s has no port %d", s.destination(), s.Spec.Service.Port),
			"set one of its ports in spec.service.port of the APIService", nothing,
		}
	case "EndpointsNotFound", "MissingEndpoints":
		return cause{fmt.Sprintf("no pod behind Service %s is ready", s.destination()), "check the pods", look}
	case "FailedDiscoveryCheck":
		return failed(c.Message)
	default:
		return cause{c.Message, "try again in a minute", nothing}
	}
}

// failed says in words why a request of the aggregator has failed, and keeps its own.
func failed(message string) cause {
	message = regexp.MustCompile(`^failing or missing response from \S+: (Get "\S+": )?`).ReplaceAllString(message, "")
	message = regexp.MustCompile(` (from|for) https?://[^ ]+`).ReplaceAllString(plain(message), "")
	for _, f := range []struct {
		pattern string
		cause
	}{
		{`unknown authority`, cause{"kube-apiserver does not trust the certificate", "see the certificate check", nothing}},
		{`valid for`, cause{"the certificate is for another name", "see the certificate check", nothing}},
		{`expired or is not yet valid`, cause{"the certificate has expired, or is not valid yet", "see the certificate check", nothing}},
		{`connection refused`, cause{"the connection is refused", "check that the server is running", look}},
		{`timeout|timed out|deadline exceeded`, cause{"the request timed out", "allow traffic from kube-apiserver to the pods in firewalls and NetworkPolicies", nothing}},
		{`bad status 40[13]`, cause{"the server does not trust kube-apiserver as its front proxy", "see the front-proxy check", nothing}},
		{`bad status 404`, cause{"the server does not serve this API group", "start it with the matching --api-group-suffix, or delete the APIServices", remove}},
	} {
		if regexp.MustCompile(f.pattern).MatchString(message) {
			f.what += " (" + message + ")"
			return f.cause
		}
	}
	return cause{message, "check that the server is running", look}
}

// plain leaves out what crypto/x509 guesses.
func plain(message string) string {
	message, _, _ = strings.Cut(message, " (possibly because of ")
	return message
}
