// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handlers_test

import (
	"context"
	"database/sql/driver"
	"fmt"
	"net"
	"strings"
	"syscall"
	"testing"

	"github.com/pinnace-io/pinnace/pkg/registry/handlers"
)

type sqlState string

func (s sqlState) Error() string    { return string(s) }
func (s sqlState) SQLState() string { return string(s) }

func TestConnectionErrorsHaveNoDetails(t *testing.T) {
	for cause, code := range map[error]int32{
		&net.OpError{Op: "dial", Err: syscall.ECONNREFUSED}: 503, &net.DNSError{}: 503, driver.ErrBadConn: 503,
		sqlState("28P01"): 503, sqlState("57P01"): 503, context.DeadlineExceeded: 504,
	} {
		f := newFixture(t, func(s *store) {
			s.List = func(context.Context, handlers.Query) ([]object, error) {
				return nil, fmt.Errorf("user=secret: %w", cause)
			}
		})
		_, err := f.List(f.ctx, nil)
		wantCode(t, code, err)
		if strings.Contains(fmt.Sprint(err), "secret") {
			t.Errorf("the client got %v", err)
		}
	}
}
