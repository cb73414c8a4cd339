// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package version

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"runtime/debug"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	utilversion "k8s.io/apimachinery/pkg/util/version"
	apimachineryversion "k8s.io/apimachinery/pkg/version"
	basecompatibility "k8s.io/component-base/compatibility"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestFrom(t *testing.T) {
	t.Parallel()
	platform := runtime.GOOS + "/" + runtime.GOARCH
	commit := []debug.BuildSetting{{Key: "vcs", Value: "git"}, {Key: "vcs.revision", Value: "0123abc"}, {Key: "vcs.modified", Value: "false"}}
	tests := map[string]struct {
		build debug.BuildInfo
		want  Info
	}{
		"a released module": {
			build: debug.BuildInfo{
				Main: debug.Module{Path: "github.com/pinnace-io/pinnace", Version: "v0.3.1"},
				Deps: []*debug.Module{
					{Path: "go.etcd.io/etcd/api/v3", Version: "v3.7.1"},
					{Path: "go.etcd.io/etcd/server/v3", Version: "v3.7.9"},
					{Path: "k8s.io/apiserver", Version: "v0.37.2"},
					{Path: "k8s.io/kubernetes", Version: "v1.37.9"},
				},
				Settings: commit,
			},
			want: Info{Pinnace: "v0.3.1", Commit: "0123abc", Kubernetes: "v1.37.9", Etcd: "v3.7.9", Go: runtime.Version(), Platform: platform},
		},
		"a working copy": {
			build: debug.BuildInfo{Main: debug.Module{Path: "github.com/pinnace-io/pinnace", Version: "(devel)"}, Settings: commit},
			want:  Info{Pinnace: "devel", Commit: "0123abc", Kubernetes: kubernetesVersion, Etcd: etcdVersion, Go: runtime.Version(), Platform: platform},
		},
		"a test, or a binary without build information": {
			want: Info{Pinnace: "devel", Kubernetes: kubernetesVersion, Etcd: etcdVersion, Go: runtime.Version(), Platform: platform},
		},
		"another program that imports Pinnace": {
			build: debug.BuildInfo{
				Main:     debug.Module{Path: "example.com/operator", Version: "v9.9.9"},
				Deps:     []*debug.Module{{Path: "github.com/pinnace-io/pinnace", Version: "v0.3.1"}, {Path: "k8s.io/kubernetes", Version: "v1.37.9"}},
				Settings: commit,
			},
			want: Info{Pinnace: "v0.3.1", Kubernetes: "v1.37.9", Etcd: etcdVersion, Go: runtime.Version(), Platform: platform},
		},
		"a replaced module reports the replacement": {
			build: debug.BuildInfo{
				Main: debug.Module{Path: "github.com/pinnace-io/pinnace", Version: "v0.3.1"},
				Deps: []*debug.Module{{Path: "k8s.io/kubernetes", Version: "v1.37.2", Replace: &debug.Module{Path: "k8s.io/kubernetes", Version: "v1.37.3-rc.0"}}},
			},
			want: Info{Pinnace: "v0.3.1", Kubernetes: "v1.37.3-rc.0", Etcd: etcdVersion, Go: runtime.Version(), Platform: platform},
		},
		"a module replaced by another one": {
			build: debug.BuildInfo{
				Main: debug.Module{Path: "example.com/operator", Version: "v9.9.9"},
				Deps: []*debug.Module{
					{Path: "github.com/pinnace-io/pinnace", Version: "v0.3.1", Replace: &debug.Module{Path: "example.com/pinnace", Version: "v0.3.2-ours"}},
					{Path: "go.etcd.io/etcd/server/v3", Version: "v3.7.8", Replace: &debug.Module{Path: "example.com/etcd", Version: "v3.7.9-ours"}},
					{Path: "k8s.io/kubernetes", Version: "v1.37.8", Replace: &debug.Module{Path: "example.com/kubernetes", Version: "v1.37.9-ours"}},
				},
			},
			want: Info{Pinnace: "v0.3.2-ours", Kubernetes: "v1.37.9-ours", Etcd: "v3.7.9-ours", Go: runtime.Version(), Platform: platform},
		},
		"a module replaced by a folder": {
			build: debug.BuildInfo{
				Main: debug.Module{Path: "example.com/operator", Version: "v9.9.9"},
				Deps: []*debug.Module{
					{Path: "github.com/pinnace-io/pinnace", Version: "v0.3.1", Replace: &debug.Module{Path: "../pinnace", Version: "(devel)"}},
					{Path: "go.etcd.io/etcd/server/v3", Version: "v3.7.9", Replace: &debug.Module{Path: "../etcd/server"}},
					{Path: "k8s.io/kubernetes", Version: "v1.37.9", Replace: &debug.Module{Path: "../kubernetes", Version: "(devel)"}},
				},
			},
			want: Info{Pinnace: "devel", Kubernetes: "v1.37.9", Etcd: "v3.7.9", Go: runtime.Version(), Platform: platform},
		},
		"a module replaced by an untagged commit, or required without a number": {
			build: debug.BuildInfo{
				Main: debug.Module{Path: "github.com/pinnace-io/pinnace", Version: "v0.3.1"},
				Deps: []*debug.Module{
					{Path: "go.etcd.io/etcd/server/v3", Version: "v3.7.9", Replace: &debug.Module{Path: "example.com/etcd", Version: "v0.0.0-20260102030405-0123456789ab"}},
					{Path: "k8s.io/kubernetes", Version: "v0.0.0-00010101000000-000000000000", Replace: &debug.Module{Path: "../kubernetes"}},
				},
			},
			want: Info{Pinnace: "v0.3.1", Kubernetes: kubernetesVersion, Etcd: "v3.7.9", Go: runtime.Version(), Platform: platform},
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if diff := cmp.Diff(test.want, from(&test.build)); diff != "" {
				t.Errorf("versions (-want +got):\n%s", diff)
			}
		})
	}
}

