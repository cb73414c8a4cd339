// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// prometheus is the URL of a Prometheus server.
type prometheus string

// startPrometheus scrapes the server, and evaluates the chart's alerts without their "for". rules_test.yaml checks those delays.
func (c *observedCluster) startPrometheus(t *testing.T) prometheus {
	t.Helper()
	manifest, err := helm(t.Context(), c.Cluster, nil, "template", "pinnace", chart, "--kube-version=1.37.0",
		"--set=monitoring.alerts.enabled=true", "--show-only=templates/monitoring.yaml")
	require.NoError(t, err)
	var rule struct{ Spec json.RawMessage }
	require.NoError(t, yaml.Unmarshal(manifest, &rule))
	dir := t.TempDir()
	for name, content := range map[string][]byte{
		"rules.yaml": regexp.MustCompile(`"for":"\w+",`).ReplaceAll(rule.Spec, nil),
		"ca.crt":     c.servingCA(t), "tls.crt": c.config.CertData, "tls.key": c.config.KeyData,
		"prometheus.yaml": fmt.Appendf(nil, `{global: {scrape_interval: 3s, evaluation_interval: 3s}, rule_files: [rules.yaml], scrape_configs: [{
			job_name: pinnace, scheme: https, static_configs: [{targets: ["127.0.0.1:%d"]}],
			tls_config: {server_name: pinnace.%s.svc, ca_file: ca.crt, cert_file: tls.crt, key_file: tls.key}}]}`, c.port, observedNamespace),
	} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}
	address := fmt.Sprint("127.0.0.1:", heldPort(t))
	runProgram(t, "prometheus", "--config.file="+filepath.Join(dir, "prometheus.yaml"), "--storage.tsdb.path="+t.TempDir(), "--web.listen-address="+address)
	return prometheus("http://" + address)
}

// await waits until a query has a result.
func (p prometheus) await(t *testing.T, query string) {
	t.Helper()
	require.Eventually(t, func() error {
		body, err := getBody(t.Context(), http.DefaultClient, string(p)+"/api/v1/query?query="+url.QueryEscape(query))
		if err != nil {
			return err
		}
		var response struct {
			Data struct{ Result []json.RawMessage }
		}
		if err := json.Unmarshal(body, &response); err != nil || len(response.Data.Result) > 0 {
			return err
		}
		time.Sleep(time.Second / 2)
		return fmt.Errorf("%s has no result", query)
	})
}

func firing(alert string, labels ...string) string {
	return fmt.Sprintf(`ALERTS{alertstate="firing", alertname=~%q, %s}`, alert, strings.Join(labels, ", "))
}

// awaitDoctor runs doctor without --service, until it prints a line that matches.
func (c *observedCluster) awaitDoctor(t *testing.T, want string) {
	t.Helper()
	pattern := regexp.MustCompile("(?m)^" + want)
	require.Poll(t, func() string {
		// The exit status is 1 if there are problems.
		out, _ := exec.CommandContext(t.Context(), c.binary, "doctor", "--timeout=1m", "--kubeconfig="+c.Kubeconfig()).CombinedOutput()
		if pattern.Match(out) {
			return ""
		}
		time.Sleep(3 * time.Second)
		return fmt.Sprintf("no line matches %s:\n%s", want, out)
	})
}

