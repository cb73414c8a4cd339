// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package userfile reads the PEM, YAML and text files that flags and configuration fields name, and reloads them when they change.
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
	// maxCredentialSize is far above a system's bundle of roots, or a kubeconfig for a thousand clusters. Parsing a file takes
	// several times its size.
	maxCredentialSize = 16 << 20
	// slowPipeDelay is how long Read blocks on a pipe before it logs that it is waiting.
	slowPipeDelay = 3 * time.Second
)

// Read returns the raw content of a file. Unlike os.ReadFile, it limits the file size and caches the content of pipes. A pipe
// such as <(command) can be read only once, but validation, startup and reloads all need its content. Callers must not modify the
// result. Errors are of type *fs.PathError.
func Read(path string) ([]byte, error) { return read(path, maxSize) }

// ReadCredential is like Read, with the lower limit for certificates, keys, requests, keystores, passwords and kubeconfigs.
func ReadCredential(path string) ([]byte, error) { return read(path, maxCredentialSize) }

// ReadCredentialFrom is like ReadCredential, for a stream such as standard input.
func ReadCredentialFrom(name string, in io.Reader) ([]byte, error) {
	return readAll(name, in, maxCredentialSize)
}

func read(path string, limit int64) ([]byte, error) {
	if info, err := os.Stat(path); err == nil && isPipe(info) {
		return pipes.get(path, info, limit).read()
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	if info, err := file.Stat(); err == nil && info.Size() > limit {
		return nil, tooLarge(path, limit)
	}
	return readAll(path, file, limit)
}

// IsPipe reports whether path is a pipe or a terminal. Such a file can be read only once, so it cannot be reloaded.
func IsPipe(path string) bool {
	info, err := os.Stat(path)
	return err == nil && isPipe(info)
}

func isPipe(info fs.FileInfo) bool { return info.Mode()&(fs.ModeNamedPipe|fs.ModeCharDevice) != 0 }

func readAll(name string, in io.Reader, limit int64) ([]byte, error) {
	content, err := io.ReadAll(io.LimitReader(in, limit+1))
	if int64(len(content)) > limit {
		return nil, tooLarge(name, limit)
	}
	return content, err
}

func tooLarge(name string, limit int64) error {
	return &fs.PathError{Op: "read", Path: name, Err: fmt.Errorf("file is larger than %d MiB", limit>>20)}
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

func (c *pipeCache) get(path string, info fs.FileInfo, limit int64) *pipe {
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
		return readAll(path, p.file, limit)
	})
	c.known = append(c.known, p)
	return p
}
