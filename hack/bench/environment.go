// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"
)

func describe(ctx context.Context, assets, program string) (string, error) {
	var text strings.Builder
	line := func(name, value string) { fmt.Fprintf(&text, "- %s: %s\n", name, value) }
	line("Date", time.Now().UTC().Format(time.DateOnly))
	for _, c := range []struct {
		name string
		args []string
	}{
		{"Commit", []string{"git", "describe", "--always", "--dirty", "--abbrev=12"}},
		{"Pinnace", []string{program, "version"}},
		{"kube-apiserver", []string{filepath.Join(assets, "kube-apiserver"), "--version"}},
		{"etcd", []string{filepath.Join(assets, "etcd"), "--version"}},
		{"Kernel", []string{"uname", "-sr"}},
	} {
		output, err := exec.CommandContext(ctx, c.args[0], c.args[1:]...).Output()
		if err != nil {
			return "", fmt.Errorf("%s: %w", strings.Join(c.args, " "), err)
		}
		// For all of these commands, the version is the last word of the first line.
		first, _, _ := strings.Cut(string(output), "\n")
		line(c.name, first[strings.LastIndexByte(first, ' ')+1:])
	}
	processor, err := procValue("cpuinfo", "model name")
	if err != nil {
		return "", err
	}
	total, err := procValue("meminfo", "MemTotal")
	if err != nil {
		return "", err
	}
	busy, err := busyCores()
	if err != nil {
		return "", err
	}
	line("Machine", fmt.Sprintf("%d CPUs, %s; %s of memory", runtime.NumCPU(), processor, total))
	line("CPU in use at start", fmt.Sprintf("%.2f cores", busy))
	return text.String(), nil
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
