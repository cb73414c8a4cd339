// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package core_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	internalcore "k8s.io/kubernetes/pkg/apis/core"
	upstreamv1 "k8s.io/kubernetes/pkg/apis/core/v1"
	upstreamvalidation "k8s.io/kubernetes/pkg/apis/core/validation"

	"github.com/pinnace-io/pinnace/internal/standalone/apis/core"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func wantUpstreamErrors(t *testing.T, what string, want, got field.ErrorList) {
	t.Helper()
	if diff := cmp.Diff(render(want), render(got)); diff != "" {
		t.Errorf("%s (-upstream +ours):\n%s", what, diff)
	}
}

// Each test ConfigMap is validated as a create, and as an update from every other test ConfigMap.
func TestConfigMapValidationMatchesUpstream(t *testing.T) {
	t.Parallel()
	full := map[string]string{"a": strings.Repeat("x", corev1.MaxSecretSize)}
	binary := map[string][]byte{"b": {0}}
	ours := map[string]*corev1.ConfigMap{
		"empty":                {},
		"invalid metadata":     {ObjectMeta: metav1.ObjectMeta{Finalizers: []string{"x"}}},
		"invalid keys":         {Data: map[string]string{"a b": ""}, BinaryData: map[string][]byte{"..": nil}},
		"duplicate key":        {Data: map[string]string{"b": ""}, BinaryData: binary},
		"at the size limit":    {Data: full},
		"over the size limit":  {Data: full, BinaryData: binary},
		"mutable":              {Immutable: new(false), BinaryData: binary},
		"immutable":            {Immutable: new(true)},
		"immutable and empty":  {Immutable: new(true), Data: map[string]string{}, BinaryData: map[string][]byte{}},
		"immutable and binary": {Immutable: new(true), BinaryData: binary},
	}
	theirs := map[string]*internalcore.ConfigMap{}
	for name, configMap := range ours {
		configMap.Name, configMap.Namespace, configMap.ResourceVersion = "a.b", "default", "1"
		external := configMap.DeepCopy()
		upstreamv1.SetObjectDefaults_ConfigMap(external)
		theirs[name] = &internalcore.ConfigMap{}
		require.NoError(t, upstreamv1.Convert_v1_ConfigMap_To_core_ConfigMap(external, theirs[name], nil))
		core.SetObjectDefaults_ConfigMap(configMap)
	}
	for name, configMap := range ours {
		wantUpstreamErrors(t, name, upstreamvalidation.ValidateConfigMap(theirs[name]), core.ValidateConfigMap(configMap))
		for oldName, old := range ours {
			wantUpstreamErrors(t, name+" replacing "+oldName,
				upstreamvalidation.ValidateConfigMapUpdate(theirs[name], theirs[oldName]), core.ValidateConfigMapUpdate(configMap, old))
		}
	}
}

// secretCases returns a Secret for every combination of type and contents. Some combinations are invalid.
func secretCases() map[string]*corev1.Secret {
	allKeys := func(value string) map[string]string {
		return map[string]string{".dockercfg": value, ".dockerconfigjson": value, "ssh-privatekey": value, "tls.crt": value, "tls.key": value}
	}
	full := map[string][]byte{"a": make([]byte, corev1.MaxSecretSize)}
	cases := map[string]*corev1.Secret{
		"invalid metadata":    {ObjectMeta: metav1.ObjectMeta{Generation: -1}},
		"invalid key":         {StringData: map[string]string{"a/b": ""}},
		"at the size limit":   {Data: full},
		"over the size limit": {Data: full, StringData: map[string]string{"b": "x"}},
		"mutable":             {Immutable: new(false)},
		"immutable":           {Immutable: new(true)},
		"immutable and empty": {Immutable: new(true), Data: map[string][]byte{}},
	}
	for _, secretType := range []corev1.SecretType{
		"", "example.com/custom", corev1.SecretTypeTLS, corev1.SecretTypeDockercfg, corev1.SecretTypeDockerConfigJson,
		corev1.SecretTypeBasicAuth, corev1.SecretTypeSSHAuth, corev1.SecretTypeServiceAccountToken,
	} {
		for contents, secret := range map[string]*corev1.Secret{
			"an annotation": {ObjectMeta: metav1.ObjectMeta{Annotations: map[string]string{corev1.ServiceAccountNameKey: "x"}}},
			"some keys":     {StringData: map[string]string{"password": "", "tls.key": ""}},
			"empty values":  {StringData: allKeys("")},
			"JSON objects":  {StringData: allKeys("{}")},
			"JSON arrays":   {StringData: allKeys("[]")},
		} {
			secret.Type = secretType
			cases[string(secretType)+" with "+contents] = secret
		}
	}
	return cases
}

func TestSecretValidationMatchesUpstream(t *testing.T) {
	t.Parallel()
	ours, theirs := secretCases(), map[string]*internalcore.Secret{}
	for name, secret := range ours {
		secret.Name, secret.Namespace, secret.ResourceVersion = "a.b", "default", "1"
		external := secret.DeepCopy()
		upstreamv1.SetObjectDefaults_Secret(external)
		theirs[name] = &internalcore.Secret{}
		require.NoError(t, upstreamv1.Convert_v1_Secret_To_core_Secret(external, theirs[name], nil))
		core.SetObjectDefaults_Secret(secret)
		require.NoError(t, core.NormalizeSecret(secret))
	}
	scheme, upstream := schemes(t)
	for name, secret := range ours {
		wantUpstreamErrors(t, name, upstreamvalidation.ValidateSecret(theirs[name]), core.ValidateSecret(secret))
		wantUpstreamErrors(t, name+", declaratively", upstream.Validate(t.Context(), nil, secret), scheme.Validate(t.Context(), nil, secret))
		for oldName, old := range ours {
			what := name + " replacing " + oldName
			wantUpstreamErrors(t, what, upstreamvalidation.ValidateSecretUpdate(theirs[name], theirs[oldName]), core.ValidateSecretUpdate(secret, old))
			wantUpstreamErrors(t, what+", declaratively",
				upstream.ValidateUpdate(t.Context(), nil, secret, old), scheme.ValidateUpdate(t.Context(), nil, secret, old))
		}
	}
}

func TestNormalizeSecret(t *testing.T) {
	t.Parallel()
	shared := map[string][]byte{"kept": []byte("1"), "replaced": []byte("2")}
	secret := &corev1.Secret{Data: shared, StringData: map[string]string{"replaced": "3", "added": "4"}}
	require.NoError(t, core.NormalizeSecret(secret))
	want := &corev1.Secret{Data: map[string][]byte{"kept": []byte("1"), "replaced": []byte("3"), "added": []byte("4")}}
	if diff := cmp.Diff(want, secret); diff != "" {
		t.Errorf("Secret (-want +got):\n%s", diff)
	}
	if len(shared) != 2 || string(shared["replaced"]) != "2" {
		t.Errorf("the original map was modified: %q", shared)
	}
}
