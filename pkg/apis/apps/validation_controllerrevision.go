// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apps

import (
	"encoding/json"

	appsv1 "k8s.io/api/apps/v1"
	apimachineryvalidation "k8s.io/apimachinery/pkg/api/validation"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/internal/kube/builtin"
)

// ValidateControllerRevisionName validates a ControllerRevision's name or, if prefix is true, its generateName.
func ValidateControllerRevisionName(name string, prefix bool) []string {
	return apimachineryvalidation.NameIsDNSSubdomain(name, prefix)
}

// ValidateControllerRevision validates a new ControllerRevision. Its data must be a JSON object, whose content is not
// checked.
func ValidateControllerRevision(revision *appsv1.ControllerRevision) field.ErrorList {
	errs := validateControllerRevision(revision)
	return append(errs, validateRevisionData(revision.Data, field.NewPath("data"))...)
}

// ValidateControllerRevisionUpdate validates an update. The revision number can change. The data is immutable and is
// not validated again.
func ValidateControllerRevisionUpdate(revision, old *appsv1.ControllerRevision) field.ErrorList {
	errs := builtin.ValidateMetadataUpdate(&revision.ObjectMeta, &old.ObjectMeta, field.NewPath("metadata"))
	errs = append(errs, validateControllerRevision(revision)...)
	return append(errs, apimachineryvalidation.ValidateImmutableField(revision.Data, old.Data, field.NewPath("data"))...)
}

func validateControllerRevision(revision *appsv1.ControllerRevision) field.ErrorList {
	errs := builtin.ValidateMetadata(&revision.ObjectMeta, true, ValidateControllerRevisionName, field.NewPath("metadata"))
	return append(errs, notNegative(revision.Revision, field.NewPath("revision"))...)
}

// validateRevisionData checks that a revision's data is a JSON object. A protobuf request can put arbitrary bytes there.
func validateRevisionData(data runtime.RawExtension, path *field.Path) field.ErrorList {
	if data.Raw == nil {
		return field.ErrorList{field.Required(path, "data is mandatory")}
	}
	var value any
	if err := json.Unmarshal(data.Raw, &value); err != nil {
		return field.ErrorList{field.Invalid(path, "<value omitted>", "error parsing data: "+err.Error())}
	}
	if value == nil {
		return field.ErrorList{field.Required(path, "data is mandatory")}
	}
	if _, ok := value.(map[string]any); !ok {
		return field.ErrorList{field.Required(path, "data must be a valid JSON object")}
	}
	return nil
}