// Scripts depend on the JSON field names.
func TestInfoJSON(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		info Info
		want string
	}{
		"everything is known": {
			info: Info{Pinnace: "v0.3.1", Commit: "0123abc", Kubernetes: "v1.37.2", Etcd: "v3.7.3", Go: "go1.26.0", Platform: "linux/arm64"},
			want: `{"pinnace":"v0.3.1","commit":"0123abc","kubernetes":"v1.37.2","etcd":"v3.7.3","go":"go1.26.0","platform":"linux/arm64"}`,
		},
		"no commit": {
			info: Info{Pinnace: "devel", Kubernetes: "v1.37.2", Etcd: "v3.7.3", Go: "go1.26.0", Platform: "linux/arm64"},
			want: `{"pinnace":"devel","kubernetes":"v1.37.2","etcd":"v3.7.3","go":"go1.26.0","platform":"linux/arm64"}`,
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got, err := json.Marshal(test.info)
			require.NoError(t, err)
			if string(got) != test.want {
				t.Errorf("got %s, want %s", got, test.want)
			}
		})
	}
}

func TestGet(t *testing.T) {
	t.Parallel()
	// A test binary has no module list, so Get returns the fallback versions.
	want := Info{Pinnace: "devel", Kubernetes: kubernetesVersion, Etcd: etcdVersion, Go: runtime.Version(), Platform: runtime.GOOS + "/" + runtime.GOARCH}
	if diff := cmp.Diff(want, Get(), cmpopts.IgnoreFields(Info{}, "Commit")); diff != "" {
		t.Errorf("versions (-want +got):\n%s", diff)
	}
}

// This test is not parallel, because it changes the global variables that the linker sets. "make test-install" checks a real
// binary.
func TestGetPrefersStampedVersion(t *testing.T) {
	stampedVersion, stampedCommit = "v1.2.3", "0123abc"
	t.Cleanup(func() { stampedVersion, stampedCommit = "", "" })
	if got := Get(); got.Pinnace != "v1.2.3" || got.Commit != "0123abc" {
		t.Errorf("got version %q and commit %q, want v1.2.3 and 0123abc", got.Pinnace, got.Commit)
	}
}

