// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificates

import (
	"crypto/x509/pkix"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/component-base/metrics/testutil"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/internal/testing/testserver"
)

var monitoring = filepath.Join("..", "..", "..", "artifacts", "charts", "pinnace", "monitoring")

// TestMonitoring checks the dashboard and alerts against the metrics of a server with issued, failed and pending CSRs. A renamed
// metric or label would silently break a panel or an alert.
func TestMonitoring(t *testing.T) {
	t.Parallel()
	exported := scrapeBusyServer(t)
	for place, used := range map[string][]queryUse{"dashboard.json": readDashboard(t), "rules.yaml": readRules(t)} {
		if len(used) < 10 {
			t.Errorf("%s has %d queries, want at least 10", place, len(used))
		}
		for _, u := range used {
			q, err := parseQuery(u.query)
			if err != nil {
				t.Errorf("%s: %s: %v", place, u.name, err)
				continue
			}
			if strings.Contains(u.query, "pinnace_pods_without_certificate") {
				continue // the metric needs a host cluster; TestAlertsFire in ../aggregated checks it
			}
			if u.name == "PinnacePodCertificatesFail" {
				continue // the metric needs a host cluster; internal/pki/podsigner checks this alert
			}
			if u.name == "PinnaceDaemonSetNotProjected" {
				continue // the metric needs a host cluster; internal/aggregated/projection checks this alert
			}
			if u.name == "PinnaceEtcdDegraded" {
				continue // the metric needs external etcd; internal/apiserver/storage checks this alert
			}
			if u.name == "PinnaceKeyUnavailable" {
				continue // the metric needs a key in a device; internal/pki/keyprogram checks this alert
			}
			for _, missing := range q.check(exported) {
				if strings.Contains(missing, "pinnace_backup_cronjob_created_timestamp_seconds") {
					continue // the metric needs a host cluster; TestAlertsFire in ../aggregated checks it
				}
				t.Errorf("%s: %s: the server does not export %s", place, u.name, missing)
			}
			resultLabels := q.resultLabels(exported)
			for _, label := range u.labels {
				if !slices.Contains(resultLabels, label) {
					t.Errorf("%s: %s uses the label %s, which the result does not have", place, u.name, label)
				}
			}
		}
	}
}

type queryUse struct {
	name, query string
	// labels are the labels used in a legend, column or message.
	labels []string
}

func readDashboard(t *testing.T) []queryUse {
	t.Helper()
	var dashboard struct {
		Templating struct {
			List []struct{ Name, Type, Definition string }
		}
		Panels []struct {
			Title, Description, Type string
			Targets                  []struct{ Expr, LegendFormat string }
			Transformations          []struct {
				Options struct{ RenameByName map[string]string }
			}
		}
	}
	content, err := os.ReadFile(filepath.Join(monitoring, "dashboard.json"))
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(content, &dashboard))
	var used []queryUse
	values := regexp.MustCompile(`^label_values\((\w+)(\{.*\})?, (\w+)\)$`)
	for _, variable := range dashboard.Templating.List {
		if variable.Type != "query" {
			continue
		}
		match := values.FindStringSubmatch(variable.Definition)
		if match == nil {
			t.Fatalf("the variable %s is %s, want label_values", variable.Name, variable.Definition)
		}
		used = append(used, queryUse{name: variable.Name, query: match[1] + "{" + strings.Trim(match[2], "{}") + "}", labels: match[3:]})
	}
	legend := regexp.MustCompile(`{{\s*(\w+)\s*}}`)
	for _, panel := range dashboard.Panels {
		if panel.Type != "row" && (panel.Description == "" || len(panel.Targets) == 0) {
			t.Errorf("the panel %q has no description, or no query", panel.Title)
		}
		for _, target := range panel.Targets {
			u := queryUse{name: panel.Title, query: target.Expr}
			for _, match := range legend.FindAllStringSubmatch(target.LegendFormat, -1) {
				u.labels = append(u.labels, match[1])
			}
			for _, transformation := range panel.Transformations {
				for column := range transformation.Options.RenameByName {
					if column != "Value" {
						u.labels = append(u.labels, column)
					}
				}
			}
			used = append(used, u)
		}
	}
	return used
}

