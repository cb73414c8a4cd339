// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package keyprogram

import (
	"io"
	"os"
	"os/exec"
	"syscall"
	"time"
)

const maxOutputBytes = 16 << 10

// runWithOutput returns what a command has written by the time it exits. os/exec would wait until its children, such as
// an agent that it starts, have closed the pipes too.
func runWithOutput(command *exec.Cmd) (stdout, stderr []byte, _ error) {
	outPipe, finishOut, err := capture()
	if err != nil {
		return nil, nil, err
	}
	errPipe, finishErr, err := capture()
	if err != nil {
		finishOut()
		return nil, nil, err
	}
	command.Stdout, command.Stderr = outPipe, errPipe
	err = command.Run()
	return finishOut(), finishErr(), err
}

// capture reads a pipe in the background. finish closes it, and returns what was written before the call.
func capture() (_ *os.File, finish func() []byte, _ error) {
	reader, writer, err := os.Pipe()
	if err != nil {
		return nil, nil, err
	}
	var buffer boundedBuffer
	copied := make(chan struct{})
	go func() {
		defer close(copied)
		_, _ = io.Copy(&buffer, reader) // ends at the deadline
	}()
	return writer, func() []byte {
		defer reader.Close()
		defer writer.Close()
		_ = reader.SetReadDeadline(time.Now())
		<-copied
		// The copy may have lagged. The pipe does not block, so one read gets the rest.
		if raw, err := reader.SyscallConn(); err == nil {
			_ = raw.Control(func(descriptor uintptr) {
				rest := make([]byte, maxOutputBytes)
				n, _ := syscall.Read(int(descriptor), rest)
				_, _ = buffer.Write(rest[:max(n, 0)])
			})
		}
		return buffer.content
	}, nil
}

// boundedBuffer discards what exceeds maxOutputBytes.
type boundedBuffer struct{ content []byte }

func (b *boundedBuffer) Write(p []byte) (int, error) {
	b.content = append(b.content, p[:min(len(p), maxOutputBytes-len(b.content))]...)
	return len(p), nil
}
