// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package parity

import (
	"errors"
	"fmt"
	"strings"
	"time"
)

// Condition describes the response that ends the repetition of a request.
type Condition struct {
	// Code is the status code.
	Code int `yaml:"code"`
	// Contains is a text in the body, which is formatted as compact JSON if it can be decoded.
	Contains string `yaml:"contains"`
}

const (
	minPollInterval = 20 * time.Millisecond
	maxPollInterval = 500 * time.Millisecond
)

func (s *Step) checkUntil() error {
	switch {
	case s.Until == nil:
		return nil
	case s.Do == "" || s.Watch != "" || s.Together > 0:
		return errors.New("until needs do, without watch or together")
	case s.Until.Code == 0:
		return errors.New("until needs code")
	}
	return nil
}

// poll repeats a request until its response meets the condition, and returns that response.
func (p *player) poll(scope *scope, r *preparedRequest, until *Condition) (Response, error) {
	text, err := scope.expand(until.Contains, false)
	if err != nil || p.target == nil {
		return Response{}, err
	}
	start := time.Now()
	for {
		response := p.target.send(p.ctx, r)
		body := response.compactBody()
		if response.Failure == "" && response.Code == until.Code && strings.Contains(body, text) {
			return response, nil
		}
		waited := time.Since(start)
		if waited >= r.timeout {
			return Response{}, fmt.Errorf("%s: after %s, want %d with %q, got %d: %s%s",
				r.summary, r.timeout, until.Code, text, response.Code, response.Failure, body)
		}
		// The interval grows so that long waits do not compete with the server for CPU.
		if err := p.pause(min(max(waited/10, minPollInterval), maxPollInterval)); err != nil {
			return Response{}, err
		}
	}
}

func (r *Response) compactBody() string {
	body := []byte(r.Text)
	for _, document := range r.Documents {
		body = document.appendJSON(body)
	}
	return string(body)
}
