// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package command implements the registry-gen command line: it finds packages, then writes or verifies the generated
// files.
package command

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/codegen"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/generate"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/hub"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/render"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/source"
)

const (
	defaultHeaderFile = "hack/boilerplate/boilerplate.go.txt"
	// runtimePackages is the import path prefix of the packages that generated code depends on.
	runtimePackages = pinnaceModule + "/pkg"
	pinnaceModule   = "github.com/pinnace-io/pinnace"
)

// These errors only select the exit code. The details have already been printed.
var (
	errUsage = errors.New("usage")
	errStale = errors.New("generated files are stale")
)

// Main runs the command for the module of the working directory and returns its exit code: 0 for success, 1 for errors and stale
// files, 2 for an invalid command line.
func Main(args []string, stdout, stderr io.Writer) int {
	if os.Getenv("GOGC") == "" {
		defer debug.SetGCPercent(debug.SetGCPercent(codegen.GCPercent))
	}
	return command{stdout: stdout, stderr: stderr, types: hub.Load}.main(args)
}

type command struct {
	stdout, stderr io.Writer
	types          func(paths []string) (*hub.Types, error)
}

func (c command) main(args []string) int {
	switch err := c.run(args); {
	case err == nil:
		return 0
	case errors.Is(err, errUsage):
		return 2
	case errors.Is(err, errStale):
		return 1
	default:
		fmt.Fprintln(c.stderr, err)
		return 1
	}
}

func (c command) run(args []string) error {
	if len(args) > 0 && args[0] == "init" {
		return c.initModule(args[1:])
	}
	o := options{}
	patterns, err := o.parse(args, c.stdout, c.stderr)
	if err != nil || o.help {
		return err
	}
	if err := checkModule(); err != nil {
		return err
	}
	module, dirs, err := findPackages(patterns)
	if err != nil {
		return err
	}
	header, err := o.header(module.Dir)
	if err != nil {
		return err
	}
	input := generate.Input{
		Tree:        source.NewTree(os.DirFS(module.Dir), module.Path),
		Dirs:        dirs,
		Renderer:    render.Renderer{Header: header, Module: module.Path, Support: runtimePackages},
		Types:       c.types,
		InstallOnly: o.installOnly,
	}
	if o.all {
		input.All = &codegen.Config{Root: module.Dir, Tree: input.Tree, Header: header, Progress: c.stderr, Strict: o.strict}
	} else if o.openAPI {
		input.OpenAPI = &codegen.Config{Root: module.Dir, Tree: input.Tree, Header: header, Progress: c.stderr}
	}
	output, err := generate.Run(input)
	if err != nil {
		return err
	}
	root := module.Dir
	if o.outputRoot != "" {
		root = filepath.Clean(o.outputRoot)
	}
	changes, err := compare(root, output)
	if err != nil {
		return err
	}
	if o.verify {
		return verify(changes, module.updateCommand(), c.stdout)
	}
	if err := write(root, changes, c.stdout); err != nil || !o.all || o.outputRoot != "" {
		return err
	}
	return checkCompiles(root, output.Files, c.stderr)
}

type options struct {
	help, all, openAPI, strict, verify, installOnly bool
	outputRoot, headerFile                          string
}

func (o *options) parse(args []string, stdout, stderr io.Writer) ([]string, error) {
	flags := flag.NewFlagSet("registry-gen", flag.ContinueOnError)
	flags.SetOutput(stderr)
	flags.Usage = func() { fmt.Fprintln(stderr, "Run 'registry-gen --help' for usage.") }
	flags.BoolVar(&o.help, "help", false, "print this help")
	flags.BoolVar(&o.all, "all", false, "also run the Kubernetes generators: deep copy, defaults, conversion, validation, OpenAPI and clients")
	flags.BoolVar(&o.openAPI, "openapi", false,
		"instead of --all, for Go types that are complete: generate only OpenAPI, and the defaults of groups with +k8s:defaulter-gen")
	flags.BoolVar(&o.strict, "strict", true, "with --all, fail for a marker or a rule that has no effect; if false, only warn")
	flags.BoolVar(&o.verify, "verify", false, "list stale files instead of writing them, and exit with status 1 if there are any")
	flags.BoolVar(&o.installOnly, "install-only", false, "generate only the install code, which does not require strategies")
	flags.StringVar(&o.outputRoot, "output-root", "", "write to this `directory` instead of the module root")
	flags.StringVar(&o.headerFile, "go-header-file", "", "`file` containing the header comment for generated files (default "+defaultHeaderFile+" in the module if it exists, otherwise none)")
	if err := flags.Parse(args); err != nil {
		return nil, errUsage
	}
	if o.help {
		help(stdout, flags)
		return nil, nil
	}
	if o.all && o.openAPI {
		fmt.Fprintln(stderr, "--all includes what --openapi generates; pass only one of them")
		flags.Usage()
		return nil, errUsage
	}
	if flags.NArg() == 0 {
		fmt.Fprintln(stderr, "registry-gen requires at least one package pattern, such as ./pkg/apis/...")
		flags.Usage()
		return nil, errUsage
	}
	return flags.Args(), nil
}