func TestFallbackVersionsMatchGoMod(t *testing.T) {
	t.Parallel()
	file, err := os.ReadFile(filepath.Join("..", "..", "go.mod"))
	require.NoError(t, err)
	for name, version := range map[string]string{kubernetesModule: kubernetesVersion, etcdModule: etcdVersion} {
		if !regexp.MustCompile(`(?m)^\s*(require )?` + regexp.QuoteMeta(name+" "+version) + `$`).Match(file) {
			t.Errorf("go.mod does not require %s %s: update the fallback version in version.go", name, version)
		}
	}
}

func TestEffective(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		info   Info
		want   string
		commit string
	}{
		"a released version": {
			info: Info{Pinnace: "v0.3.1", Kubernetes: "v1.37.2", Commit: "0123abc"}, want: "v1.37.2+pinnace-v0.3.1", commit: "0123abc",
		},
		"a working copy": {
			info: Info{Pinnace: "devel", Kubernetes: "v1.37.2"}, want: "v1.37.2+pinnace-devel",
		},
		"a version with build metadata of its own: there is one plus sign": {
			info: Info{Pinnace: "v0.0.0-20260102030405-0123456789ab+dirty", Kubernetes: "v1.37.2"},
			want: "v1.37.2+pinnace-v0.0.0-20260102030405-0123456789ab.dirty",
		},
	}
	semver := regexp.MustCompile(`^v\d+\.\d+\.\d+(-[0-9A-Za-z.-]+)?(\+[0-9A-Za-z.-]+)?$`)
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			upstream := basecompatibility.NewEffectiveVersionFromString("1.37", "1.34", "1.34")
			before := *upstream.Info()
			got := fullVersion{EffectiveVersion: upstream, info: test.info}
			want := apimachineryversion.Info{
				Major: "1", Minor: "37", EmulationMajor: "1", EmulationMinor: "37", MinCompatibilityMajor: "1", MinCompatibilityMinor: "36",
				GitVersion: test.want, GitCommit: test.commit,
				GoVersion: before.GoVersion, Compiler: before.Compiler, Platform: before.Platform,
			}
			if diff := cmp.Diff(want, *got.Info()); diff != "" {
				t.Errorf("/version (-want +got):\n%s", diff)
			}
			if !semver.MatchString(got.Info().GitVersion) {
				t.Errorf("%s is not a semantic version", got.Info().GitVersion)
			}
			if parsed, err := utilversion.ParseSemantic(got.Info().GitVersion); err != nil || parsed.String() != test.want[1:] {
				t.Errorf("client-go reads %s as %v: %v", got.Info().GitVersion, parsed, err)
			}
			if diff := cmp.Diff(before, *upstream.Info()); diff != "" {
				t.Errorf("the wrapped version's Info was changed (-before +after):\n%s", diff)
			}
		})
	}
}

func TestEffectiveBinaryVersion(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ kubernetes, want string }{
		"the patch version too":         {kubernetes: "v1.37.2", want: "1.37.2"},
		"a pre-release":                 {kubernetes: "v1.37.3-rc.0", want: "1.37.3-rc.0"},
		"a module replaced by a folder": {kubernetes: "", want: "1.37"},
		"a development build":           {kubernetes: "(devel)", want: "1.37"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			upstream := basecompatibility.NewEffectiveVersionFromString("1.37", "1.34", "1.34")
			got := fullVersion{EffectiveVersion: upstream, info: Info{Kubernetes: test.kubernetes}}
			if got.BinaryVersion().String() != test.want {
				t.Errorf("got %s, want %s", got.BinaryVersion(), test.want)
			}
			if errs := got.Validate(); len(errs) > 0 {
				t.Error(errs)
			}
		})
	}
}

// Effective must change only the result of the Info method, because feature gates and storage versions depend on the other
// methods.
func TestEffectiveKeepsTheVersion(t *testing.T) {
	t.Parallel()
	upstream := basecompatibility.NewEffectiveVersionFromString("1.37", "1.34", "1.34")
	got := Effective(upstream)
	if !got.EqualTo(upstream) || got.String() != upstream.String() {
		t.Errorf("got %s, want %s", got, upstream)
	}
	if info := got.Info(); !strings.Contains(info.GitVersion, "+pinnace-") {
		t.Errorf("GitVersion is %s, want one with +pinnace-", info.GitVersion)
	}
}
