// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"debug/buildinfo"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
)

// environment says what was measured, and where.
type environment struct {
	date, commit, kubernetes, etcd, machine string
	// busyCores is the CPU use of other processes before the run.
	busyCores float64
	// rounds is 0 unless the benchmark has a flag for it.
	rounds int
	// binary is the path of the server, if the benchmark has a flag for it.
	binary string
}

func describe(ctx context.Context) (environment, error) {
	assets, err := kube.Assets()
	if err != nil {
		return environment{}, err
	}
	commit, commitErr := versionOf(ctx, "git", "rev-parse", "--short=12", "HEAD")
	// The pages that an earlier benchmark has rewritten do not affect this one.
	if exec.CommandContext(ctx, "git", "diff", "--quiet", "HEAD", "--", ":!*.md", ":!*.svg").Run() != nil {
		commit += "-dirty"
	}
	kubernetes, kubernetesErr := versionOf(ctx, filepath.Join(assets, "kube-apiserver"), "--version")
	etcd, etcdErr := versionOf(ctx, filepath.Join(assets, "etcd"), "--version")
	machine, machineErr := describeMachine(ctx)
	busy, busyErr := busyCores()
	e := environment{
		date: time.Now().UTC().Format(time.DateOnly), commit: commit, kubernetes: kubernetes, etcd: etcd, machine: machine, busyCores: busy,
	}
	return e, errors.Join(commitErr, kubernetesErr, etcdErr, machineErr, busyErr)
}

// versionOf returns the last word of the first line that a command prints.
func versionOf(ctx context.Context, name string, args ...string) (string, error) {
	output, err := exec.CommandContext(ctx, name, args...).Output()
	if err != nil {
		return "", fmt.Errorf("%s %s: %w", name, strings.Join(args, " "), err)
	}
	first, _, _ := strings.Cut(string(output), "\n")
	return first[strings.LastIndexByte(first, ' ')+1:], nil
}

func describeMachine(ctx context.Context) (string, error) {
	kernel, kernelErr := versionOf(ctx, "uname", "-r")
	kernel, _, _ = strings.Cut(kernel, "-")
	processor, processorErr := procValue("cpuinfo", "model name")
	total, totalErr := procValue("meminfo", "MemTotal")
	kibibytes, parseErr := strconv.ParseFloat(strings.TrimSuffix(total, " kB"), 64)
	text := fmt.Sprintf("%d CPUs (%s), %.0f GiB of memory and Linux %s", runtime.NumCPU(), processor, kibibytes/(1<<20), kernel)
	return text, errors.Join(kernelErr, processorErr, totalErr, parseErr)
}

// describeBuild returns a sentence that says whether a binary was built with profile-guided optimization.
func describeBuild(binary string) (string, error) {
	info, err := buildinfo.ReadFile(binary)
	if err != nil {
		return "", err
	}
	for _, setting := range info.Settings {
		if setting.Key == "-pgo" && setting.Value != "off" {
			return "`" + binary + "` was built with profile-guided optimization.", nil
		}
	}
	return "`" + binary + "` was built without profile-guided optimization.", nil
}

// details returns the Markdown list for a full report.
func (e environment) details() string {
	return fmt.Sprintf("- Date: %s\n- Commit: %s\n- kube-apiserver: %s\n- etcd: %s\n- Machine: %s\n- CPU in use at start: %.2f cores\n",
		e.date, e.commit, e.kubernetes, e.etcd, e.machine, e.busyCores)
}

// publish saves a table as the command's report. If document is set, the table also replaces the command's section there.
func (e environment) publish(command, table, document string) error {
	if err := saveReport(command, table+"\n"+e.details()); err != nil || document == "" {
		return err
	}
	return e.writeTable(document, command, table)
}

