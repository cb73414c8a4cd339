// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package customresources

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/emicklei/go-restful/v3"
	"k8s.io/apiextensions-apiserver/pkg/apihelpers"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/apiserver"
	listers "k8s.io/apiextensions-apiserver/pkg/client/listers/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/controller/openapi/builder"
	generatedopenapi "k8s.io/apiextensions-apiserver/pkg/generated/openapi"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
	openapinamer "k8s.io/apiserver/pkg/endpoints/openapi"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/server/mux"
	"k8s.io/apiserver/pkg/server/routes"
	utilopenapi "k8s.io/apiserver/pkg/util/openapi"
	"k8s.io/klog/v2"
	openapibuilder "k8s.io/kube-openapi/pkg/builder"
	"k8s.io/kube-openapi/pkg/cached"
	"k8s.io/kube-openapi/pkg/common"
	"k8s.io/kube-openapi/pkg/common/restfuladapter"
	"k8s.io/kube-openapi/pkg/handler"
	"k8s.io/kube-openapi/pkg/handler3"
	"k8s.io/kube-openapi/pkg/spec3"
	"k8s.io/kube-openapi/pkg/validation/spec"

	"github.com/pinnace-io/pinnace/internal/server"
)

const (
	openAPIV2Path = "/openapi/v2"
	openAPIV3Path = "/openapi/v3"
)

// documents serves the OpenAPI documents of the built-in groups and of the CRDs. It builds them on request, because most
// clients never read them, and building them takes longer than the rest of startup.
type documents struct {
	// The configurations are those of the main server, extended by the types of apiextensions.k8s.io.
	v2Config    *common.Config
	v3Config    *common.OpenAPIV3Config
	definitions listers.CustomResourceDefinitionLister
	services    func() []*restful.WebService

	// mux holds the upstream handlers, which are added on first use.
	mux *mux.PathRecorderMux

	mu sync.Mutex
	// testKinds is nil once the configurations include it.
	testKinds *server.ForeignOpenAPI
	// builtinV2 is the v2 document without CRDs.
	builtinV2 *spec.Swagger
	v2        *handler.OpenAPIService
	v3        *handler3.OpenAPIService
	// The revisions identify the CRDs that the documents describe. In v3, each group version has its own document.
	v2Revision  string
	v3Revisions map[string]string
}

func newDocuments(main *genericapiserver.Config) *documents {
	namer := openapinamer.NewDefinitionNamer(apiserver.Scheme)
	name := func(name string) (string, spec.Extensions) {
		if strings.HasPrefix(name, "io.k8s.apiextensions-apiserver.") {
			return namer.GetDefinitionName(name)
		}
		return main.OpenAPIV3Config.GetDefinitionName(name)
	}
	d := &documents{v2Config: main.OpenAPIConfig, v3Config: main.OpenAPIV3Config, mux: mux.NewPathRecorderMux("openapi")}
	d.extend(generatedopenapi.GetOpenAPIDefinitions, name)
	return d
}

// extend replaces the configurations by copies that have more definitions. Existing definitions take precedence.
func (d *documents) extend(more common.GetOpenAPIDefinitions, name func(string) (string, spec.Extensions)) {
	v2, v3, existing := *d.v2Config, *d.v3Config, d.v2Config.GetDefinitions
	own := utilopenapi.GetOpenAPIDefinitionsWithoutDisabledFeatures(more)
	v2.GetDefinitionName, v3.GetDefinitionName = name, name
	v2.GetDefinitions = func(ref common.ReferenceCallback) map[string]common.OpenAPIDefinition {
		all := own(ref)
		maps.Copy(all, existing(ref))
		return all
	}
	v3.Definitions = own(func(name string) spec.Ref {
		return spec.MustCreateRef("#/components/schemas/" + common.EscapeJsonPointer(name))
	})
	maps.Copy(v3.Definitions, d.v3Config.Definitions)
	d.v2Config, d.v3Config = &v2, &v3
}

func (d *documents) addTestKinds() {
	kinds, existing := d.testKinds, d.v3Config
	d.testKinds = nil
	if kinds == nil {
		return
	}
	d.extend(kinds.Definitions, func(name string) (string, spec.Extensions) {
		if definition, extensions := existing.GetDefinitionName(name); extensions != nil || definition != name {
			return definition, extensions
		}
		return kinds.Name(name)
	})
}

// install adds the OpenAPI paths to main. services returns the routes of the built-in groups.
func (d *documents) install(main *mux.PathRecorderMux, services func() []*restful.WebService) {
	d.services = services
	main.Handle(openAPIV2Path, d.serveAfter(d.updateV2))
	main.Handle(openAPIV3Path, d.serveAfter(d.updateV3))
	main.HandlePrefix(openAPIV3Path+"/", d.serveAfter(d.updateV3))
}

