// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testkinds

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
)

// CheckEnabledAPIs returns an error for each version or resource that --runtime-config enables by name, but that is not
// served. A test would otherwise get 404 much later.
func CheckEnabledAPIs(runtimeConfig map[string]string, served []schema.GroupVersionResource) error {
	known := sets.New("api/all", "api/ga", "api/beta", "api/alpha", "apiextensions.k8s.io/v1", "apiextensions.k8s.io/v1/customresourcedefinitions")
	for _, r := range served {
		known.Insert(r.GroupVersion().String(), r.GroupVersion().String()+"/"+r.Resource)
	}
	var errs []error
	for _, key := range slices.Sorted(maps.Keys(runtimeConfig)) {
		enabled, _ := strconv.ParseBool(runtimeConfig[key])
		if (enabled || runtimeConfig[key] == "") && !known.Has(APIName(key)) {
			errs = append(errs, fmt.Errorf("--runtime-config: %s cannot be served: this server lacks it, or its feature gate is off", key))
		}
	}
	return errors.Join(errs...)
}

// APIName returns a key of --runtime-config with the core group spelled as in an apiVersion.
func APIName(key string) string {
	if strings.HasPrefix(key, "api/v1") {
		key = strings.TrimPrefix(key, "api")
	}
	return strings.Trim(key, "/")
}
