// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package crd obtains the CustomResourceDefinition of a kind, from its Go types or from a file, and checks schemas as
// kube-apiserver does.
package crd

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"

	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/validation"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel/model"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	celconfig "k8s.io/apiserver/pkg/apis/cel"
	"k8s.io/apiserver/pkg/cel/environment"
	kjson "sigs.k8s.io/json"
	"sigs.k8s.io/yaml"
)

// Short names for the types of apiextensions.k8s.io/v1.
type (
	// Definition is a CustomResourceDefinition.
	Definition = apiextensionsv1.CustomResourceDefinition
	// Version is one version in a Definition.
	Version = apiextensionsv1.CustomResourceDefinitionVersion
	// Schema is the schema of an object or field.
	Schema = apiextensionsv1.JSONSchemaProps
)

// Find returns the definition of a kind from a stream of YAML documents, and an error for each field that it had to ignore. If
// several groups have the kind, the given group is preferred.
func Find(text []byte, group, kind string) (found *Definition, ignored []error, err error) {
	reader := utilyaml.NewYAMLReader(bufio.NewReader(bytes.NewReader(text)))
	for {
		document, err := reader.Read()
		if errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return nil, nil, err
		}
		if document, err = yaml.YAMLToJSON(document); err != nil {
			return nil, nil, err
		}
		var meta metav1.TypeMeta
		if kjson.UnmarshalCaseSensitivePreserveInts(document, &meta) != nil || meta.Kind != "CustomResourceDefinition" {
			continue
		}
		if want := apiextensionsv1.SchemeGroupVersion.String(); meta.APIVersion != want {
			return nil, nil, fmt.Errorf("the apiVersion is %q; expected %s", meta.APIVersion, want)
		}
		definition := &Definition{}
		unknown, err := kjson.UnmarshalStrict(document, definition)
		if err != nil {
			return nil, nil, err
		}
		if definition.Spec.Names.Kind == kind && (found == nil || definition.Spec.Group == group) {
			found, ignored = definition, unknown
		}
	}
	if found == nil {
		return nil, nil, fmt.Errorf("it has no CustomResourceDefinition of the kind %s", kind)
	}
	apiextensionsv1.SetDefaults_CustomResourceDefinitionSpec(&found.Spec)
	return found, ignored, nil
}

// Validate returns the errors for which kube-apiserver would refuse to create a definition with the names and one version of d.
func Validate(ctx context.Context, d *Definition, version Version) field.ErrorList {
	single := &Definition{Spec: apiextensionsv1.CustomResourceDefinitionSpec{Group: d.Spec.Group, Names: d.Spec.Names, Scope: d.Spec.Scope}}
	single.Name = d.Spec.Names.Plural + "." + d.Spec.Group
	// The approval of groups under k8s.io concerns only clusters.
	single.Annotations = map[string]string{apiextensionsv1.KubeAPIApprovedAnnotation: "unapproved"}
	version.Storage = true
	single.Spec.Versions = []Version{version}
	apiextensionsv1.SetDefaults_CustomResourceDefinition(single)
	var internal apiextensions.CustomResourceDefinition
	if err := apiextensionsv1.Convert_v1_CustomResourceDefinition_To_apiextensions_CustomResourceDefinition(single, &internal, nil); err != nil {
		return field.ErrorList{field.InternalError(field.NewPath("spec"), err)}
	}
	return validation.ValidateCustomResourceDefinition(ctx, &internal)
}

// CompileRule compiles one CEL rule for a value with the given schema, which is a whole object if root is true. It reports
// whether the rule compares the value with its previous state.
func CompileRule(s Schema, rule apiextensionsv1.ValidationRule, root bool) (usesOldSelf bool, err error) {
	s.XValidations = apiextensionsv1.ValidationRules{rule}
	var internal apiextensions.JSONSchemaProps
	if err := apiextensionsv1.Convert_v1_JSONSchemaProps_To_apiextensions_JSONSchemaProps(&s, &internal, nil); err != nil {
		return false, err
	}
	structural, err := schema.NewStructural(&internal)
	if err != nil {
		return false, err
	}
	base := environment.MustBaseEnvSet(environment.DefaultCompatibilityVersion())
	results, err := cel.Compile(structural, model.SchemaDeclType(structural, root), celconfig.PerCallLimit, base, cel.NewExpressionsEnvLoader())
	switch {
	case err != nil:
		return false, err
	case results[0].Error != nil:
		return false, results[0].Error
	case results[0].MessageExpressionError != nil:
		return false, results[0].MessageExpressionError
	}
	return results[0].UsesOldSelf, nil
}
