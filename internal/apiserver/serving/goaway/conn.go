// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package goaway

import (
	"crypto/tls"
	"encoding/binary"
	"math"
	"sync"

	"golang.org/x/net/http2"
)

// goawayConn tracks the frames that the HTTP/2 server writes, so that it can insert a GOAWAY between two of them.
type goawayConn struct {
	*tls.Conn

	mu sync.Mutex
	// header holds the part of the current frame's header that has been written so far. payloadLeft is the number of payload
	// bytes that have not been written yet.
	header      []byte
	payloadLeft int
	// settingsSent is true after the initial SETTINGS frame. inHeaderBlock is true while a header block is incomplete.
	settingsSent, inHeaderBlock bool
	// goAwayRequested is true if a GOAWAY should be sent at the next frame boundary.
	goAwayRequested bool
	// goAwaySent is true once any GOAWAY has been sent. No GOAWAY is inserted after that, because it could announce a higher last
	// stream ID than the first one did.
	goAwaySent bool
}

const frameHeaderLen = 9

// Write implements net.Conn.
func (c *goawayConn) Write(data []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	n, err := c.Conn.Write(data)
	for rest := data[:n]; len(rest) > 0; {
		if part := min(c.payloadLeft, len(rest)); part > 0 {
			c.payloadLeft, rest = c.payloadLeft-part, rest[part:]
			continue
		}
		part := min(frameHeaderLen-len(c.header), len(rest))
		c.header, rest = append(c.header, rest[:part]...), rest[part:]
		if len(c.header) == frameHeaderLen {
			c.payloadLeft = int(c.header[0])<<16 | int(c.header[1])<<8 | int(c.header[2])
			frame := http2.FrameType(c.header[3])
			c.goAwaySent = c.goAwaySent || frame == http2.FrameGoAway
			c.settingsSent, c.inHeaderBlock = true, isContinued(frame, http2.Flags(c.header[4]))
			c.header = c.header[:0]
		}
	}
	if err == nil {
		err = c.sendGoAway()
	}
	return n, err
}

// isContinued reports whether a CONTINUATION frame must follow immediately (RFC 9113, section 6.10).
func isContinued(frame http2.FrameType, flags http2.Flags) bool {
	switch frame {
	case http2.FrameHeaders, http2.FramePushPromise, http2.FrameContinuation:
		return !flags.Has(http2.FlagHeadersEndHeaders) // the same bit in all three frame types
	default:
		return false
	}
}

// goAway asks the client to open no more streams. Streams that it has already opened are still served.
func (c *goawayConn) goAway() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.goAwayRequested = true
	// Ignore the error, because the HTTP/2 server detects and closes a broken connection itself.
	_ = c.sendGoAway()
}

func (c *goawayConn) sendGoAway() error {
	if !c.goAwayRequested || c.goAwaySent || !c.settingsSent || c.inHeaderBlock || c.payloadLeft > 0 || len(c.header) > 0 {
		return nil
	}
	c.goAwaySent = true
	const (
		payload = 8
		noError = 0
	)
	frame := make([]byte, 0, frameHeaderLen+payload)
	frame = append(frame, 0, 0, payload, byte(http2.FrameGoAway), 0, 0, 0, 0, 0)
	// Send the highest possible last stream ID, which tells the client that all in-flight streams will be served.
	frame = binary.BigEndian.AppendUint32(frame, math.MaxInt32)
	frame = binary.BigEndian.AppendUint32(frame, noError)
	_, err := c.Conn.Write(frame)
	return err
}
