// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const upstreamMod = `module k8s.io/kubernetes

require (
	example.com/a v1.2.3
	example.com/b v0.0.0-20260101000000-abcdefabcdef
	k8s.io/api v0.0.0
	k8s.io/kubectl v0.0.0
)
`

func TestCheck(t *testing.T) {
	t.Parallel()
	const staging = "require (\n\tk8s.io/api v0.37.2\n\tk8s.io/kubectl v0.37.2\n)\n"
	missingKubectl := problem{
		"staging module k8s.io/kubectl@v0.37.2 must be required; if it is unused, also import it in hack/staging",
		"-require=k8s.io/kubectl@v0.37.2",
	}
	kubernetes := module{Path: "k8s.io/kubernetes", Version: "v1.37.2"}
	tests := map[string]struct {
		mod     string
		modules []module
		want    []problem
	}{
		"matching versions": {
			mod: staging,
			modules: []module{
				{Path: "example.com/a", Version: "v1.2.3"}, {Path: "k8s.io/api", Version: "v0.37.2"},
				{Path: "example.com/b", Version: "v0.0.0-20260101000000-abcdefabcdef"},
			},
		},
		"newer than upstream's": {
			mod: staging, modules: []module{{Path: "example.com/a", Version: "v1.10.0"}, {Path: "example.com/b", Version: "v0.0.0-20260201000000-abcdefabcdef"}},
		},
		"replaced by the required version": {
			mod: staging, modules: []module{{Path: "example.com/a", Version: "v1.2.0", Replace: &module{Path: "example.com/fork", Version: "v1.2.3"}}},
		},
		"older than upstream's": {
			mod: staging, modules: []module{{Path: "example.com/a", Version: "v1.2.2"}, {Path: "example.com/b", Version: "v0.0.0-20251231000000-abcdefabcdef"}},
			want: []problem{
				{"example.com/a is used at v1.2.2, but k8s.io/kubernetes requires v1.2.3", "-require=example.com/a@v1.2.3"},
				{"example.com/b is used at v0.0.0-20251231000000-abcdefabcdef, but k8s.io/kubernetes requires v0.0.0-20260101000000-abcdefabcdef", "-require=example.com/b@v0.0.0-20260101000000-abcdefabcdef"},
			},
		},
		"replaced by something older": {
			mod: staging, modules: []module{{Path: "example.com/a", Version: "v1.2.3", Replace: &module{Path: "example.com/fork", Version: "v1.0.0"}}},
			want: []problem{{text: "example.com/a is replaced by v1.0.0, but k8s.io/kubernetes requires v1.2.3"}},
		},
		"replaced by a directory": {
			mod: staging, modules: []module{{Path: "example.com/a", Version: "v1.2.3", Replace: &module{Path: "../a"}}},
			want: []problem{{text: "example.com/a is replaced by the directory ../a"}},
		},
		"staging modules of a different release": {
			mod: staging, modules: []module{{Path: "k8s.io/api", Version: "v0.38.0"}, {Path: "k8s.io/kubectl", Version: "v0.37.1"}},
			want: []problem{
				{"k8s.io/api is used at v0.38.0, but the version that matches k8s.io/kubernetes is v0.37.2", "-require=k8s.io/api@v0.37.2"},
				{"k8s.io/kubectl is used at v0.37.1, but the version that matches k8s.io/kubernetes is v0.37.2", "-require=k8s.io/kubectl@v0.37.2"},
			},
		},
		"a staging module is not required": {
			mod:     "require k8s.io/api v0.37.2\n",
			modules: []module{{Path: "k8s.io/kubectl", Version: "v0.0.0"}},
			want:    []problem{missingKubectl},
		},
		"a staging module is selected only through a dependency": {
			mod:     "require k8s.io/api v0.37.2\n",
			modules: []module{{Path: "k8s.io/kubectl", Version: "v0.37.2"}},
			want:    []problem{missingKubectl},
		},
		"an exclude directive": {
			mod:  staging + "exclude k8s.io/api v0.0.0\n",
			want: []problem{{"the exclude directive for k8s.io/api@v0.0.0 breaks go install", "-dropexclude=k8s.io/api@v0.0.0"}},
		},
		"a replace directive": {
			mod:  staging + "replace example.com/c => example.com/fork v1.0.0\n",
			want: []problem{{text: "the replace directive for example.com/c breaks go install"}},
		},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			modules := map[string]module{kubernetes.Path: kubernetes}
			for _, m := range tc.modules {
				modules[m.Path] = m
			}
			got, err := check([]byte("module example.com/ours\n"+tc.mod), []byte(upstreamMod), modules)
			require.NoError(t, err)
			if diff := cmp.Diff(tc.want, got, cmp.AllowUnexported(problem{})); diff != "" {
				t.Errorf("problems (-want +got):\n%s", diff)
			}
		})
	}
}

func TestCheckRejectsInvalidFiles(t *testing.T) {
	t.Parallel()
	good, bad := []byte("module example.com/ours\n"), []byte("modul\n")
	if _, err := check(bad, good, nil); err == nil {
		t.Error("got no error for an invalid go.mod")
	}
	if _, err := check(good, bad, nil); err == nil {
		t.Error("got no error for an invalid upstream go.mod")
	}
}
