// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

const (
	secretsPath    = "/api/v1/namespaces/default/secrets"
	configMapsPath = "/api/v1/namespaces/default/configmaps"
	secretValue    = "a-confidential-value"

	secretsEncryption = `
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
- resources: [secrets]
  providers:
  - secretbox: {keys: [{name: a, secret: MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=}]}
`
)

func TestSecrets(t *testing.T) {
	t.Parallel()
	ts.SkipIfExternal(t, "the test reads the server's files")
	log, encryption := filepath.Join(t.TempDir(), "audit.log"), filepath.Join(t.TempDir(), "encryption.yaml")
	ts.WriteFile(t, encryption, secretsEncryption)
	environment := &envtest.Environment{Args: []string{"--audit-log-path=" + log, "--encryption-provider-config=" + encryption}}
	admin := ts.StartEnvironment(t, environment)
	post := func(config *rest.Config, path, body string) ts.Request {
		return ts.Request{Config: config, Method: http.MethodPost, Path: path, Body: ts.FromYAML(t, body)}
	}
	get := func(config *rest.Config, path string) ts.Request {
		return ts.Request{Config: config, Method: http.MethodGet, Path: path}
	}
	awaitCode := func(t *testing.T, request ts.Request, code int) {
		t.Helper()
		require.Eventually(t, func() error { return ts.DiffError(code, ts.Send(t, request).Code) })
	}
	created := ts.MustSend(t, post(admin, secretsPath, "{metadata: {name: x}, stringData: {a: "+secretValue+"}}"))
	encoded := base64.StdEncoding.EncodeToString([]byte(secretValue))

	t.Run("a key pair is stored and selected by type", func(t *testing.T) {
		certificate, key, err := cert.GenerateSelfSignedCertKey("example.com", nil, nil)
		require.NoError(t, err)
		body := fmt.Sprintf("{metadata: {name: tls}, type: kubernetes.io/tls, stringData: {tls.crt: %q, tls.key: %q}}", certificate, key)
		if warnings := ts.MustSend(t, post(admin, secretsPath, body)).Warnings(); len(warnings) > 0 {
			t.Errorf("warnings = %q, want none", warnings)
		}
		if names := ts.MustSend(t, get(admin, secretsPath+"?fieldSelector=type%3Dkubernetes.io/tls")).Names(); len(names) != 1 || names[0] != "tls" {
			t.Errorf("Secrets of the TLS type = %q, want only tls", names)
		}
		if read := ts.MustSend(t, get(admin, secretsPath+"/tls")); !bytes.Contains(read.Raw, base64.StdEncoding.AppendEncode(nil, key)) {
			t.Errorf("the key is missing from %s", read.Raw)
		}
	})

	t.Run("the audit log has accesses but no data", func(t *testing.T) {
		patch := func(body string) ts.Request {
			return ts.Request{Config: admin, Method: http.MethodPatch, Path: secretsPath + "/x?fieldValidation=Strict", ContentType: ts.MergePatch, Body: body}
		}
		for name, response := range map[string]ts.Response{
			"create":        created,
			"get":           ts.MustSend(t, get(admin, secretsPath+"/x")),
			"list":          ts.MustSend(t, get(admin, secretsPath)),
			"patch":         ts.MustSend(t, patch(`{"stringData": {"b": "`+secretValue+`"}}`)),
			"invalid patch": ts.MustSend(t, patch(`{"stringDate": {"b": "`+secretValue+`"}}`), http.StatusUnprocessableEntity),
		} {
			events := eventsOf(t, log, response)
			if len(events) != 1 || bodies(events[0]) != "Metadata" || int(events[0].ResponseStatus.Code) != response.Code {
				t.Errorf("%s: got %+v, want one Metadata event with code %d", name, events, response.Code)
			}
		}
		if filesContain(t, log, secretValue) || filesContain(t, log, encoded) {
			t.Error("the audit log contains the Secret's data")
		}
	})

	t.Run("data is encrypted at rest", func(t *testing.T) {
		ts.MustSend(t, post(admin, configMapsPath, "{metadata: {name: x}, data: {a: a-public-value}}"))
		for text, want := range map[string]bool{"a-public-value": true, "k8s:enc:secretbox:v1:a:": true, secretValue: false} {
			if got := filesContain(t, filepath.Join(environment.DataDir, "etcd"), text); got != want {
				t.Errorf("etcd's files contain %q: %t, want %t", text, got, want)
			}
		}
		if got := ts.MustSend(t, get(admin, secretsPath+"/x")).Text("data.a"); got != encoded {
			t.Errorf("data.a = %q, want %q", got, encoded)
		}
	})

	for role, want := range map[string]struct{ readSecrets, create int }{
		"view":  {http.StatusForbidden, http.StatusForbidden},
		"edit":  {http.StatusOK, http.StatusCreated},
		"admin": {http.StatusOK, http.StatusCreated},
	} {
		t.Run("role "+role, func(t *testing.T) {
			user, err := environment.AddUser(role + "-user")
			require.NoError(t, err)
			ts.MustSend(t, post(admin, "/apis/rbac.authorization.k8s.io/v1/namespaces/default/rolebindings",
				fmt.Sprintf("{metadata: {name: %[1]s}, roleRef: {kind: ClusterRole, name: %[1]s}, subjects: [{kind: User, name: %[1]s-user}]}", role)))
			awaitCode(t, get(user, configMapsPath), http.StatusOK)
			awaitCode(t, get(user, secretsPath), want.readSecrets)
			awaitCode(t, get(user, secretsPath+"/x"), want.readSecrets)
			awaitCode(t, post(user, secretsPath, "{metadata: {generateName: x}}"), want.create)
			awaitCode(t, post(user, configMapsPath, "{metadata: {generateName: x}}"), want.create)
		})
	}

	t.Run("a Secret is deleted with its owner", func(t *testing.T) {
		owner := ts.MustSend(t, post(admin, configMapsPath, "{metadata: {name: owner}}"))
		ts.MustSend(t, post(admin, secretsPath,
			fmt.Sprintf("{metadata: {name: owned, ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: owner, uid: %q}]}}", owner.Text("metadata.uid"))))
		ts.MustSend(t, ts.Request{Config: admin, Method: http.MethodDelete, Path: configMapsPath + "/owner"})
		awaitCode(t, get(admin, secretsPath+"/owned"), http.StatusNotFound)
	})
}

func filesContain(t *testing.T, root, text string) bool {
	t.Helper()
	found := false
	err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || found || !entry.Type().IsRegular() {
			return err
		}
		content, err := os.ReadFile(path)
		found = bytes.Contains(content, []byte(text))
		return err
	})
	require.NoError(t, err)
	return found
}
