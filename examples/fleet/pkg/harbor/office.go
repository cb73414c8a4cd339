// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package harbor provides the dependency that the handlers, the admission plugin and the controller share. A real server would
// have a database handle or the client of another service here.
package harbor

import (
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/types"
)

// Office knows which ports are closed, and keeps the logbook. It is safe for concurrent use.
type Office struct {
	closedPorts []string
	temporary   bool

	lock    sync.Mutex
	logbook *os.File
	// written is closed and replaced after each entry.
	written chan struct{}
}

// Open opens the logbook file. An empty path selects a temporary file, which Close removes.
func Open(path string, closedPorts []string) (*Office, error) {
	o := &Office{closedPorts: closedPorts, temporary: path == "", written: make(chan struct{})}
	var err error
	if o.temporary {
		o.logbook, err = os.CreateTemp("", "logbook-")
	} else {
		o.logbook, err = os.OpenFile(path, os.O_CREATE|os.O_RDWR|os.O_APPEND, 0o600)
	}
	if err != nil {
		return nil, fmt.Errorf("opening the logbook: %w", err)
	}
	return o, nil
}

// Close closes the logbook.
func (o *Office) Close() error {
	if o.temporary {
		return errors.Join(o.logbook.Close(), os.Remove(o.logbook.Name()))
	}
	return o.logbook.Close()
}

// Ports returns the ports that the office knows.
func (o *Office) Ports() []string {
	ports := append([]string{"Bergen", "Kiel", "Oslo"}, o.closedPorts...)
	slices.Sort(ports)
	return slices.Compact(ports)
}

// IsClosed reports whether a port is closed.
func (o *Office) IsClosed(port string) bool { return slices.Contains(o.closedPorts, port) }

// Record adds an entry about a ship. The text must be one line.
func (o *Office) Record(ship types.UID, text string) error {
	o.lock.Lock()
	defer o.lock.Unlock()
	close(o.written)
	o.written = make(chan struct{})
	_, err := fmt.Fprintln(o.logbook, ship, text)
	return err
}

// Entries returns the lines about a ship, and a channel that is closed when there may be more.
func (o *Office) Entries(ship types.UID) (lines []string, more <-chan struct{}, err error) {
	o.lock.Lock()
	defer o.lock.Unlock()
	data, err := io.ReadAll(io.NewSectionReader(o.logbook, 0, math.MaxInt64))
	for line := range strings.Lines(string(data)) {
		if text, ok := strings.CutPrefix(line, string(ship)+" "); ok {
			lines = append(lines, text)
		}
	}
	return lines, o.written, err
}
