// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package userfile reads the PEM, YAML and text files that flags and configuration fields name.
//
// Editors, shells and Windows tools save the same content in many forms. The parsers here accept those forms, and report
// the line of anything that encoding/pem or a YAML decoder would silently skip or change.
package userfile

import (
	"fmt"
	"io"
	"io/fs"
	"os"
	"sync"
	"time"

	"k8s.io/klog/v2"
)

const (
	// maxSize is the maximum file size. It prevents running out of memory if a flag mistakenly names a database or similar file.
	maxSize = 256 << 20
	// slowPipeDelay is how long Read blocks on a pipe before it logs that it is waiting.
	slowPipeDelay = 3 * time.Second
)

// Read returns the raw content of a file. Unlike os.ReadFile, it limits the file size and caches the content of pipes. A pipe
// such as <(command) can be read only once, but validation, startup and reloads all need its content. Callers must not modify the
// result. Errors are of type *fs.PathError.
func Read(path string) ([]byte, error) {
	if info, err := os.Stat(path); err == nil && isPipe(info) {
		return pipes.get(path, info).read()
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return readAll(file)
}

// IsPipe reports whether path is a pipe or a terminal. Such a file can be read only once, so it cannot be reloaded.
func IsPipe(path string) bool {
	info, err := os.Stat(path)
	return err == nil && isPipe(info)
}

func isPipe(info fs.FileInfo) bool { return info.Mode()&(fs.ModeNamedPipe|fs.ModeCharDevice) != 0 }

func readAll(file *os.File) ([]byte, error) {
	if info, err := file.Stat(); err != nil || info.Size() <= maxSize {
		content, err := io.ReadAll(io.LimitReader(file, maxSize+1))
		if len(content) <= maxSize {
			return content, err
		}
	}
	return nil, &fs.PathError{Op: "read", Path: file.Name(), Err: fmt.Errorf("file is larger than %d MiB", maxSize>>20)}
}

var pipes pipeCache //nolint:gochecknoglobals // reading a pipe drains it for the whole process

type pipeCache struct {
	mu    sync.Mutex
	known []*pipe
}

type pipe struct {
	info fs.FileInfo
	// file is kept open, so that no other pipe can get the same inode number.
	file *os.File
	read func() ([]byte, error)
}

func (c *pipeCache) get(path string, info fs.FileInfo) *pipe {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, p := range c.known {
		if os.SameFile(p.info, info) {
			return p
		}
	}
	p := &pipe{info: info}
	p.read = sync.OnceValues(func() (_ []byte, err error) {
		slow := time.AfterFunc(slowPipeDelay, func() { klog.Background().Error(nil, "Waiting for input from pipe", "file", path) })
		defer slow.Stop()
		if p.file, err = os.Open(path); err != nil {
			return nil, err
		}
		return readAll(p.file)
	})
	c.known = append(c.known, p)
	return p
}
