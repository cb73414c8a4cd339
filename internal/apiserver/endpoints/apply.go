// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package endpoints

import (
	"net/http"
	"path"
	"reflect"
	"strings"

	"github.com/emicklei/go-restful/v3"
	genericapi "k8s.io/apiserver/pkg/endpoints"
	"k8s.io/apiserver/pkg/registry/rest"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/pinnace-io/pinnace/internal/apiserver/fieldmanager/apply"
)

// shortenApplies wraps the PATCH routes of a built-in group, whose admission must come from apply.Admission.
func shortenApplies(service *restful.WebService, group *genericapi.APIGroupVersion) {
	for name, storage := range group.Storage {
		plural, subresource, _ := strings.Cut(name, "/")
		if _, filters := storage.(rest.ResetFieldsFilterStrategy); filters {
			continue
		}
		endpoint := apply.Endpoint{Version: group.GroupVersion, Subresource: subresource, Type: reflect.TypeOf(storage.New()), Converter: group.TypeConverter}
		if strategy, ok := storage.(rest.ResetFieldsStrategy); ok {
			endpoint.Reset = strategy.GetResetFields()[fieldpath.APIVersion(group.GroupVersion.String())]
		}
		for _, route := range routesEndingIn(service, path.Join("/", plural, "{name}", subresource)) {
			if route.Method == http.MethodPatch {
				route.Function = endpoint.Wrap(route.Function)
			}
		}
	}
}
