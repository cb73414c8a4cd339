// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package command

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/scaffold"
)

const initUsage = `registry-gen init creates an API server in the current directory: a Go module with one kind, its generated code, a test,
a Dockerfile and manifests.

Usage:

  registry-gen init MODULE [flags]      MODULE is a module path, such as example.com/fleet

Flags:

`

func (c command) initModule(args []string) error {
	var p scaffold.Project
	flags := pflag.NewFlagSet("registry-gen init", pflag.ContinueOnError)
	flags.Usage = func() { fmt.Fprint(c.stdout, initUsage, flags.FlagUsages()) }
	flags.StringVar(&p.Name, "name", "", "name of the server's command (default: the last element of MODULE)")
	flags.StringVar(&p.Group, "group", "", "API group (default: NAME.example.com)")
	flags.StringVar(&p.Version, "version", "v1alpha1", "API version")
	flags.StringVar(&p.Kind, "kind", "Widget", "name of the kind")
	flags.StringVar(&p.Plural, "plural", "", "resource name (default: the kind's plural in lowercase)")
	flags.BoolVar(&p.ClusterScoped, "cluster-scoped", false, "make the resource cluster-scoped instead of namespaced")
	flags.StringVar(&p.Pinnace, "pinnace", sourceDir(), "`directory` of the Pinnace checkout to depend on")
	err := flags.Parse(args)
	switch {
	case errors.Is(err, pflag.ErrHelp):
		return nil
	case err == nil && flags.NArg() != 1:
		err = errors.New("registry-gen init requires one module path, such as example.com/fleet")
	case err == nil:
		p.Module = flags.Arg(0)
		err = p.Complete()
	}
	if err != nil {
		fmt.Fprintf(c.stderr, "%v\nRun 'registry-gen init --help' for usage.\n", err)
		return errUsage
	}
	files, err := p.Files()
	if err != nil {
		return err
	}
	if err := c.create(files); err != nil {
		return err
	}
	for _, args := range [][]string{{"generate", "."}, {"mod", "tidy"}} {
		fmt.Fprintf(c.stderr, "registry-gen: running go %s\n", strings.Join(args, " "))
		cmd := exec.Command("go", args...)
		// Disable workspace mode, because a go.work file in a parent directory would not list the new module.
		cmd.Env, cmd.Stderr = append(os.Environ(), "GOWORK=off"), c.stderr
		if err := cmd.Run(); err != nil {
			return fmt.Errorf("go %s failed: %w; fix the cause, then run \"go generate && go mod tidy\"", strings.Join(args, " "), err)
		}
	}
	fmt.Fprintf(c.stdout, "\nStart the server, then use it from another terminal:\n\n  go run . standalone --data-dir=data\n  kubectl --kubeconfig=data/admin.kubeconfig get %s\n", p.Plural)
	return nil
}

// create writes new files to the working directory. It skips the README if one exists. If any other file already exists, it
// writes nothing.
func (c command) create(files map[string][]byte) error {
	var changes []change
	for _, file := range slices.Sorted(maps.Keys(files)) {
		switch _, err := os.Lstat(file); {
		case errors.Is(err, fs.ErrNotExist):
			changes = append(changes, change{file: file, desired: files[file]})
		case err != nil:
			return err
		case file != "README.md":
			return fmt.Errorf("%s already exists; run registry-gen init in an empty directory, "+
				"or add a server to this module as Pinnace's docs/extending/existing-types.md describes", file)
		}
	}
	return write(".", changes, c.stdout)
}

// sourceDir returns the checkout that this program was compiled from.
func sourceDir() string {
	_, file, _, _ := runtime.Caller(0)
	return path.Join(path.Dir(file), "../../../..")
}
