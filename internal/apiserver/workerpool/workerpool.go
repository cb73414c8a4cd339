// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package workerpool runs tasks on reusable goroutines, which avoids the cost of growing a new goroutine's stack for each task.
package workerpool

import "time"

const idleTimeout = time.Second

// Pool is a set of idle workers. Create it with make(Pool): the channel must be unbuffered, so that a send succeeds only
// if a worker is idle.
type Pool chan func()

// Go runs task on an idle worker or a new one. It never blocks, so a task may start another task and wait for it.
func (p Pool) Go(task func()) {
	select {
	case p <- task:
	default:
		go p.work(task)
	}
}

func (p Pool) work(task func()) {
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
