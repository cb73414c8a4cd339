// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package core

import (
	"encoding/json"
	"maps"
	"reflect"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/pkg/apis/objectmeta"
)

// The errors in this file match those of pkg/apis/core/validation in k8s.io/kubernetes. Upstream reports invalid keys in
// random order; here they are sorted.

// ValidateConfigMap validates a ConfigMap.
func ValidateConfigMap(configMap *corev1.ConfigMap) field.ErrorList {
	errs := objectmeta.Validate(&configMap.ObjectMeta, true, apivalidation.NameIsDNSSubdomain, field.NewPath("metadata"))
	data := field.NewPath("data")
	for _, key := range slices.Sorted(maps.Keys(configMap.Data)) {
		errs = append(errs, validateKeys(data, key)...)
		if _, duplicate := configMap.BinaryData[key]; duplicate {
			errs = append(errs, field.Invalid(data.Key(key), key, "duplicate of key present in binaryData"))
		}
	}
	errs = append(errs, validateKeys(field.NewPath("binaryData"), slices.Sorted(maps.Keys(configMap.BinaryData))...)...)
	if sizeOfValues(configMap.Data)+sizeOfValues(configMap.BinaryData) > corev1.MaxSecretSize {
		errs = append(errs, field.TooLong(field.NewPath(""), "", corev1.MaxSecretSize))
	}
	return errs
}

// ValidateConfigMapUpdate validates an update to a ConfigMap.
func ValidateConfigMapUpdate(configMap, old *corev1.ConfigMap) field.ErrorList {
	errs := objectmeta.ValidateUpdate(&configMap.ObjectMeta, &old.ObjectMeta, field.NewPath("metadata"))
	if ptr.Deref(old.Immutable, false) {
		errs = slices.Concat(errs,
			forbidChange("immutable", configMap.Immutable, old.Immutable),
			forbidChange("data", configMap.Data, old.Data),
			forbidChange("binaryData", configMap.BinaryData, old.BinaryData))
	}
	return append(errs, ValidateConfigMap(configMap)...)
}

// ValidateSecret validates a normalized Secret. The errors do not include its values.
func ValidateSecret(secret *corev1.Secret) field.ErrorList {
	errs := objectmeta.Validate(&secret.ObjectMeta, true, apivalidation.NameIsDNSSubdomain, field.NewPath("metadata"))
	data := field.NewPath("data")
	errs = append(errs, validateKeys(data, slices.Sorted(maps.Keys(secret.Data))...)...)
	if sizeOfValues(secret.Data) > corev1.MaxSecretSize {
		errs = append(errs, field.TooLong(data, "", corev1.MaxSecretSize))
	}
	return append(errs, validateSecretType(secret)...)
}

// ValidateSecretUpdate validates an update to a Secret.
func ValidateSecretUpdate(secret, old *corev1.Secret) field.ErrorList {
	errs := slices.Concat(
		objectmeta.ValidateUpdate(&secret.ObjectMeta, &old.ObjectMeta, field.NewPath("metadata")),
		apivalidation.ValidateImmutableField(secret.Type, old.Type, field.NewPath("type")).WithOrigin("immutable").MarkCoveredByDeclarative())
	if ptr.Deref(old.Immutable, false) {
		errs = slices.Concat(errs, forbidChange("immutable", secret.Immutable, old.Immutable), forbidChange("data", secret.Data, old.Data))
	}
	return append(errs, ValidateSecret(secret)...)
}

func validateSecretType(secret *corev1.Secret) field.ErrorList {
	switch secret.Type {
	case corev1.SecretTypeTLS:
		return requireKeys(secret, corev1.TLSCertKey, corev1.TLSPrivateKeyKey)
	case corev1.SecretTypeDockercfg:
		return requireJSONObject(secret, corev1.DockerConfigKey)
	case corev1.SecretTypeDockerConfigJson:
		return requireJSONObject(secret, corev1.DockerConfigJsonKey)
	case corev1.SecretTypeBasicAuth:
		// A basic-auth Secret needs a username or a password. Either one is enough.
		if missing := requireKeys(secret, corev1.BasicAuthUsernameKey, corev1.BasicAuthPasswordKey); len(missing) == 2 {
			return missing
		}
	case corev1.SecretTypeSSHAuth:
		if len(secret.Data[corev1.SSHAuthPrivateKey]) == 0 {
			return field.ErrorList{field.Required(field.NewPath("data").Key(corev1.SSHAuthPrivateKey), "")}
		}
	case corev1.SecretTypeServiceAccountToken:
		if secret.Annotations[corev1.ServiceAccountNameKey] == "" {
			return field.ErrorList{field.Required(field.NewPath("metadata", "annotations").Key(corev1.ServiceAccountNameKey), "")}
		}
	}
	return nil
}

func requireKeys(secret *corev1.Secret, keys ...string) field.ErrorList {
	var errs field.ErrorList
	for _, key := range keys {
		if _, found := secret.Data[key]; !found {
			errs = append(errs, field.Required(field.NewPath("data").Key(key), ""))
		}
	}
	return errs
}

func requireJSONObject(secret *corev1.Secret, key string) field.ErrorList {
	if missing := requireKeys(secret, key); len(missing) > 0 {
		return missing
	}
	var object map[string]any // do not change this type, because its name appears in the error that clients see
	if err := json.Unmarshal(secret.Data[key], &object); err != nil {
		return field.ErrorList{field.Invalid(field.NewPath("data").Key(key), "<secret contents redacted>", err.Error())}
	}
	return nil
}

func validateKeys(path *field.Path, keys ...string) field.ErrorList {
	var errs field.ErrorList
	for _, key := range keys {
		for _, message := range validation.IsConfigMapKey(key) {
			errs = append(errs, field.Invalid(path.Key(key), key, message))
		}
	}
	return errs
}

func sizeOfValues[V string | []byte](data map[string]V) int {
	size := 0
	for _, value := range data {
		size += len(value)
	}
	return size
}

// forbidChange returns an error if a field of an immutable object has changed. As in kube-apiserver, nil differs from empty.
func forbidChange[T any](name string, value, old T) field.ErrorList {
	if reflect.DeepEqual(value, old) {
		return nil
	}
	return field.ErrorList{field.Forbidden(field.NewPath(name), "field is immutable when `immutable` is set")}
}
