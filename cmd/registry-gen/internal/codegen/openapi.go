// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package codegen

import (
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"strings"

	"k8s.io/gengo/v2"
	"k8s.io/gengo/v2/generator"
	"k8s.io/gengo/v2/types"
	openapiargs "k8s.io/kube-openapi/cmd/openapi-gen/args"
	openapi "k8s.io/kube-openapi/pkg/generators"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/source"
)

// openAPI generates OpenAPI definitions for all reachable types, including those from other modules.
func (g *Generator) openAPI() error {
	args := openapiargs.New()
	args.OutputDir, args.OutputPkg = g.outputPackage("openapi")
	args.OutputFile, args.OutputModelNameFile = path.Base(OpenAPIFile), source.GeneratedPrefix+"model_name.go"
	args.ReportFilename = g.scratchPath("api-violations")
	header, err := gengo.GoBoilerplate("", gengo.StdBuildTag, gengo.StdGeneratedBy)
	if err != nil {
		return err
	}
	targets := func(c *generator.Context) []generator.Target {
		c.Inputs = g.localPackages()
		all := openapi.GetModelNameTargets(c, args, header)
		for _, target := range openapi.GetOpenAPITargets(c, args, header) {
			all = append(all, onlyTypes{Target: target, types: g.reachable})
		}
		return all
	}
	return g.execute(tool{"openapi-gen", openapi.NameSystems(), openapi.DefaultNameSystem(), targets}, g.context.Inputs)
}

// onlyTypes limits a gengo target to the given types. The target's own filter can only select whole packages.
type onlyTypes struct {
	generator.Target
	types map[*types.Type]bool
	// narrow also applies the target's filter.
	narrow bool
}

func (o onlyTypes) Filter(c *generator.Context, t *types.Type) bool {
	return o.types[t] && (!o.narrow || o.Target.Filter(c, t))
}

//go:embed schema.go.tmpl
var schemaProgram string

const schemaFile = "swagger.json"

// buildSchema compiles the types together with the files generated so far. It then builds their OpenAPI schema, as the server
// does at startup. applyconfiguration-gen needs the schema for Extract functions and for the fake clientset's field manager.
func (g *Generator) buildSchema() error {
	g.report("compiling the types and checking their schemas")
	overlay := map[string]string{}
	for _, file := range g.Existing() {
		overlay[filepath.Join(g.Root, file)] = ""
	}
	for file, content := range g.files {
		name := path.Join("overlay", file)
		if err := g.writeScratch(name, content); err != nil {
			return err
		}
		overlay[filepath.Join(g.Root, file)] = g.scratchPath(name)
	}
	config, err := json.Marshal(struct{ Replace map[string]string }{overlay})
	if err != nil {
		return err
	}
	_, definitions := g.outputPackage("openapi")
	program := strings.Replace(schemaProgram, "DEFINITIONS", definitions, 1)
	if err := errors.Join(g.writeScratch("overlay.json", config), g.writeScratch("schema.go", []byte(program))); err != nil {
		return err
	}
	schema, err := g.goCommand("run", "-overlay="+g.scratchPath("overlay.json"), g.scratchPath("schema.go"))
	if err != nil {
		return fmt.Errorf("building the API types: %s", strings.ReplaceAll(err.Error(), g.scratch+"/overlay/", ""))
	}
	g.swagger = string(schema)
	return nil
}
