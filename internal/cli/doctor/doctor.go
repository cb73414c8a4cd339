// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"

	"github.com/pinnace-io/pinnace/internal/pki/rollback"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/registry"
)

// Status is the result of a check.
type Status string

// These are the possible results of a check. Skipped means that the check could not run, usually for lack of permission.
const (
	OK      Status = "ok"
	Warning Status = "warning"
	Problem Status = "problem"
	Skipped Status = "skipped"
)

// Finding is one line of a report.
type Finding struct {
	Check   string `json:"check"`
	Status  Status `json:"status"`
	Message string `json:"message"`
	// Remedy says how to fix the problem. Command, if set, is a shell command that fixes it or helps to investigate.
	Remedy  string `json:"remedy,omitempty"`
	Command string `json:"command,omitempty"`
	// Objects has the full list for a summary of missing sources, as namespace/name.
	Objects []string `json:"objects,omitempty"`
}

// Report holds the findings of all checks.
type Report struct {
	// Service is the namespace/name of Pinnace's Service.
	Service string `json:"service"`
	// Problems, Warnings and Skipped count the findings with each status.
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

// Config identifies the installation to check.
type Config struct {
	// Service is the Service through which kube-apiserver reaches Pinnace.
	Service types.NamespacedName
	// FindService looks for a Service of that name in other namespaces, if no APIService points to Service.
	FindService bool
	// ServingSecret is the name of the Secret that holds the serving certificate, in the Service's namespace.
	ServingSecret string
	// GroupSuffix is the server's --api-group-suffix. If empty, it is inferred from the Service's APIServices, or else its pods.
	GroupSuffix string
	// Timeout is how long a check may take.
	Timeout time.Duration
	// Server describes a custom server. Nil means Pinnace itself.
	Server *Server
}

// Clients are the API clients that the checks use.
type Clients struct {
	Kube  kubernetes.Interface
	Paths Getter
}

// check is one diagnostic, such as "availability". It produces no findings if it does not apply to the installation.
type check struct {
	name string
	// run returns the findings, and an error if the check could not be completed.
	run func(ctx context.Context, insp *inspection) ([]Finding, error)
}

// checks returns all checks, ordered so that a cause is reported before its effects.
func checks() []check {
	return []check{
		{"host", hostReadiness},
		{"registration", findHelmRelease},
		{"takeover", takeover},
		{"registration", registration},
		{"availability", availability},
		{"readiness", readiness},
		{"certificate", certificate},
		{"front-proxy", frontProxy},
		{"permissions", permissions},
		{"flow-control", priorityLevels},
		{"policies", policies},
		{"webhooks", authorWebhooks},
		{"discovery", discovery},
		{"etcd", bundledEtcd},
		{"etcd-tls", etcdCertificates},
		{"placement", placement},
		{"storage", storage},
		{"backup", scheduledBackups},
		{"signers", signersConfig},
		{"authorities", authorities},
		{"grants", grants},
		{"signing", signing},
		{"native-csrs", nativeCSRs},
		{"pod-certificates", podCertificates},
		{"daemonsets", projectedDaemonSets},
		{"clock", clocks},
		{"namespaces", namespaces},
		{"leftovers", leftoverObjects},
		{"kinds", kinds},
	}
}

// standaloneChecks returns none for a custom server without the built-in APIs, which has neither CAs nor grants.
func standaloneChecks(server *Server) []check {
	if !slices.ContainsFunc(server.groups(), func(g registry.Group) bool { return g.Name == pkiv1alpha1.GroupName }) {
		return nil
	}
	return []check{{"authorities", standaloneAuthorities}, {"grants", standaloneGrants}}
}

// Examine runs all checks in order. If kube-apiserver is unreachable, the report has only that finding.
func Examine(ctx context.Context, clients Clients, config Config) Report {
	insp := &inspection{Clients: clients, Config: config}
	out := check{"cluster", cluster}.do(ctx, insp)
	if out[0].Status != Problem && config.FindService && !insp.standalone {
		out = append(out, check{"registration", findService}.do(ctx, insp)...)
	}
	if out[len(out)-1].Status != Problem && !insp.standalone {
		out = append(out, check{"registration", findStandaloneRelease}.do(ctx, insp)...)
	}
	if out[len(out)-1].Status == Problem {
		return newReport(config.Service.String(), out)
	}
	remaining := checks()
	if insp.standalone {
		remaining = standaloneChecks(config.Server)
	} else if insp.statefulSet != nil {
		remaining = standaloneReleaseChecks()
	}
	for _, c := range remaining {
		out = append(out, c.do(ctx, insp)...)
	}
	return newReport(insp.Service.String(), out)
}

func (c check) do(ctx context.Context, insp *inspection) []Finding {
	ctx, cancel := context.WithTimeout(ctx, insp.Timeout)
	defer cancel()
	out, err := c.run(ctx, insp)
	switch {
	case apierrors.IsForbidden(err):
		message := err.Error()
		if _, what, found := strings.Cut(message, " cannot "); found {
			message = "you cannot " + what
		}
		out = append(out, Finding{Status: Skipped, Message: message})
	case errors.Is(err, context.DeadlineExceeded):
		out = append(out, Finding{Status: Skipped, Message: fmt.Sprintf("no response within %s: %v", insp.Timeout, err), Remedy: "try again with a longer --timeout"})
	case err != nil:
		out = append(out, Finding{Status: Skipped, Message: "check failed: " + err.Error()})
	}
	for i := range out {
		out[i].Check = c.name
		insp.Server.rename(&out[i])
	}
	return out
}

// hasAPIServices tells a test server that hosts an extension API server from a standalone server.
func hasAPIServices(ctx context.Context, insp *inspection) bool {
	var list struct{ Items []struct{} }
	_, err := insp.read(ctx, "/apis/apiregistration.k8s.io/v1/apiservices", &list)
	return err == nil && len(list.Items) > 0
}

// cluster checks that the kubeconfig points to a reachable kube-apiserver.
func cluster(ctx context.Context, insp *inspection) ([]Finding, error) {
	var version struct{ GitVersion string }
	response, err := insp.read(ctx, "/version", &version)
	if apierrors.IsUnauthorized(err) {
		return []Finding{{
			Status: Problem, Message: "the API server rejects your credentials: " + err.Error(),
			Remedy: "they may be expired or revoked. For a pod's token, run doctor with the cluster's kubeconfig. " +
				"If a standalone server was restored, " + rollback.LoginsNotice,
		}}, nil
	} else if err != nil {
		return []Finding{{
			Status: Problem, Message: "cannot reach the API server: " + err.Error(),
			Remedy: "check that it is running, and that the kubeconfig's context names it",
		}}, nil
	}
	insp.clockOffset = response.clockOffset().middle()
	insp.standalone = strings.Contains(version.GitVersion, "+pinnace-") && !hasAPIServices(ctx, insp)
	if insp.standalone {
		return []Finding{{
			Status: Skipped, Message: fmt.Sprintf("this is a standalone Pinnace (%s), so only its CAs and grants are checked", version.GitVersion),
			Remedy: "for an aggregated installation, point --kubeconfig or $KUBECONFIG at the host cluster",
		}}, nil
	}
	return []Finding{{Status: OK, Message: "kube-apiserver " + version.GitVersion + " is reachable"}}, nil
}
