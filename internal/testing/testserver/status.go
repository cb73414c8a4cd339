// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testserver

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// StatusSummary is the code, reason and message of an error response.
type StatusSummary struct {
	Code            int
	Reason, Message string
}

// Status summarizes an error response.
func (resp Response) Status() StatusSummary {
	return StatusSummary{Code: resp.Code, Reason: resp.Text("reason"), Message: resp.Message()}
}

// WantStatus checks that the response is the expected error. In want.Message, $NAME stands for the name argument.
func WantStatus(t *testing.T, resp Response, name string, want StatusSummary) {
	t.Helper()
	want.Message = strings.NewReplacer(`"$NAME"`, strconv.Quote(name), "$NAME", name).Replace(want.Message)
	if diff := cmp.Diff(want, resp.Status()); diff != "" {
		t.Errorf("status (-want +got):\n%s\nresponse: %s", diff, resp.Raw)
	}
	if resp.Text("kind") != "Status" || resp.Text("status") != "Failure" || resp.Field("code") != float64(want.Code) {
		t.Errorf("the body is not a failure Status with code %d: %s", want.Code, resp.Raw)
	}
}

// Failure is a complete expected error response. Details is YAML, or empty if the Status has none.
type Failure struct {
	Code            int
	Reason, Message string
	Details         string
}

// WantFailure compares the status code and the whole body with want.
func WantFailure(t *testing.T, resp Response, want Failure) {
	t.Helper()
	status := map[string]any{
		"kind": "Status", "apiVersion": "v1", "metadata": map[string]any{}, "status": "Failure",
		"message": want.Message, "code": float64(want.Code),
	}
	if want.Reason != "" {
		status["reason"] = want.Reason
	}
	if want.Details != "" {
		status["details"] = ValueFromYAML(t, want.Details)
	}
	if diff := cmp.Diff(status, resp.Object); resp.Code != want.Code || diff != "" {
		t.Errorf("got %d, want %d; the body differs (-want +got):\n%s", resp.Code, want.Code, diff)
	}
}

// MethodNotAllowed returns the error for an unsupported HTTP method.
func MethodNotAllowed() Failure {
	return Failure{
		Code: http.StatusMethodNotAllowed, Reason: "MethodNotAllowed",
		Message: "the server does not allow this method on the requested resource", Details: "{}",
	}
}

// Invalid returns a validation error. kind is "Kind" or "Kind.group", and each cause is "field: message".
func Invalid(t *testing.T, kind, name string, causes ...string) Failure {
	t.Helper()
	bare, group, _ := strings.Cut(kind, ".")
	details := map[string]any{"kind": bare}
	for key, value := range map[string]string{"name": name, "group": group} {
		if value != "" {
			details[key] = value
		}
	}
	var list []any
	var distinct []string
	for _, cause := range causes {
		path, message, _ := strings.Cut(cause, ": ")
		beginning, _, _ := strings.Cut(message, ":")
		reason, ok := causeReasons()[beginning]
		if !ok {
			t.Fatalf("unknown reason for the cause %q", cause)
		}
		item := map[string]any{"reason": reason, "message": message}
		if path != "<nil>" {
			item["field"] = path
		}
		list = append(list, item)
		if !slices.Contains(distinct, cause) {
			distinct = append(distinct, cause)
		}
	}
	details["causes"] = list
	text, err := json.Marshal(details)
	require.NoError(t, err)
	message := strings.Join(distinct, ", ")
	if len(distinct) > 1 {
		message = "[" + message + "]"
	}
	return Failure{
		Code: http.StatusUnprocessableEntity, Reason: "Invalid", Details: string(text),
		Message: fmt.Sprintf("%s %q is invalid: %s", kind, name, message),
	}
}

func causeReasons() map[string]string {
	return map[string]string{
		"Required value":    "FieldValueRequired",
		"Duplicate value":   "FieldValueDuplicate",
		"Invalid value":     "FieldValueInvalid",
		"Unsupported value": "FieldValueNotSupported",
		"Forbidden":         "FieldValueForbidden",
		"Too long":          "FieldValueTooLong",
		"Too many":          "FieldValueTooMany",
		"Not found":         "FieldValueNotFound",
		"Internal error":    "InternalError",
	}
}

// Common endings of validation messages.
const (
	MsgSubdomain     = `a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')`
	MsgDNSLabel      = "a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must start and end with an alphanumeric character (e.g. 'my-name',  or '123-abc', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?')"
	MsgLabelValue    = "a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyValue',  or 'my_value',  or '12345', regex used for validation is '(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?')"
	MsgQualifiedName = "name part must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyName',  or 'my.name',  or '123-abc', regex used for validation is '([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]')"
	MsgPercent       = "a valid percent string must be a numeric string followed by an ending '%' (e.g. '1%',  or '93%', regex used for validation is '[0-9]+%')"
	MsgIPAddress     = "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)"
)
