// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package recovery

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
)

func TestRawReadShowsCause(t *testing.T) {
	const cause = `User "eve" cannot list resource "apiservices"`
	host := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(http.StatusForbidden)
		_ = json.NewEncoder(w).Encode(metav1.Status{
			APIVersion: "v1", Kind: "Status", Status: metav1.StatusFailure, Code: http.StatusForbidden, Message: cause,
		})
	}))
	defer host.Close()
	r := &restore{Client: kubernetes.NewForConfigOrDie(&rest.Config{Host: host.URL})}
	if err := r.checkServing(t.Context()); err == nil || !strings.Contains(err.Error(), cause) {
		t.Errorf("got %v, want %s", err, cause)
	}
}

func TestReadUnknownScheduledBackup(t *testing.T) {
	err := Helper{Dir: t.TempDir(), Input: "nope.tar.gz"}.Run(t.Context(), actionRead, nil)
	if err == nil || !strings.Contains(err.Error(), `there is no scheduled backup "nope.tar.gz"`) {
		t.Errorf("got %v, want an error about an unknown backup", err)
	}
}
