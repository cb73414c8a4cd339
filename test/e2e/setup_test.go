// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"os/exec"
	"time"
)

const (
	// previousRelease is the commit that the upgrade steps start from.
	previousRelease = "ca6d837"
	buildTimeout    = time.Hour
)

func installTools(sh *shell) {
	for _, program := range []string{"docker", "kind"} {
		if _, err := exec.LookPath(program); err != nil {
			sh.Fatalf("the end-to-end tests need Docker and kind: %v", err)
		}
	}
	sh.timeout = buildTimeout
	sh.run(`docker version`)
	sh.run(`for program in kubectl helm; do command -v $program || "$ROOT/.ci/install" $program; done`)
}

func buildImages(sh *shell) {
	if _, err := sh.try(`git cat-file -e ` + previousRelease); err != nil {
		sh.Fatalf(`the upgrade steps need commit %s; run "git fetch --unshallow": %v`, previousRelease, err)
	}
	// Unset the caller's IMAGE variable, because the manifests refer to the image pinnace:dev.
	sh.run(`cd "$ROOT"; unset IMAGE MAKEFLAGS; ` + sh.docs(mtlsPage, "Build the images", 1))
	sh.run(`git -C "$ROOT" archive ` + previousRelease + ` | docker build --tag=pinnace:previous -`)
}
