// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package fuzz

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"

	"k8s.io/client-go/rest"
)

type server struct {
	client    *http.Client
	url       string
	generated *regexp.Regexp
}

func newServer(config *rest.Config, namespace string) (*server, error) {
	client, err := rest.HTTPClientFor(config)
	if err != nil {
		return nil, err
	}
	base, _, err := rest.DefaultServerUrlFor(config)
	if err != nil {
		return nil, err
	}
	target := base.JoinPath("apis/apps/v1/namespaces", namespace, "daemonsets")
	target.RawQuery = url.Values{"dryRun": {"All"}, "fieldManager": {"fuzz"}}.Encode()
	return &server{client: client, url: target.String(), generated: regexp.MustCompile(`"(uid|creationTimestamp|time)":"[^"]*"`)}, nil
}

// reply holds the parts of an HTTP response that are compared between the servers.
type reply struct {
	code     int
	warnings string // the response's warnings, one per line
	body     string // the response body, with UIDs and timestamps masked
}

func (s *server) create(ctx context.Context, object map[string]any) (reply, error) {
	data, err := json.Marshal(object)
	if err != nil {
		return reply{}, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, s.url, bytes.NewReader(data))
	if err != nil {
		return reply{}, err
	}
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("Accept", "application/json")
	response, err := s.client.Do(request)
	if err != nil {
		return reply{}, err
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		return reply{}, fmt.Errorf("reading response: %w", err)
	}
	return reply{
		code:     response.StatusCode,
		warnings: strings.Join(response.Header.Values("Warning"), "\n"),
		body:     s.generated.ReplaceAllString(string(body), `"$1":"<$1>"`),
	}, nil
}

func (a reply) text() string {
	var body bytes.Buffer
	if err := json.Indent(&body, []byte(a.body), "", "  "); err != nil {
		body.Reset()
		body.WriteString(a.body)
	}
	lines := []string{strconv.Itoa(a.code)}
	if a.warnings != "" {
		lines = append(lines, a.warnings)
	}
	return strings.Join(append(lines, strings.TrimSpace(body.String())), "\n")
}
