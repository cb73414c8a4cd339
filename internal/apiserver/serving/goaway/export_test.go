// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package goaway

import (
	"errors"
	"io"
	"time"

	"golang.org/x/net/http2"
)

func (s *Server) SetMinAge(age time.Duration) { s.minAge = age }

func WritePreface(connection io.Writer, framer *http2.Framer) error {
	_, err := io.WriteString(connection, http2.ClientPreface)
	return errors.Join(err, framer.WriteSettings())
}