func (o *options) header(moduleDir string) (string, error) {
	file := o.headerFile
	if file == "" {
		file = filepath.Join(moduleDir, defaultHeaderFile)
	}
	text, err := os.ReadFile(file)
	switch {
	case o.headerFile == "" && errors.Is(err, fs.ErrNotExist):
		return "", nil
	case err != nil:
		return "", fmt.Errorf("reading the header file: %w", err)
	}
	return strings.TrimSpace(string(text)), nil
}

// module is the Go module that contains the packages, as "go list -json" prints it.
type module struct {
	Path, Dir string
}

func (m module) updateCommand() string {
	if m.Path == pinnaceModule {
		return "make update"
	}
	return "go generate"
}

// findPackages resolves package patterns with "go list". The returned directories are relative to the module root.
func findPackages(patterns []string) (module, []string, error) {
	list := exec.Command("go", append([]string{"list", "-e", "-find", "-json=ImportPath,Dir,Module,Error", "--"}, patterns...)...)
	var stderr bytes.Buffer
	list.Stderr = &stderr
	out, err := list.Output()
	if err != nil {
		return module{}, nil, fmt.Errorf("listing packages: %w: %s", err, strings.TrimSpace(stderr.String()))
	}

	var found module
	var dirs []string
	var errs []error
	for decoder := json.NewDecoder(bytes.NewReader(out)); ; {
		var pkg struct {
			ImportPath, Dir string
			Module          *module
			Error           *struct{ Err string }
		}
		if err := decoder.Decode(&pkg); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return module{}, nil, fmt.Errorf("decoding the package list: %w", err)
		}
		switch {
		case pkg.Module == nil || pkg.Dir == "":
			errs = append(errs, fmt.Errorf("%s is not a package of this module: %s", pkg.ImportPath, reason(pkg.Error)))
			continue
		case found.Path != "" && found != *pkg.Module:
			errs = append(errs, fmt.Errorf("%s is in module %s but other packages are in %s; all packages must be in one module", pkg.ImportPath, pkg.Module.Path, found.Path))
			continue
		}
		found = *pkg.Module
		dir, err := filepath.Rel(found.Dir, pkg.Dir)
		if err != nil {
			return module{}, nil, err
		}
		dirs = append(dirs, filepath.ToSlash(dir))
	}
	if len(errs) == 0 && len(dirs) == 0 {
		errs = append(errs, fmt.Errorf("%s matched no packages", strings.Join(patterns, " ")))
	}
	return found, dirs, errors.Join(errs...)
}

func reason(e *struct{ Err string }) string {
	if e == nil {
		return "it belongs to no module"
	}
	return strings.Join(strings.Fields(e.Err), " ")
}

type change struct {
	// file is relative to the output root.
	file string
	// These fields hold the file's content before and after the change. A nil value means that the file is absent.
	current, desired []byte
}

// compare returns the changes, sorted by path, that are needed to make the files on disk match the generated output.
func compare(root string, output *generate.Output) ([]change, error) {
	var changes []change
	for file, desired := range output.Files {
		current, err := os.ReadFile(filepath.Join(root, file))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		// Never overwrite a hand-written file. Names can collide, because the client generators use ordinary names such as doc.go.
		if len(current) > 0 && !strings.HasPrefix(filepath.Base(file), source.GeneratedPrefix) && !bytes.Contains(current, []byte("DO NOT EDIT.")) {
			return nil, fmt.Errorf("%s is not a generated file and would be overwritten; rename or delete it", file)
		}
		if err != nil || !bytes.Equal(current, desired) {
			changes = append(changes, change{file: file, current: current, desired: desired})
		}
	}
	for _, file := range output.Orphans {
		current, err := os.ReadFile(filepath.Join(root, file))
		if errors.Is(err, fs.ErrNotExist) {
			continue // the file does not exist in the --output-root directory
		}
		if err != nil {
			return nil, err
		}
		changes = append(changes, change{file: file, current: current})
	}
	slices.SortFunc(changes, func(a, b change) int { return strings.Compare(a.file, b.file) })
	return changes, nil
}

func write(root string, changes []change, stdout io.Writer) error {
	for _, c := range changes {
		target := filepath.Join(root, c.file)
		if c.desired == nil {
			if err := os.Remove(target); err != nil {
				return err
			}
			removeEmpty(root, filepath.Dir(target))
			fmt.Fprintf(stdout, "removed %s\n", c.file)
			continue
		}
		if err := os.MkdirAll(filepath.Dir(target), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(target, c.desired, 0o644); err != nil {
			return err
		}
		fmt.Fprintf(stdout, "wrote %s\n", c.file)
	}
	return nil
}

// removeEmpty removes dir and then each parent directory. It stops at root or at the first directory that is not empty.
func removeEmpty(root, dir string) {
	for dir != root && os.Remove(dir) == nil {
		dir = filepath.Dir(dir)
	}
}

func verify(changes []change, updateCommand string, stdout io.Writer) error {
	if len(changes) == 0 {
		return nil
	}
	for _, c := range changes {
		switch {
		case c.desired == nil:
			fmt.Fprintf(stdout, "%s: is no longer generated\n", c.file)
		case c.current == nil:
			fmt.Fprintf(stdout, "%s: is missing\n", c.file)
		default:
			fmt.Fprintf(stdout, "%s: differs (-current +generated):\n%s", c.file, cmp.Diff(string(c.current), string(c.desired)))
		}
	}
	fmt.Fprintf(stdout, "%v; run: %s\n", errStale, updateCommand)
	return errStale
}
