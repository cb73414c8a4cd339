// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package codegen

import (
	"bytes"
	_ "embed"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"text/template"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/declaration"
	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
)

//go:embed clienthandlers.go.tmpl
var clientHandlersTemplate string

// handlerClient is the template data for the actions and streams of one kind in one version.
type handlerClient struct {
	declaration.Resource
	// Version is the name of the client's package. Struct and FakeStruct are the types that client-gen has defined.
	Version, Struct, FakeStruct string
	// Imports maps the import paths of the payloads to their names, and Types maps the payloads to their qualified names.
	Imports, Types map[string]string
}

// HasStream reports whether the kind has a stream.
func (c handlerClient) HasStream() bool {
	return slices.ContainsFunc(c.Handlers, declaration.Handler.Stream)
}

// HasAction reports whether the kind has an action.
func (c handlerClient) HasAction() bool {
	return slices.ContainsFunc(c.Handlers, func(h declaration.Handler) bool { return !h.Stream() })
}

// Watched reports whether a stream needs the watch verb to outlive the request timeout of kube-apiserver.
func (handlerClient) Watched(h declaration.Handler) bool {
	return !slices.Contains(kubegroups.LongRunningSubresources(), h.Name)
}

// addClientHandlers adds a method for each action and stream to the clients and fake clients. client-gen cannot generate a stream,
// and its fake for an action would store the request in place of the object. Expansion interfaces are left to the author.
func (g *Generator) addClientHandlers(versions []apiVersion) error {
	templates := template.Must(template.New("").Parse(clientHandlersTemplate))
	for _, v := range versions {
		dir := path.Join(g.base, "generated/clientset/versioned/typed", strings.ToLower(path.Base(v.group.Dir)), v.Name)
		for _, r := range v.group.Resources {
			file, fakeFile := path.Join(dir, r.Package()), path.Join(dir, "fake", "fake_"+r.Package())
			code := g.files[file+".go"]
			// A client's method can only read a stream.
			r.Handlers = slices.DeleteFunc(slices.Clone(r.Handlers), func(h declaration.Handler) bool {
				return h.Methods != nil && !slices.Contains(h.Methods, "GET")
			})
			if len(r.Handlers) == 0 || code == nil {
				continue
			}
			client, err := newHandlerClient(v, r, code, g.files[fakeFile+".go"])
			if err != nil {
				return err
			}
			expansion := "\t" + r.Kind + "Expansion\n"
			g.files[file+".go"] = bytes.Replace(code, []byte(expansion), []byte("\t"+r.Kind+"Handlers\n"+expansion), 1)
			outputs := map[string]string{"client": file + "_handlers.go", "fake": fakeFile + "_handlers.go", "fakeAction": path.Join(dir, "fake", "handler_action.go")}
			if client.HasStream() {
				outputs["query"] = path.Join(dir, "stream_query.go")
			}
			for _, name := range slices.Sorted(maps.Keys(outputs)) {
				text := bytes.NewBufferString("DO NOT EDIT.\n\n") // addFile replaces the text up to here
				if err := templates.ExecuteTemplate(text, name, client); err != nil {
					return err
				}
				if err := g.addFile("client-gen", outputs[name], text.Bytes()); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// clientStruct matches the struct of a generated client. It captures its name and the import name of the kind's package.
var clientStruct = regexp.MustCompile(`type (\w+) struct \{\s+\*gentype\.\w+\[\*(\w+)\.`)

func newHandlerClient(v apiVersion, r declaration.Resource, code, fakeCode []byte) (handlerClient, error) {
	names, fakeNames := clientStruct.FindSubmatch(code), clientStruct.FindSubmatch(fakeCode)
	if names == nil || fakeNames == nil {
		return handlerClient{}, fmt.Errorf("client-gen: cannot find the client of %s in the generated code", r.Kind)
	}
	c := handlerClient{Resource: r, Version: v.Name, Struct: string(names[1]), FakeStruct: string(fakeNames[1]), Imports: map[string]string{}, Types: map[string]string{}}
	for _, h := range r.Handlers {
		for _, p := range []*declaration.Payload{h.Input, h.Response} {
			if p == nil {
				continue
			}
			pkg := p.PackageIn(v.group, v.Name)
			if p.Name == r.Kind {
				_, rest, _ := strings.Cut(string(code), "\t"+string(names[2])+` "`)
				pkg, _, _ = strings.Cut(rest, `"`)
			}
			if c.Imports[pkg] == "" {
				c.Imports[pkg] = fmt.Sprintf("api%d", len(c.Imports)+1)
			}
			c.Types[p.Name] = c.Imports[pkg] + "." + p.Name
		}
	}
	return c, nil
}
