// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handlers

import (
	"database/sql/driver"
	"errors"
	"net"
	"slices"
	"strings"
)

// sqlError is implemented by the errors of the common PostgreSQL drivers.
type sqlError interface {
	error
	SQLState() string
}

// isUnavailable reports whether err is a failure to reach a backend. Such errors name its address and user.
func isUnavailable(err error) bool {
	if sql, ok := errors.AsType[sqlError](err); ok {
		// These are the classes for connections, logins, unknown databases, exhausted resources and shutdowns.
		inClass := func(class string) bool { return strings.HasPrefix(sql.SQLState(), class) }
		if slices.ContainsFunc([]string{"08", "28", "3D", "53", "57P"}, inClass) {
			return true
		}
	}
	_, network := errors.AsType[*net.OpError](err)
	_, lookup := errors.AsType[*net.DNSError](err)
	return network || lookup || errors.Is(err, driver.ErrBadConn) || errors.Is(err, ErrUnavailable)
}
