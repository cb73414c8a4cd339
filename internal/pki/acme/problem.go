// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package acme

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/klog/v2"
)

// The problem types of RFC 8555, section 6.7.
const (
	problemPrefix = "urn:ietf:params:acme:error:"

	accountDoesNotExist     = "accountDoesNotExist"
	alreadyRevoked          = "alreadyRevoked"
	badCSR                  = "badCSR"
	badNonce                = "badNonce"
	badPublicKey            = "badPublicKey"
	badRevocationReason     = "badRevocationReason"
	badSignatureAlgorithm   = "badSignatureAlgorithm"
	externalAccountRequired = "externalAccountRequired"
	invalidContact          = "invalidContact"
	malformed               = "malformed"
	orderNotReady           = "orderNotReady"
	rateLimited             = "rateLimited"
	rejectedIdentifier      = "rejectedIdentifier"
	serverInternal          = "serverInternal"
	unauthorized            = "unauthorized"
	unsupportedContact      = "unsupportedContact"
	unsupportedIdentifier   = "unsupportedIdentifier"
)

const defaultRetryAfter = 10 * time.Second

// problem is an error response (RFC 7807).
type problem struct {
	Type       string   `json:"type"`
	Detail     string   `json:"detail"`
	Status     int      `json:"status"`
	Algorithms []string `json:"algorithms,omitempty"`

	// location and retryAfter are optional headers.
	location   string
	retryAfter time.Duration
	// inactive is true if the cause is the state of one account or its credential.
	inactive bool
}

func inactive(p *problem) *problem {
	p.inactive = true
	return p
}

func (p *problem) Error() string { return p.Detail }

func newProblem(status int, kind, format string, args ...any) *problem {
	return &problem{Type: problemPrefix + kind, Detail: fmt.Sprintf("%.2000s", fmt.Sprintf(format, args...)), Status: status}
}

func badRequest(kind, format string, args ...any) *problem {
	return newProblem(http.StatusBadRequest, kind, format, args...)
}

func forbidden(format string, args ...any) *problem {
	return newProblem(http.StatusForbidden, unauthorized, format, args...)
}

// unavailable is for a temporary failure whose cause the client may know.
func unavailable(format string, args ...any) *problem {
	return newProblem(http.StatusServiceUnavailable, serverInternal, format, args...)
}

// problemOf omits the text of other errors, which can have etcd's address.
func problemOf(err error) *problem {
	if p, ok := errors.AsType[*problem](err); ok {
		return p
	}
	if status, ok := errors.AsType[*apierrors.StatusError](err); ok && status.Status().Code == http.StatusInsufficientStorage {
		return unavailable("the server's storage is full")
	}
	return unavailable("the server cannot process the request now; its log has the cause")
}

// writeError does nothing if err is nil.
func writeError(w http.ResponseWriter, r *http.Request, err error) {
	if err == nil {
		return
	}
	p := problemOf(err)
	if !errors.Is(err, p) && !errors.Is(r.Context().Err(), context.Canceled) {
		klog.FromContext(r.Context()).Error(err, "Failed to process an ACME request", "path", r.URL.EscapedPath())
	}
	if p.Status == http.StatusTooManyRequests || p.Status == http.StatusServiceUnavailable {
		w.Header().Set("Retry-After", strconv.Itoa(int(cmp.Or(p.retryAfter, defaultRetryAfter).Seconds())))
	}
	if p.location != "" {
		w.Header().Set("Location", p.location)
	}
	w.Header().Set("Content-Type", "application/problem+json")
	w.WriteHeader(p.Status)
	_ = json.NewEncoder(w).Encode(p) // fails only if the client is gone
}

func writeJSON[T any](w http.ResponseWriter, status int, value T) error {
	body, err := json.Marshal(value)
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_, _ = w.Write(body) // fails only if the client is gone
	return nil
}
