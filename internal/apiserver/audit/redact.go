// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package audit

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	auditinternal "k8s.io/apiserver/pkg/apis/audit"
	"k8s.io/apiserver/pkg/audit"
	genericapiserver "k8s.io/apiserver/pkg/server"
)

const (
	// omitAnnotation is a policy annotation with a comma-separated list of what to omit from the log.
	omitAnnotation   = "audit.pinnace.dev/omit"
	omitGrantedReads = "granted-reads"
	omitPrivateKeys  = "private-keys"
)

func applyRedaction(config *genericapiserver.Config, p *auditinternal.Policy) error {
	omit := p.Annotations[omitAnnotation]
	if omit == "" {
		return nil
	}
	b := redactingBackend{Backend: config.AuditBackend}
	for what := range strings.SplitSeq(omit, ",") {
		switch strings.TrimSpace(what) {
		case omitGrantedReads:
			b.grantedReads = true
		case omitPrivateKeys:
			b.privateKeys = true
		default:
			return fmt.Errorf("--audit-policy-file: the annotation %s has %q, want %s or %s", omitAnnotation, what, omitGrantedReads, omitPrivateKeys)
		}
	}
	config.AuditBackend = b
	return nil
}

// redactingBackend drops events for authorized reads, and removes private keys from the remaining events.
type redactingBackend struct {
	audit.Backend
	grantedReads, privateKeys bool
}

// ProcessEvents implements audit.Sink.
func (b redactingBackend) ProcessEvents(events ...*auditinternal.Event) bool {
	kept := make([]*auditinternal.Event, 0, len(events))
	for _, event := range events {
		if b.grantedReads && isGrantedRead(event) && !isClientSecretAccess(event) {
			continue
		}
		if b.privateKeys {
			// Modify a copy, because the request handler still uses the original event.
			redacted := *event
			redacted.RequestObject, redacted.ResponseObject = redactBody(event.RequestObject), redactBody(event.ResponseObject)
			redacted.ResponseStatus = redactStatus(withoutSecretError(event))
			event = &redacted
		}
		kept = append(kept, event)
	}
	return len(kept) == 0 || b.Backend.ProcessEvents(kept...)
}

// StreamAnnotation marks the events of a stream, such as a console session. A stream is authorized as a read, but may do more.
const StreamAnnotation = "audit.pinnace.dev/stream"

// isGrantedRead reports whether event is a Metadata-level event for a read that was not denied, and is not a stream.
func isGrantedRead(event *auditinternal.Event) bool {
	if event.Level != auditinternal.LevelMetadata || !slices.Contains([]string{"get", "list", "watch", "head", "options"}, event.Verb) {
		return false
	}
	if _, stream := event.Annotations[StreamAnnotation]; stream {
		return false
	}
	status := event.ResponseStatus
	denied := status != nil && (status.Code == http.StatusUnauthorized || status.Code == http.StatusForbidden)
	return !denied
}

// redactBody returns body without private keys. A body that is not JSON is replaced by null.
func redactBody(body *runtime.Unknown) *runtime.Unknown {
	if body == nil {
		return nil
	}
	raw, found := redactJSON(body.Raw)
	if !found {
		return body
	}
	redacted := *body
	redacted.Raw = raw
	return &redacted
}

// redactStatus returns status without private keys. Validation errors quote the invalid value, and are logged even at
// the Metadata level.
func redactStatus(status *metav1.Status) *metav1.Status {
	if status == nil || status.Status != metav1.StatusFailure {
		return status
	}
	redacted := status.DeepCopy()
	redacted.Message, _ = redactString(status.Message)
	if redacted.Details != nil {
		for i, cause := range redacted.Details.Causes {
			redacted.Details.Causes[i].Message, _ = redactString(cause.Message)
		}
	}
	return redacted
}

// omittedValue replaces a value that contains a private key.
const omittedValue = "(private key omitted)"

// redactJSON replaces the values that contain a private key, and reports whether there were any.
func redactJSON(document []byte) (redacted []byte, found bool) {
	decoder := json.NewDecoder(bytes.NewReader(document))
	decoder.UseNumber()
	var value any
	if err := decoder.Decode(&value); err != nil {
		return []byte("null"), true
	}
	if value, found = redactValue(value); !found {
		return document, false
	}
	redacted, err := json.Marshal(value)
	if err != nil {
		return []byte("null"), true
	}
	return redacted, true
}

func redactValue(value any) (_ any, found bool) {
	switch v := value.(type) {
	case map[string]any:
		for key, inner := range v {
			redacted, has := redactValue(inner)
			v[key], found = redacted, found || has
		}
	case []any:
		for i, inner := range v {
			redacted, has := redactValue(inner)
			v[i], found = redacted, found || has
		}
	case string:
		return redactString(v)
	}
	return value, found
}

// redactString detects private keys in plain text, in nested JSON (kubectl's last-applied annotation) and in base64
// ([]byte fields), including base64 that is quoted in an error message.
func redactString(text string) (string, bool) {
	const mark = "PRIVATE KEY-----"
	if strings.Contains(text, mark) {
		return omittedValue, true
	}
	if strings.HasPrefix(text, "{") && json.Valid([]byte(text)) {
		redacted, found := redactJSON([]byte(text))
		return string(redacted), found
	}
	encoded := func(part string) bool {
		decoded, _ := base64.StdEncoding.DecodeString(part) // on error, the part that was decoded is still searched
		return bytes.Contains(decoded, []byte(mark))
	}
	if encoded(text) || slices.ContainsFunc(strings.FieldsFunc(text, isNotBase64), encoded) {
		return omittedValue, true
	}
	return text, false
}

func isNotBase64(r rune) bool {
	return (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') && (r < '0' || r > '9') && r != '+' && r != '/'
}
