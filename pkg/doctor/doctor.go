// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package doctor looks at a Pinnace behind a kube-apiserver from outside, as any client, and says what is wrong and how to mend
// it. It changes nothing. A check is a function in the list that checks returns.
package doctor

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
)

// Status says how a check went.
type Status string

// All that a check can come to. Skipped means that it could not look, most often because the user may not.
const (
	OK      Status = "ok"
	Warning Status = "warning"
	Problem Status = "problem"
	Skipped Status = "skipped"
)

// Finding is what a check has to say: one line.
type Finding struct {
	Check   string `json:"check"`
	Status  Status `json:"status"`
	Message string `json:"message"`
	// Remedy says what to do, and Command does it, as far as a command can.
	Remedy  string `json:"remedy,omitempty"`
	Command string `json:"command,omitempty"`
}

// Report is all that was found.
type Report struct {
	// Service is the one that was looked at, namespace/name.
	Service string `json:"service"`
	// Problems, Warnings and Skipped are how many findings there are of each.
	Problems int       `json:"problems"`
	Warnings int       `json:"warnings"`
	Skipped  int       `json:"skipped"`
	Findings []Finding `json:"checks"`
}

func newReport(service string, findings []Finding) Report {
	out := Report{Service: service, Findings: findings}
	for _, f := range findings {
		switch f.Status {
		case Problem:
			out.Problems++
		case Warning:
			out.Warnings++
		case Skipped:
			out.Skipped++
		case OK:
		}
	}
	return out
}

// Config says which installation is looked at.
type Config struct {
	// Service is the one by which kube-apiserver reaches Pinnace.
	Service types.NamespacedName
	// ServingSecret is the name of the Secret, in the namespace of the Service, that Pinnace keeps its certificate in.
	ServingSecret string
	// GroupSuffix is that of the served groups, as Pinnace was given it. Empty means to go by the APIServices that lead to the
	// Service.
	GroupSuffix string
	// Timeout is how long a check may take.
	Timeout time.Duration
}

// Clients are how the checks ask.
type Clients struct {
	Kube  kubernetes.Interface
	Paths Getter
}

// check is one line of a report; more when it finds several things wrong, and none where there is nothing to look at.
type check struct {
	name string
	// look returns what it has found, with an error for what it could not look at.
	look func(ctx context.Context, v *visit) ([]Finding, error)
}

// checks are in the order in which one fault leads to the next.
func checks() []check {
	return []check{
		{"host", hostReadiness},
		{"takeover", takeover},
		{"registration", registration},
		{"availability", availability},
		{"certificate", certificate},
		{"front-proxy", frontProxy},
		{"permissions", permissions},
		{"discovery", discovery},
		{"storage", storage},
		{"clock", clocks},
		{"namespaces", namespaces},
		{"kinds", kinds},
	}
}

// Examine does all checks, one after the other. Without an answer of kube-apiserver there is only the one that says so.
func Examine(ctx context.Context, clients Clients, config Config) Report {
	v := &visit{Clients: clients, Config: config}
	out := check{"cluster", cluster}.do(ctx, v)
	if out[0].Status == Problem {
		return newReport(config.Service.String(), out)
	}
	for _, c := range checks() {
		out = append(out, c.do(ctx, v)...)
	}
	return newReport(config.Service.String(), out)
}

func (c check) do(ctx context.Context, v *visit) []Finding {
	ctx, cancel := context.WithTimeout(ctx, v.Timeout)
	defer cancel()
	out, err := c.look(ctx, v)
	switch {
	case apierrors.IsForbidden(err):
		message := err.Error()
		if _, what, found := strings.Cut(message, " cannot "); found {
			message = "you cannot " + what
		}
		out = append(out, Finding{Status: Skipped, Message: message})
	case errors.Is(err, context.DeadlineExceeded):
		out = append(out, Finding{Status: Skipped, Message: fmt.Sprintf("no answer within %s: %v", v.Timeout, err), Remedy: "try again with a longer --timeout"})
	case err != nil:
		out = append(out, Finding{Status: Skipped, Message: "could not look: " + err.Error()})
	}
	for i := range out {
		out[i].Check = c.name
	}
	return out
}

// cluster looks whether there is a kube-apiserver to ask.
func cluster(ctx context.Context, v *visit) ([]Finding, error) {
	var version struct{ GitVersion string }
	answer, err := v.read(ctx, "/version", &version)
	if err != nil {
		return []Finding{{Status: Problem, Message: "kube-apiserver can't be asked: " + err.Error(), Remedy: "see whether the kubeconfig is the right one"}}, nil
	}
	if strings.Contains(version.GitVersion, "+pinnace-") {
		return []Finding{{
			Status: Problem, Message: fmt.Sprintf("this is a standalone Pinnace (%s), not a cluster with one behind it", version.GitVersion),
			Remedy: "set --kubeconfig or $KUBECONFIG to that of the cluster; a standalone one needs no doctor: it says itself what is wrong when it starts",
		}}, nil
	}
	v.ahead = answer.ahead().middle()
	return []Finding{{Status: OK, Message: "kube-apiserver " + version.GitVersion + " answers"}}, nil
}