func TestAlertsFire(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	require.Programs(t, "prometheus")
	c := startObservedCluster(t)
	p := c.startPrometheus(t)
	require.NoError(t, c.createPod(t.Context(), "web", observedSigner))
	p.await(t, `pinnace_pod_certificate_attempts_total{result="issued"} == 1`)
	p.await(t, `absent(`+firing("PinnacePodCertificate.*|PinnaceReloadFailed|PinnaceBackupOverdue")+`)`)
	for name, signer := range map[string]string{"web-serving": "pinnace.dev/serving", "web-typo": "example.com/pod", "cart": observedSigner} {
		require.NoError(t, c.createPod(t.Context(), name, signer))
	}
	require.NoError(t, c.client.Discovery().RESTClient().Patch(types.MergePatchType).
		AbsPath("/api/v1/namespaces/shop/pods/cart/status").Body([]byte(`{"status": {"phase": "Running"}}`)).Do(t.Context()).Error())
	const deniedRenewal = `problem +pod-certificates +signer "example.com/pods" denied pod shop/cart: .*only for web.* expires → .*delete pod cart$`

	t.Run("doctor finds the release", func(t *testing.T) {
		c.awaitDoctor(t, `ok +registration +Service platform/pinnace is registered`)
	})
	t.Run("a signer that does not serve pods", func(t *testing.T) {
		c.awaitDoctor(t, `problem +pod-certificates +signer "pinnace.dev/serving" of pod shop/web-serving signs only CSRs.* → .*"example.com/pods"`)
		c.awaitDoctor(t, `problem +pod-certificates +signer "example.com/pod" of pod shop/web-typo is not configured`)
		p.await(t, firing("PinnacePodCertificateWaiting", `signer="other"`))
		p.await(t, `sum(pinnace_pods_without_certificate{state="waiting"}) == 2`)
	})
	t.Run("a denied renewal", func(t *testing.T) {
		p.await(t, firing("PinnacePodCertificateDenied", `signer="example.com/pods"`))
		c.awaitDoctor(t, deniedRenewal)
	})
	t.Run("a failed reload", func(t *testing.T) {
		require.NoError(t, os.WriteFile(c.signers, []byte(strings.Replace(observedSigners, "rules:", "rule:", 1)), 0o600))
		p.await(t, firing("PinnaceReloadFailed", fmt.Sprintf("file=%q", c.signers)))
		require.NoError(t, os.WriteFile(c.signers, []byte(strings.Replace(observedSigners, "pod.name.startsWith('web')", "true", 1)), 0o600))
		p.await(t, "absent("+firing("PinnaceReloadFailed")+")")
	})

	// The rule is now correct. kube-controller-manager deletes a request after 15 minutes, and the server restarts.
	require.NoError(t, c.client.CertificatesV1().PodCertificateRequests(workloadNamespace).Delete(t.Context(), "cart", metav1.DeleteOptions{}))
	c.stopServer()
	p.await(t, `up == 0`)
	c.startPinnace(t, "--backup-cronjob=pinnace-backup")

	t.Run("a denial outlasts its request, but not its pod", func(t *testing.T) {
		p.await(t, `sum(pinnace_pods_without_certificate{state="denied"}) == 1`)
		c.awaitDoctor(t, deniedRenewal)
		require.NoError(t, c.client.CoreV1().Pods(workloadNamespace).Delete(t.Context(), "cart", *metav1.NewDeleteOptions(0)))
		p.await(t, `sum(pinnace_pods_without_certificate{state="denied"}) == 0`)
	})
	t.Run("backups stop", func(t *testing.T) { c.testBackupAlert(t, p) })
}

func (c *observedCluster) testBackupAlert(t *testing.T, p prometheus) {
	const cronJobs = "/apis/batch/v1/namespaces/" + observedNamespace + "/cronjobs"
	overdue := firing("PinnaceBackupOverdue")
	patch := func(path, body string) {
		require.NoError(t, c.client.Discovery().RESTClient().Patch(types.MergePatchType).AbsPath(cronJobs, path).Body([]byte(body)).Do(t.Context()).Error())
	}
	p.await(t, overdue) // the CronJob is missing
	c.create(t, cronJobs, `{metadata: {name: pinnace-backup}, spec: {schedule: "0 3 * * *",
		jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: backup, image: pinnace}]}}}}}}`)
	p.await(t, "absent("+overdue+") and on () pinnace_backup_interval_seconds == 86400") // its first run is not yet due

	// The CronJob's age cannot be set, so shorten its schedule instead.
	patch("pinnace-backup", `{"spec": {"schedule": "@every 2s"}}`)
	p.await(t, overdue)
	succeeded := time.Now().Add(time.Hour)
	patch("pinnace-backup/status", fmt.Sprintf(`{"status": {"lastSuccessfulTime": %q}}`, succeeded.Format(time.RFC3339)))
	p.await(t, fmt.Sprintf("absent(%s) and on () pinnace_backup_last_success_timestamp_seconds == %d", overdue, succeeded.Unix()))
	patch("pinnace-backup/status", fmt.Sprintf(`{"status": {"lastSuccessfulTime": %q}}`, time.Now().Format(time.RFC3339)))
	p.await(t, overdue)
}

func TestChartAlertsNeedTheirKind(t *testing.T) {
	t.Parallel()
	needCluster(t)
	_, err := helm(t.Context(), shared.cluster, nil, "install", "pinnace", chart, "--dry-run=server", "--namespace="+namespace(t),
		"--set=monitoring.alerts.enabled=true")
	if want := "monitoring.alerts.enabled requires the kind PrometheusRule"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}
