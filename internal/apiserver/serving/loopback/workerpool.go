// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package loopback

import "time"

const idleTimeout = time.Second

// workerPool is a set of idle workers. Create it with make(Pool): the channel must be unbuffered, so that a send succeeds only
// if a worker is idle.
type workerPool chan func()

// Go runs task on an idle worker or a new one. It never blocks, so a task may start another task and wait for it.
func (p workerPool) Go(task func()) {
	select {
	case p <- task:
	default:
		go p.work(task)
	}
}

func (p workerPool) work(task func()) {
	idle := time.NewTimer(idleTimeout)
	defer idle.Stop()
	for {
		task()
		idle.Reset(idleTimeout)
		select {
		case task = <-p:
		case <-idle.C:
			return
		}
	}
}