func (d *documents) serveAfter(update func(klog.Logger, []servedVersion) error) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := d.update(klog.FromContext(r.Context()), update); err != nil {
			responsewriters.InternalError(w, r, err)
			return
		}
		d.mux.ServeHTTP(w, r)
	})
}

func (d *documents) update(logger klog.Logger, update func(klog.Logger, []servedVersion) error) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.addTestKinds()
	crds, err := d.definitions.List(labels.Everything())
	if err != nil {
		return err
	}
	slices.SortFunc(crds, func(a, b *apiextensionsv1.CustomResourceDefinition) int { return cmp.Compare(a.Name, b.Name) })
	var served []servedVersion
	for _, crd := range crds {
		for _, version := range crd.Spec.Versions {
			if version.Served && apihelpers.IsCRDConditionTrue(crd, apiextensionsv1.Established) {
				served = append(served, servedVersion{crd, version.Name})
			}
		}
	}
	return update(logger, served)
}

// servedVersion is one version of an established CRD.
type servedVersion struct {
	crd  *apiextensionsv1.CustomResourceDefinition
	name string
}

// revisionOf returns a string that is never empty, and changes if the schema of one of the versions does.
func revisionOf(versions []servedVersion) string {
	revision := []byte("CRDs:")
	for _, version := range versions {
		revision = fmt.Appendf(revision, " %s/%d", version.crd.UID, version.crd.Generation)
	}
	return string(revision)
}

// buildAll returns one document for each version. It skips a CRD that cannot be described, so that the others still are.
func buildAll[Document *spec.Swagger | *spec3.OpenAPI](
	logger klog.Logger, versions []servedVersion, v2 bool, build func(*apiextensionsv1.CustomResourceDefinition, string, builder.Options) (Document, error),
) []Document {
	var built []Document
	for _, version := range versions {
		document, err := build(version.crd, version.name, builder.Options{V2: v2, IncludeSelectableFields: true})
		if err != nil {
			logger.Error(err, "Omitted a CustomResourceDefinition from OpenAPI", "name", version.crd.Name, "version", version.name)
			continue
		}
		built = append(built, document)
	}
	return built
}

func (d *documents) updateV2(logger klog.Logger, served []servedVersion) error {
	if d.v2 == nil {
		builtin, err := openapibuilder.BuildOpenAPISpecFromRoutes(restfuladapter.AdaptWebServices(d.services()), d.v2Config)
		if err != nil {
			return fmt.Errorf("building the OpenAPI v2 document: %w", err)
		}
		builtin.Definitions = handler.PruneDefaults(builtin.Definitions)
		d.builtinV2, d.v2 = builtin, handler.NewOpenAPIService(builtin)
		d.v2.RegisterOpenAPIVersionedService(openAPIV2Path, d.mux)
	}
	revision := revisionOf(served)
	if revision == d.v2Revision {
		return nil
	}
	parts := buildAll(logger, served, true, builder.BuildOpenAPIV2)
	for _, part := range parts {
		part.Definitions = handler.PruneDefaults(part.Definitions)
	}
	merged, err := builder.MergeSpecs(d.builtinV2, parts...)
	if err != nil {
		return fmt.Errorf("adding the CRDs to the OpenAPI v2 document: %w", err)
	}
	d.v2.UpdateSpecLazy(cached.Static(merged, revision))
	d.v2Revision = revision
	return nil
}

func (d *documents) updateV3(logger klog.Logger, served []servedVersion) error {
	if d.v3 == nil {
		container := restful.NewContainer()
		for _, service := range d.services() {
			container.Add(service)
		}
		d.v3, d.v3Revisions = routes.OpenAPI{V3Config: d.v3Config}.InstallV3(container, d.mux), map[string]string{}
	}
	byPath := map[string][]servedVersion{}
	for _, version := range served {
		path := "apis/" + version.crd.Spec.Group + "/" + version.name
		byPath[path] = append(byPath[path], version)
	}
	for path := range d.v3Revisions {
		if byPath[path] == nil {
			d.v3.DeleteGroupVersion(path)
			delete(d.v3Revisions, path)
		}
	}
	for path, versions := range byPath {
		revision := revisionOf(versions)
		if revision == d.v3Revisions[path] {
			continue
		}
		d.v3Revisions[path] = revision
		merged, err := builder.MergeSpecsV3(buildAll(logger, versions, false, builder.BuildOpenAPIV3)...)
		if err != nil {
			logger.Error(err, "Failed to update an OpenAPI document", "path", path)
			continue
		}
		d.v3.UpdateGroupVersion(path, merged)
	}
	return nil
}