func readRules(t *testing.T) []queryUse {
	t.Helper()
	var file struct {
		Groups []struct {
			Rules []struct {
				Alert, Expr string
				Annotations map[string]string
			}
		}
	}
	content, err := os.ReadFile(filepath.Join(monitoring, "rules.yaml"))
	require.NoError(t, err)
	require.NoError(t, yaml.Unmarshal(content, &file))
	var used []queryUse
	label := regexp.MustCompile(`\$labels\.(\w+)`)
	for _, group := range file.Groups {
		for _, rule := range group.Rules {
			u := queryUse{name: rule.Alert, query: rule.Expr}
			for _, annotation := range []string{"summary", "description"} {
				if rule.Annotations[annotation] == "" {
					t.Errorf("%s has no %s", rule.Alert, annotation)
				}
				for _, match := range label.FindAllStringSubmatch(rule.Annotations[annotation], -1) {
					u.labels = append(u.labels, match[1])
				}
			}
			used = append(used, u)
		}
	}
	return used
}

// scrapeBusyServer returns the metrics of a server that has handled every kind of CSR. It runs as a subprocess because metrics are
// global, and uses external etcd so that leader election runs.
func scrapeBusyServer(t *testing.T) testutil.Metrics {
	t.Helper()
	signers := &server{signers: filepath.Join(t.TempDir(), "signers.yaml")}
	signers.configure(t, `signers: [{signerName: kubernetes.io/kube-apiserver-client, authority: pinnace}]`)
	etcd := testserver.StartEtcd(t)
	r := &replica{program: testserver.Binary(t), args: []string{
		"standalone", "--data-dir=" + t.TempDir(), "--secure-port=0", "--signers-config=" + signers.signers, "--etcd-servers=" + etcd.Endpoints()[0],
	}}
	r.start(t)
	awaitLeader(t, []*replica{r})

	s := &server{client: r.client, requests: r.client.CertificatesV1().CertificateSigningRequests()}
	name := pkix.Name{CommonName: "robot"}
	s.create(t, newRequest(t, "pending", name))
	s.decide(t, s.create(t, newRequest(t, "issued", name)), certificatesv1.CertificateApproved, time.Time{})
	s.await(t, "issued", "its certificate", hasCertificate)
	refused := newRequest(t, "refused", name)
	refused.Spec.Usages = []certificatesv1.KeyUsage{certificatesv1.UsageServerAuth}
	s.decide(t, s.create(t, refused), certificatesv1.CertificateApproved, time.Time{})
	s.await(t, "refused", "failed", hasFailed)
	if _, err := s.requests.Get(t.Context(), "missing", metav1.GetOptions{}); err == nil {
		t.Error("found an unexpected CSR")
	}
	storeCorruptCSR(t, etcd, r.client)

	var exported testutil.Metrics
	require.Poll(t, func() string {
		content, err := r.client.Discovery().RESTClient().Get().AbsPath("/metrics").DoRaw(t.Context())
		if err != nil {
			return err.Error()
		}
		exported = testutil.NewMetrics()
		if err := testutil.ParseMetrics(string(content), &exported); err != nil {
			return err.Error()
		}
		// Retry until the CSR counts are correct, because the metric reads from an informer cache that may lag.
		counted := map[string]float64{}
		for _, sample := range exported["pinnace_certificate_requests"] {
			counted[string(sample.Metric["state"])] += float64(sample.Value)
		}
		if counted["pending"] != 1 || counted["issued"] != 1 || counted["failed"] != 1 {
			return fmt.Sprintf("requests by state: %v", counted)
		}
		return ""
	})
	r.end(t, syscall.SIGTERM)
	return exported
}