// publishWithTargets is like publish, for rows whose last column has our targets. Those are in the report, but not on the page.
func (e environment) publishWithTargets(command string, rows [][]string, note, document string) error {
	if err := saveReport(command, markdown(rows)+"\n"+note+"\n"+e.details()); err != nil || document == "" {
		return err
	}
	return e.writeTable(document, command, markdown(withoutLastColumn(rows))+"\n"+note)
}

func withoutLastColumn(rows [][]string) (shorter [][]string) {
	for _, row := range rows {
		shorter = append(shorter, row[:max(len(row)-1, 0)])
	}
	return shorter
}

// writeTable replaces the command's section of a page.
func (e environment) writeTable(document, command, table string) error {
	source := fmt.Sprintf("Measured at commit %s, with Kubernetes %s.", e.commit, e.kubernetes)
	if e.rounds > 0 {
		source += fmt.Sprintf(" Rounds: %d.", e.rounds)
	}
	if e.binary != "" && e.binary != program {
		source += " **The server was " + e.binary + ", which may be of another commit.**"
	}
	source += " The machine had " + e.machine + "."
	if e.busyCores > maxBackgroundCores {
		source += " **It was busy at the start.**"
	}
	return writeDocument(document, command, table+"\n"+source+"\n")
}

// busyCores samples the CPU use of other processes. The load average would still show the build, or the previous benchmark.
func busyCores() (float64, error) {
	load, err := newBackgroundLoad()
	if err != nil {
		return 0, err
	}
	time.Sleep(3 * time.Second)
	return load.averageCores()
}

// procValue returns the value of the first "key : value" line in a file under /proc.
func procValue(file, key string) (string, error) {
	content, err := os.ReadFile(filepath.Join("/proc", file))
	if err != nil {
		return "", err
	}
	for line := range strings.Lines(string(content)) {
		if name, value, _ := strings.Cut(line, ":"); strings.TrimSpace(name) == key {
			return strings.TrimSpace(value), nil
		}
	}
	return "unknown", nil // some architectures report no CPU model
}

// If other processes use more than maxBackgroundCores, the report is marked as low confidence.
const maxBackgroundCores = 0.1

// conditions returns the report's lines about the rounds, disk latency and background load, with any low-confidence warning.
func (out *result) conditions(r run) string {
	text := fmt.Sprintf("- Rounds: %d\n", out.rounds)
	if r.share != 1 {
		text = fmt.Sprintf("- Rounds: %d, with request counts scaled by %g\n", out.rounds, r.share)
	}
	text += fmt.Sprintf("- fsync of 4 KiB: %v to %v\n", slices.Min(out.syncs), slices.Max(out.syncs))
	text += fmt.Sprintf("- CPU used by other processes: %.2f cores\n", out.backgroundCores)
	if out.repeated > 0 {
		text += fmt.Sprintf("- Measurements repeated because fsync latency changed: %d\n", out.repeated)
	}
	for _, note := range out.notes {
		text += "- " + note + "\n"
	}
	return text + out.confidenceWarning(r)
}

// confidenceWarning returns a Markdown paragraph that says why the results are unreliable. It returns "" if they are reliable.
func (out *result) confidenceWarning(r run) string {
	var reasons []string
	if out.backgroundCores > maxBackgroundCores {
		reasons = append(reasons, "the machine was busy")
	}
	if r.allowNoisy && !r.skipLatency && fsyncVaried(out.syncs) {
		reasons = append(reasons, "fsync latency varied")
	}
	if out.rounds < r.minRounds || r.share < 1 {
		reasons = append(reasons, "the run was shortened")
	}
	return lowConfidence(reasons)
}

func lowConfidence(reasons []string) string {
	if len(reasons) == 0 {
		return ""
	}
	return "\n**Low confidence: " + strings.Join(reasons, ", ") + ".**\n"
}

func legend(workloads []workload) string {
	var text strings.Builder
	for _, w := range workloads {
		fmt.Fprintf(&text, "- **%s**: %s\n", w.name, w.description)
	}
	return text.String()
}
