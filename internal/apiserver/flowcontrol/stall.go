// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package flowcontrol

import (
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	flowcontrolv1 "k8s.io/api/flowcontrol/v1"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/endpoints/responsewriter"
	utilflowcontrol "k8s.io/apiserver/pkg/util/flowcontrol"
)

const (
	// A response is stalled if its client takes longer than stallTimeout to accept stallChunk bytes. By default, a queued request
	// waits up to 15 s. stallTimeout is much shorter, so several stalled responses can be aborted during that wait.
	stallTimeout = 4 * time.Second
	stallChunk   = 128 << 10
	stallRecheck = time.Second
)

// WithStalledListAbort aborts a LIST whose client has stopped reading, if other LISTs are waiting for its seats. Releasing the
// seats without aborting would not free the response's memory. The filter does nothing unless flowControl was created by this
// package.
func WithStalledListAbort(next http.Handler, flowControl utilflowcontrol.Interface, closeConnection func(*http.Request)) http.Handler {
	c, ok := flowControl.(*controller)
	if !ok {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if info, ok := request.RequestInfoFrom(r.Context()); ok && info.Verb == "list" {
			level := w.Header().Get(flowcontrolv1.ResponseHeaderMatchedPriorityLevelConfigurationUID)
			if queued := c.queuedLists[level]; queued != nil {
				w = responsewriter.WrapForHTTP1Or2(&stallWriter{ResponseWriter: w, queued: queued, closeConnection: func() { closeConnection(r) }})
			}
		}
		next.ServeHTTP(w, r)
	})
}

// stallWriter aborts a stalled Write if other LISTs are queued in the same priority level.
type stallWriter struct {
	http.ResponseWriter
	queued          *atomic.Int32
	closeConnection func()

	mu    sync.Mutex
	timer *time.Timer
	// The writing field is true while Write runs. The timer checks it, so that it never uses the response after the handler
	// returns.
	writing, aborted bool
}

func (w *stallWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w *stallWriter) Write(data []byte) (written int, _ error) {
	defer w.disarm()
	for {
		w.arm()
		n, err := w.ResponseWriter.Write(data[written:min(written+stallChunk, len(data))])
		written += n
		if err != nil || written == len(data) {
			return written, err
		}
	}
}

func (w *stallWriter) arm() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.writing = true
	if w.timer == nil {
		w.timer = time.AfterFunc(stallTimeout, w.onStall)
	} else {
		w.timer.Reset(stallTimeout)
	}
}

func (w *stallWriter) disarm() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.writing = false
	w.timer.Stop()
}

func (w *stallWriter) onStall() {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case !w.writing:
		return
	case w.aborted: // still blocked: HTTP/2 cannot reset a stream on a stalled connection, so close the connection
		w.closeConnection()
		return
	case w.queued.Load() > 0:
		w.aborted = true
		// Abort the write with an expired deadline. If the write stays blocked, the next onStall call closes the connection.
		_ = http.NewResponseController(responsewriter.GetOriginal(w.ResponseWriter)).SetWriteDeadline(time.Unix(1, 0))
	}
	w.timer.Reset(stallRecheck)
}
