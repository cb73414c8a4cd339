// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package architecture

import (
	"os/exec"
	"strings"
	"testing"
)

func TestImageLinksNoTestKinds(t *testing.T) {
	t.Parallel()
	dependOnSources(t)
	output, err := exec.CommandContext(t.Context(), "go", "list", "-deps", modulePath+"/cmd/pinnace-image").Output()
	if err != nil {
		t.Fatalf("could not list the dependencies of cmd/pinnace-image: %v", err)
	}
	for path := range strings.FieldsSeq(string(output)) {
		if isWithinAny(path, modulePath+"/internal/envtest/kubekinds", kubernetes+"/pkg/scheduler", "k8s.io/kube-scheduler") {
			t.Errorf("cmd/pinnace-image depends on %s", path)
		}
	}
}
