// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"bufio"
	"context"
	"io"
	"net/http"
	"strings"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/scheme"
)

// maxReasonBytes limits how much of a response is read for its reason.
const maxReasonBytes = 4 << 10

// Unavailability records why the server last turned a request away with 429 or a server error. client-go retries after
// such a response by itself, and does not return the reason if the context ends first.
type Unavailability struct {
	report Reporter

	mu                        sync.Mutex
	request, reason, reported string
}

type unavailabilityKey struct{}

// WatchUnavailability observes the requests that use the returned context. It reports a reason for which a request waits again.
func WatchUnavailability(ctx context.Context, report Reporter) (context.Context, *Unavailability) {
	u := &Unavailability{report: report}
	return context.WithValue(ctx, unavailabilityKey{}, u), u
}

// Reason returns the last reason, or "" if that request has got another response since.
func (u *Unavailability) Reason() string {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.reason
}

func observeAvailability(r *http.Request, response *http.Response) {
	u, found := r.Context().Value(unavailabilityKey{}).(*Unavailability)
	if !found {
		return
	}
	request, reason := r.Method+" "+r.URL.Path, ""
	if response.StatusCode == http.StatusTooManyRequests || response.StatusCode >= http.StatusInternalServerError {
		reason = reasonOf(response)
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	if reason == "" && request != u.request {
		return
	}
	waitsAgain := reason != "" && reason == u.reason && response.Header.Get("Retry-After") != ""
	if waitsAgain && reason != u.reported {
		u.report("Waiting for the server: %s", reason)
		u.reported = reason
	}
	u.request, u.reason = request, reason
}

// reasonOf returns the message of a response, and leaves its body readable.
func reasonOf(response *http.Response) string {
	body := bufio.NewReaderSize(response.Body, maxReasonBytes)
	response.Body = struct {
		io.Reader
		io.Closer
	}{body, response.Body}
	start, _ := body.Peek(maxReasonBytes) // a shorter body ends in an error
	var status metav1.Status
	if _, _, err := scheme.Codecs.UniversalDeserializer().Decode(start, nil, &status); err == nil && status.Message != "" {
		return status.Message
	}
	if text := strings.TrimSpace(string(start)); text != "" && strings.HasPrefix(response.Header.Get("Content-Type"), "text/plain") {
		return text
	}
	return response.Status
}
