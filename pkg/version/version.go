// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package version reports the versions of Pinnace, Kubernetes and etcd in this binary.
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
	kubernetesVersion = "v1.37.2"
	etcdVersion       = "v3.7.3"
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
	// Kubernetes is the kube-apiserver version that Pinnace matches, such as "v1.37.2".
	Kubernetes string `json:"kubernetes"`
	// Etcd is the version of the embedded etcd, such as "v3.7.3".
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
			info.Pinnace = strings.Trim(built(dep).Version, "()")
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

// built returns dep's replacement if it has one, and otherwise dep.
func built(dep *debug.Module) *debug.Module {
	if dep.Replace != nil {
		return dep.Replace
	}
	return dep
}

// releaseVersion returns the version of a dependency whose major version is at least 1. If the replacement is a directory or an
// untagged commit, it falls back to the required version, and then to known.
func releaseVersion(dep *debug.Module, known string) string {
	for _, version := range []string{built(dep).Version, dep.Version} {
		if parsed, err := utilversion.ParseSemantic(version); err == nil && parsed.Major() > 0 {
			return version
		}
	}
	return known
}

// effective reports the full Kubernetes version. k8s.io/component-base knows only the minor version unless it is set with -ldflags.
type effective struct {
	basecompatibility.EffectiveVersion
	info Info
}

// Effective wraps version so that /version reports the Kubernetes version, with the Pinnace version as semver build
// metadata. kubectl ignores build metadata when it checks version skew.
func Effective(version basecompatibility.EffectiveVersion) basecompatibility.EffectiveVersion {
	return effective{EffectiveVersion: version, info: Get()}
}

// BinaryVersion returns the Kubernetes version in this binary, or the wrapped version if that cannot be parsed.
func (e effective) BinaryVersion() *utilversion.Version {
	parsed, err := utilversion.ParseSemantic(e.info.Kubernetes)
	if err != nil {
		return e.EffectiveVersion.BinaryVersion()
	}
	return parsed
}

// Info returns the response of /version.
func (e effective) Info() *apimachineryversion.Info {
	out := *e.EffectiveVersion.Info()
	out.GitVersion = e.info.Kubernetes + "+pinnace-" + strings.ReplaceAll(e.info.Pinnace, "+", ".")
	out.GitCommit = e.info.Commit
	out.GitTreeState = ""
	out.BuildDate = ""
	return &out
}
