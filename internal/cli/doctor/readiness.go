// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// readiness checks the server's /readyz, which kube-apiserver does not proxy. An APIService can be available while the
// server is unready and refuses every write.
func readiness(ctx context.Context, insp *inspection) ([]Finding, error) {
	services, err := insp.ownAPIServices(ctx)
	if err != nil || len(services) == 0 {
		return nil, err
	}
	responding := slices.IndexFunc(services, func(s apiService) bool {
		return s.isAvailable() || regexp.MustCompile(refusedDiscovery).MatchString(s.available().Message)
	})
	pods, err := insp.pods(ctx)
	switch {
	case errors.Is(err, errOutOfCluster) && responding >= 0:
		return insp.externalReadiness(ctx, &services[responding])
	case errors.Is(err, errOutOfCluster), apierrors.IsNotFound(err):
		return nil, nil // the availability check reports this case
	case err != nil:
		return nil, err
	}
	return podReadiness(pods), nil
}

// podReadiness reports whether Pinnace's pods are ready, according to their status.
func podReadiness(pods []corev1.Pod) []Finding {
	pods = activePods(pods)
	if len(pods) == 0 {
		return nil // the availability check reports this case
	}
	var unready []string
	for _, pod := range pods {
		if !isReady(pod) {
			unready = append(unready, pod.Name)
		}
	}
	finding := Finding{Status: OK, Message: fmt.Sprintf("%d of %d pods are ready", len(pods)-len(unready), len(pods))}
	if len(unready) > 0 {
		finding.Status, finding.Remedy = Warning, "check the Events and the log of "+summarizeNames(unready)
		finding.Command = fmt.Sprintf("kubectl --namespace %s logs %s", pods[0].Namespace, unready[0])
	}
	// A pod that is not scheduled has no log.
	if i := slices.IndexFunc(pods, isUnschedulable); i >= 0 {
		finding.Message += fmt.Sprintf("; %s cannot be scheduled: %q", pods[i].Name, podCondition(&pods[i], corev1.PodScheduled).Message)
		finding.Command = fmt.Sprintf("kubectl --namespace %s describe pod %s", pods[i].Namespace, pods[i].Name)
		finding.Remedy = "provide a node for it"
		if pods[i].Spec.HostNetwork {
			finding.Remedy += "; with hostNetwork, each replica needs its own node, on which its ports are free"
		}
	}
	if len(unready) == len(pods) {
		finding.Status = Problem
	}
	return []Finding{finding}
}

func isUnschedulable(pod corev1.Pod) bool {
	return podCondition(&pod, corev1.PodScheduled).Status == corev1.ConditionFalse
}

// externalReadiness queries a server outside the cluster directly. It verifies the server's certificate and sends no credentials.
func (insp *inspection) externalReadiness(ctx context.Context, s *apiService) ([]Finding, error) {
	service, err := insp.service(ctx)
	if err != nil {
		return nil, err
	}
	if service.Spec.Type != corev1.ServiceTypeExternalName {
		return []Finding{{Status: Skipped, Message: fmt.Sprintf("Service %s has neither pods nor an external name to query", insp.Service)}}, nil
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(s.Spec.CABundle)
	server := httpGetter{
		address: "https://" + net.JoinHostPort(service.Spec.ExternalName, strconv.Itoa(s.port())),
		client: &http.Client{
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
			Transport: &http.Transport{
				DialContext:       (&net.Dialer{Timeout: dialTimeout}).DialContext,
				TLSClientConfig:   &tls.Config{RootCAs: roots, ServerName: insp.serverName(), MinVersion: tls.VersionTLS12},
				DisableKeepAlives: true,
			},
		},
	}
	response, err := server.Get(ctx, "/readyz")
	switch {
	case err != nil:
		return nil, fmt.Errorf("querying the server from this machine: %w", err)
	case response.Code == http.StatusOK:
		return []Finding{{Status: OK, Message: "Pinnace is ready"}}, nil
	case response.Code < http.StatusInternalServerError:
		return nil, response.err()
	}
	finding := Finding{Status: Problem, Message: "Pinnace is not ready", Remedy: "check its log"}
	if failed := failedChecks(response.Body); len(failed) > 0 {
		finding.Message += ": " + summarizeNames(failed) + " failed"
		if c := explainChecks("the server", failed); c.what != "" {
			finding.Remedy += "; " + c.what
		}
	}
	return []Finding{finding}, nil
}

func failedChecks(body []byte) []string {
	var names []string
	for _, match := range regexp.MustCompile(`\[-\]([\w/.-]+) failed`).FindAllSubmatch(body, -1) {
		names = append(names, string(match[1]))
	}
	return names
}
