// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package loopback

import "time"

// workerIdleTimeout is the time after which an idle worker exits.
const workerIdleTimeout = time.Second

// workers reuses goroutines, because a new one has to grow its stack several times to serve a request. The channel is
// unbuffered, so a send succeeds only if a worker is idle.
type workers chan func()

// start runs task on an idle worker or a new one. It never waits, because a task may wait for a nested one.
func (w workers) start(task func()) {
	select {
	case w <- task:
	default:
		go w.work(task)
	}
}

func (w workers) work(task func()) {
	idle := time.NewTimer(workerIdleTimeout)
	defer idle.Stop()
	for {
		task()
		idle.Reset(workerIdleTimeout)
		select {
		case task = <-w:
		case <-idle.C:
			return
		}
	}
}
