// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package version

import (
	"cmp"
	"runtime"
	"runtime/debug"
	"strings"

	utilversion "k8s.io/apimachinery/pkg/util/version"
	apimachineryversion "k8s.io/apimachinery/pkg/version"
	basecompatibility "k8s.io/component-base/compatibility"
)

const (
	module           = "github.com/pinnace-io/pinnace"
	kubernetesModule = "k8s.io/kubernetes"
	etcdModule       = "go.etcd.io/etcd/server/v3"

	// These versions are used in test binaries, whose build information lists no modules. A test checks them against go.mod.
	kubernetesVersion = "v1.37.4"
	etcdVersion       = "v3.7.5"
)

// These are set with -ldflags=-X by hack/version.sh. They take precedence over the build information, which has no
// version when VCS stamping is disabled or the source is not a git checkout.
var stampedVersion, stampedCommit string //nolint:gochecknoglobals // The linker can only set package-level variables.

// Info lists the versions in a binary.
type Info struct {
	// Pinnace is the version of this module, or "devel" if the build did not record one.
	Pinnace string `json:"pinnace"`
	// Commit is the source commit of this module, or empty if the build did not record it.
	Commit string `json:"commit,omitempty"`
	// Kubernetes is the kube-apiserver version that Pinnace matches, such as "v1.37.4".
	Kubernetes string `json:"kubernetes"`
	// Etcd is the version of the embedded etcd, such as "v3.7.5".
	Etcd string `json:"etcd"`
	// Go is the compiler version. Platform is GOOS/GOARCH.
	Go       string `json:"go"`
	Platform string `json:"platform"`
}

// Get returns the versions in this binary.
func Get() Info {
	build, ok := debug.ReadBuildInfo()
	if !ok {
		build = &debug.BuildInfo{}
	}
	info := from(build)
	info.Pinnace = cmp.Or(stampedVersion, info.Pinnace)
	info.Commit = cmp.Or(stampedCommit, info.Commit)
	return info
}

func from(build *debug.BuildInfo) Info {
	info := Info{
		Kubernetes: kubernetesVersion,
		Etcd:       etcdVersion,
		Go:         runtime.Version(),
		Platform:   runtime.GOOS + "/" + runtime.GOARCH,
	}
	for _, dep := range append([]*debug.Module{&build.Main}, build.Deps...) {
		switch dep.Path {
		case module:
			info.Pinnace = strings.Trim(replacementOrSelf(dep).Version, "()")
		case kubernetesModule:
			info.Kubernetes = releaseVersion(dep, kubernetesVersion)
		case etcdModule:
			info.Etcd = releaseVersion(dep, etcdVersion)
		}
	}
	if info.Pinnace == "" {
		info.Pinnace = "devel"
	}
	if build.Main.Path != module {
		return info
	}
	for _, setting := range build.Settings {
		if setting.Key == "vcs.revision" {
			info.Commit = setting.Value
		}
	}
	return info
}

func replacementOrSelf(dep *debug.Module) *debug.Module {
	if dep.Replace != nil {
		return dep.Replace
	}
	return dep
}

// releaseVersion returns the release version (v1.0.0 or later) of dep. It tries the target of dep's replace directive, then the
// version that go.mod requires, and otherwise returns fallback. A local directory or an untagged commit is not a release.
func releaseVersion(dep *debug.Module, fallback string) string {
	for _, version := range []string{replacementOrSelf(dep).Version, dep.Version} {
		if parsed, err := utilversion.ParseSemantic(version); err == nil && parsed.Major() > 0 {
			return version
		}
	}
	return fallback
}

// fullVersion reports the full Kubernetes version. Without -ldflags, k8s.io/component-base knows only the minor version.
type fullVersion struct {
	basecompatibility.EffectiveVersion
	info Info
}

// Effective wraps version so that /version reports the Kubernetes version, with the Pinnace version as semver build
// metadata. kubectl ignores build metadata when it checks version skew.
func Effective(version basecompatibility.EffectiveVersion) basecompatibility.EffectiveVersion {
	return fullVersion{EffectiveVersion: version, info: Get()}
}

// BinaryVersion parses the Kubernetes version in this binary. If parsing fails, it falls back to the embedded EffectiveVersion.
func (v fullVersion) BinaryVersion() *utilversion.Version {
	parsed, err := utilversion.ParseSemantic(v.info.Kubernetes)
	if err != nil {
		return v.EffectiveVersion.BinaryVersion()
	}
	return parsed
}

// Info returns the response of /version.
func (v fullVersion) Info() *apimachineryversion.Info {
	out := *v.EffectiveVersion.Info()
	out.GitVersion = v.info.Kubernetes + "+pinnace-" + strings.ReplaceAll(v.info.Pinnace, "+", ".")
	out.GitCommit = v.info.Commit
	out.GitTreeState = ""
	out.BuildDate = ""
	return &out
}
