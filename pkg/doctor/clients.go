// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
)

// Getter sends a GET request to kube-apiserver. It returns an error only if there was no response.
type Getter interface {
	Get(ctx context.Context, path string) (*Answer, error)
}

// Answer is an HTTP response with any status code.
type Answer struct {
	Code int
	Body []byte
	// Date is the time at which it was given, in whole seconds, by the clock of the server that gave it; zero if it doesn't say.
	Date time.Time
	// Asked and Answered are from our clock.
	Asked, Answered time.Time
}

// err returns what is wrong with an answer, as the typed clients do.
func (a *Answer) err() error {
	if a.Code == http.StatusOK {
		return nil
	}
	var status metav1.Status
	if err := json.Unmarshal(a.Body, &status); err != nil || status.Kind != "Status" {
		text := strings.TrimSpace(string(a.Body))
		status = metav1.Status{Code: int32(a.Code), Message: fmt.Sprintf("%d %s: %.200s", a.Code, http.StatusText(a.Code), text)} //nolint:gosec // codes are small
	}
	return &apierrors.StatusError{ErrStatus: status}
}

// NewClients returns clients for a configuration. They have no client-side rate limit.
func NewClients(config *rest.Config) (Clients, error) {
	config = rest.CopyConfig(config)
	config.QPS, config.WarningHandler = -1, rest.NoWarnings{}
	client, err := rest.HTTPClientFor(config)
	if err != nil {
		return Clients{}, err
	}
	typed, err := kubernetes.NewForConfigAndClient(config, client)
	if err != nil {
		return Clients{}, err
	}
	address, _, err := rest.DefaultServerUrlFor(config)
	if err != nil {
		return Clients{}, err
	}
	return Clients{Kube: typed, Paths: paths{client: client, address: strings.TrimSuffix(address.String(), "/")}}, nil
}

// paths asks over HTTP.
type paths struct {
	client  *http.Client
	address string
}

// Get implements Getter.
func (p paths) Get(ctx context.Context, path string) (*Answer, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, p.address+path, nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Accept", "application/json")
	answer := &Answer{Asked: time.Now()}
	response, err := p.client.Do(request)
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()
	answer.Answered, answer.Code = time.Now(), response.StatusCode
	// One that can't be read is as good as none.
	answer.Date, _ = http.ParseTime(response.Header.Get("Date"))
	answer.Body, err = io.ReadAll(response.Body)
	return answer, err
}
