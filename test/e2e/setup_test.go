// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"os/exec"
	"time"
)

const buildTimeout = time.Hour

// previousRelease returns the commit that the upgrade steps start from.
func previousRelease(sh *shell) string {
	return sh.run(`awk 'END { print $2 }' "$ROOT/hack/releases.txt"`)
}

func installTools(sh *shell) {
	for _, program := range []string{"docker", "kind"} {
		if _, err := exec.LookPath(program); err != nil {
			sh.Fatalf("the end-to-end tests need Docker and kind: %v", err)
		}
	}
	sh.run(`docker version`)
	sh.run(`for program in kubectl helm; do command -v $program || "$ROOT/.ci/install" $program; done`)
}

func buildImages(sh *shell) {
	if _, err := sh.try(`git cat-file -e ` + previousRelease(sh)); err != nil {
		sh.Fatalf(`the upgrade steps need commit %s; run "git fetch --unshallow": %v`, previousRelease(sh), err)
	}
	// Unset the caller's IMAGE variable, because the manifests refer to the image pinnace:dev.
	sh.run(`cd "$ROOT"; unset IMAGE MAKEFLAGS; ` + sh.docs(mtlsPage, "Build the images", 1))
	sh.run(`cd "$ROOT"; unset MAKEFLAGS; make issuer-image`)
	// The release's own script knows its main package.
	sh.run(`tree=$(mktemp -d); trap 'rm -rf "$tree"' EXIT; cd "$ROOT"
		git archive ` + previousRelease(sh) + ` | tar -xf - -C "$tree"
		"$tree/hack/image.sh" pinnace:previous -ldflags='-s -w'`)
}
