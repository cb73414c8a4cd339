// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testcluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pinnace-io/pinnace/internal/files/atomicfile"
)

const (
	settingsFile = "server-flags.json"
	versionFlag  = "--emulated-version"
)

// Settings holds the server flags that can shape a cluster's data. It maps each flag's name to its arguments, such as "--a=b".
type Settings map[string][]string

// SettingsOf omits the flags that are meant to differ between runs.
func SettingsOf(args []string) Settings {
	perRun := []string{"--controllers", "--strict-references", "--assume-helm-tests", "--skip-service-webhooks", "--secure-port", "--v", "--vmodule"}
	s := Settings{}
	for _, arg := range args {
		if name, _, _ := strings.Cut(arg, "="); !slices.Contains(perRun, name) {
			s[name] = append(s[name], arg)
		}
	}
	return s
}

// Kept returns the arguments that a run with args inherits. Other flags are not kept, because nothing could unset them.
func (s Settings) Kept(args []string) []string {
	if SettingsOf(args)[versionFlag] != nil {
		return nil
	}
	return s[versionFlag]
}

// Changes describes each flag that differs in the next run. It returns nothing if s is nil.
func (s Settings) Changes(next Settings) (lines []string) {
	if s == nil {
		return nil
	}
	for _, name := range sets.List(sets.KeySet(s).Union(sets.KeySet(next))) {
		if !slices.Equal(s[name], next[name]) {
			lines = append(lines, fmt.Sprintf("the cluster last ran %s, and now runs %s", s.describe(name), next.describe(name)))
		}
	}
	return lines
}

func (s Settings) describe(name string) string {
	if len(s[name]) == 0 {
		return "without " + name
	}
	return "with " + strings.Join(s[name], " ")
}

// Settings returns those of the last run, or nil if none has recorded them.
func (d Directory) Settings() (s Settings, _ error) {
	path := filepath.Join(d.Path, settingsFile)
	content, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return s, nil
	}
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(content, &s); err != nil {
		return nil, fmt.Errorf("%s is damaged; remove it, and repeat the cluster's flags: %w", path, err)
	}
	return s, nil
}

// SaveSettings records the settings for the next run.
func (d Directory) SaveSettings(s Settings) error {
	content, err := json.Marshal(s)
	if err != nil {
		return err
	}
	return atomicfile.Write(filepath.Join(d.Path, settingsFile), content, 0o600)
}

// VersionChange is for a directory without settings, in which only the nodes show the earlier version. It returns "" if it finds no change.
func (c *Cluster) VersionChange(ctx context.Context) string {
	client, err := c.newClient()
	if err != nil {
		return ""
	}
	node, nodeErr := client.CoreV1().Nodes().Get(ctx, "node-1", metav1.GetOptions{})
	server, serverErr := client.ServerVersion()
	if nodeErr != nil || serverErr != nil {
		return ""
	}
	before, now := node.Status.NodeInfo.KubeletVersion, "v"+server.Major+"."+server.Minor
	if before == "" || strings.HasPrefix(before, now+".") {
		return ""
	}
	return fmt.Sprintf("the cluster was created as Kubernetes %s, and now runs as %s; %s selects the version", before, now, versionFlag)
}
