// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const (
	validApproval   = "csr.dnsNames == ['approved.example.test']"
	invalidApproval = "csr.dnsName == 'approved.example.test'"
)

// TestFailedUpgradesAndRecovery follows the manual's Helm commands. Each phase depends on the earlier ones.
func TestFailedUpgradesAndRecovery(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	c := startBusyCluster(t, 1)
	for _, phase := range []struct {
		name string
		run  func(*testing.T)
	}{
		{"recovery", c.testRecoverySteps},
		{"signers", c.testSignersUpgrade},
		{"standalone", c.testStandaloneRollback},
	} {
		if !t.Run(phase.name, phase.run) {
			return
		}
	}
}

// shellBlocks returns the commands in a section of a page in docs/operations.
func shellBlocks(t *testing.T, page, heading string) (blocks []string) {
	t.Helper()
	text, err := os.ReadFile("../../../docs/operations/" + page)
	require.NoError(t, err)
	_, section, _ := strings.Cut(string(text), "\n## "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n## ")
	for _, match := range regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(section, -1) {
		blocks = append(blocks, match[1])
	}
	return blocks
}

// shell runs a script in a directory that has artifacts/ and a values.yaml.
func (c *busyCluster) shell(t *testing.T, values, script string) (string, error) {
	t.Helper()
	dir := t.TempDir()
	artifacts, err := filepath.Abs("../../../artifacts")
	require.NoError(t, err)
	require.NoError(t, os.Symlink(artifacts, filepath.Join(dir, "artifacts")))
	require.NoError(t, os.Symlink(c.binary, filepath.Join(dir, "pinnace")))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "values.yaml"), []byte(values), 0o600))
	command := exec.CommandContext(t.Context(), "sh", "-ec", script)
	command.Dir = dir
	command.Env = []string{"PATH=" + dir + ":" + c.cluster.Assets + ":" + os.Getenv("PATH"), "HOME=" + dir, "KUBECONFIG=" + c.cluster.Kubeconfig()}
	out, err := command.CombinedOutput()
	if err != nil {
		err = fmt.Errorf("%s: %w: %s", script, err, out)
	}
	return string(out), err
}

// testRecoverySteps leaves out "pinnace backup" and "pinnace restore", because the kubelet here has no exec. TestE2E runs them.
func (c *busyCluster) testRecoverySteps(t *testing.T) {
	blocks := shellBlocks(t, "backup-restore.md", "Recover from a deleted namespace")
	if len(blocks) != 5 {
		t.Fatalf("the manual has %d steps, want 5", len(blocks))
	}
	values := `{etcd: {external: {servers: ["` + c.etcd.EtcdEndpoint() + `"], clientSecret: ""}}, extraArgs: [--shutdown-delay-duration=1s],
  backup: {schedule: "0 0 29 2 *", volume: {persistentVolumeClaim: {claimName: pinnace-backups}}}}`
	run := func(script string) string {
		t.Helper()
		out, err := c.shell(t, values, script)
		require.NoError(t, err)
		return out
	}
	// The volume's claim was deleted with the namespace.
	const size = "accessModes: [ReadWriteOnce], storageClassName: backups, "
	mustSend(t, c.config, creation("/api/v1/persistentvolumes", `{metadata: {name: archives}, spec: {`+size+`capacity: {storage: 1Gi},
		persistentVolumeReclaimPolicy: Retain, nfs: {server: nas.example.test, path: /},
		claimRef: {namespace: `+releaseNamespace+`, name: pinnace-backups, uid: deleted, resourceVersion: "1"}}}`))
	c.objects.kubectl(t, "", "wait", "persistentvolume/archives", "--for=jsonpath={.status.phase}=Released", "--timeout="+require.Timeout.String())

	if notes := run(blocks[1]); strings.Contains(notes, "Pinnace serves") || !strings.Contains(notes, "no replicas") {
		t.Errorf("the notes do not say that there are no replicas:\n%s", notes)
	}
	run(`VOLUME=archives; pinnace() { :; }
		echo '{"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "pinnace-backups"}, "spec":
			{"accessModes": ["ReadWriteOnce"], "storageClassName": "backups", "resources": {"requests": {"storage": "1Gi"}}}}' > claim.yaml
		` + blocks[2])
	c.objects.kubectl(t, "", "wait", "persistentvolumeclaim/pinnace-backups", "--namespace="+releaseNamespace,
		"--for=jsonpath={.spec.volumeName}=archives", "--timeout="+require.Timeout.String())
	run("pinnace() { :; }\n" + blocks[4])
	run(shellBlocks(t, "helm.md", "Upgrade")[0])
	c.awaitReadyPods(t, 2)
	c.awaitServing(t)
	c.awaitCommand(t, requestCertificate, 0, "Issued certificate")
}

