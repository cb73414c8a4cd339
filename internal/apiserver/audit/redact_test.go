// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package audit

import (
	"encoding/base64"
	"strings"
	"testing"

	auditinternal "k8s.io/apiserver/pkg/apis/audit"
	genericapiserver "k8s.io/apiserver/pkg/server"
)

func TestRedactJSON(t *testing.T) {
	t.Parallel()
	const key = `-----BEGIN EC PRIVATE KEY-----\nMA==\n-----END EC PRIVATE KEY-----\n`
	encoded := base64.StdEncoding.EncodeToString([]byte("-----BEGIN CERTIFICATE-----\nMA==\n-----END CERTIFICATE-----\n" + strings.ReplaceAll(key, `\n`, "\n")))
	for name, test := range map[string]struct{ document, want string }{
		"nothing":                      {`{"a": 1, "b": ["x", 12345678901234567890]}`, `{"a": 1, "b": ["x", 12345678901234567890]}`},
		"a key":                        {`{"a": {"b": "` + key + `"}, "c": 12345678901234567890}`, `{"a":{"b":"(private key omitted)"},"c":12345678901234567890}`},
		"a key in base64":              {`[{"op": "add", "value": "` + encoded + `"}]`, `[{"op":"add","value":"(private key omitted)"}]`},
		"last-applied annotation":      {`{"a": "{\"b\": \"` + encoded + `\"}"}`, `{"a":"{\"b\":\"(private key omitted)\"}"}`},
		"an error that quotes one":     {`{"message": "Invalid value: \"` + encoded + `\": no"}`, `{"message":"(private key omitted)"}`},
		"a string that resembles JSON": {`{"a": "{b"}`, `{"a": "{b"}`},
		"invalid JSON":                 {`{"a": `, `null`},
	} {
		got, found := redactJSON([]byte(test.document))
		if string(got) != test.want {
			t.Errorf("%s: %s, want %s", name, got, test.want)
		}
		if found != (test.document != test.want) {
			t.Errorf("%s: got found=%t, want the opposite", name, found)
		}
	}
}

func TestUnknownOmitValue(t *testing.T) {
	t.Parallel()
	p := &auditinternal.Policy{}
	p.Annotations = map[string]string{omitAnnotation: "granted-reads,everything"}
	err := applyRedaction(&genericapiserver.Config{}, p)
	if want := `--audit-policy-file: the annotation audit.pinnace.dev/omit has "everything", want granted-reads or private-keys`; err == nil || err.Error() != want {
		t.Errorf("error is %v, want %s", err, want)
	}
}