func approvalValues(expression string) string {
	return `signersConfig: {authorities: [{name: web}],
  signers: [{signerName: example.com/web, authority: web, approval: [{name: one, expression: "` + expression + `"}]}]}`
}

// failUpgrade expects an upgrade to fail, because its pod logs the cause and exits. Helm then rolls back.
func (c *busyCluster) failUpgrade(t *testing.T, values, cause string) {
	t.Helper()
	logged := len(c.kubelet.logs())
	upgrade := strings.TrimSpace(shellBlocks(t, "helm.md", "Upgrade")[0])
	// On a busy machine, the pod may not have started within the timeout.
	require.Until(t, "a pod that reports "+cause, func() bool {
		if out, err := c.shell(t, values, upgrade+" --values=values.yaml --rollback-on-failure --timeout=10s"); err == nil {
			t.Fatalf("the upgrade succeeded:\n%s", out)
		}
		return strings.Contains(c.kubelet.logs()[logged:], cause)
	})
}

func (c *busyCluster) testSignersUpgrade(t *testing.T) {
	pods := func() string {
		return c.objects.kubectl(t, "", "get", "pods", "--namespace="+releaseNamespace, "--output=name")
	}
	before := pods()
	c.failUpgrade(t, approvalValues(invalidApproval), "undefined field 'dnsName'")
	c.failUpgrade(t, "signersConfig: {authorities: [{name: own, certificateFile: /absent/ca.crt, keyFile: /absent/ca.key}]}", "/absent/ca.crt")
	c.awaitReadyPods(t, 2)
	require.Poll(t, func() string { return cmp.Diff(before, pods()) })
	c.awaitCommand(t, requestCertificate, 0, "Issued certificate")

	c.upgrade(t, "--values="+writeValues(t, approvalValues(validApproval)))
	c.awaitReadyPods(t, 2)
	c.awaitCommand(t, "certificate request approved --signer=example.com/web --dns=approved.example.test --via-csr", 0, "Issued certificate")
}

func writeValues(t *testing.T, values string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "values.yaml")
	require.NoError(t, os.WriteFile(path, []byte(values), 0o600))
	return path
}

func (c *busyCluster) testStandaloneRollback(t *testing.T) {
	c.helm(t, "uninstall", "pinnace")
	c.helm(t, "install", "pinnace", chart, "--set=mode=standalone,signersConfig.retention.issued=1h")
	check := shellBlocks(t, "helm.md", "Upgrade")[1]
	_, err := c.shell(t, approvalValues(validApproval), check)
	require.NoError(t, err)
	if out, err := c.shell(t, approvalValues(invalidApproval), check); err == nil || !strings.Contains(out, "undefined field 'dnsName'") {
		t.Errorf("the manual's check does not refuse the signers: %v: %s", err, out)
	}
	c.failUpgrade(t, approvalValues(invalidApproval), "undefined field 'dnsName'")
	c.objects.kubectl(t, "", "rollout", "status", "statefulset/pinnace", "--namespace="+releaseNamespace, "--timeout="+require.Timeout.String())
}
