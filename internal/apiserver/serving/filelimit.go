// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package serving

import (
	"math"
	"net"
	"net/http"
	"slices"
	"syscall"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
)

// maxReserve caps the two ranges of file descriptors that fileLimitListener reserves. Each range holds one eighth of the open
// file limit, but at most maxReserve descriptors.
const maxReserve = 512

// fileLimitListener keeps connections from using up the file descriptors, because etcd exits if it cannot open a file.
//
// The highest descriptor numbers are reserved for files, and a connection that gets such a number is closed. The range
// below them is reserved for probes and controllers; see WithConnectionLimit. The kernel assigns the lowest free
// number, so a high number shows that the process has that many descriptors open.
type fileLimitListener struct {
	net.Listener
	logger   klog.Logger
	loggedAt time.Time
}

// Accept implements net.Listener. It must not be called concurrently.
func (l *fileLimitListener) Accept() (net.Conn, error) {
	for {
		conn, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		fd, limit := descriptor(conn), openFileLimit()
		reserve := min(limit/8, maxReserve)
		if fd < limit-2*reserve {
			return conn, nil
		}
		if time.Since(l.loggedAt) > time.Minute {
			l.loggedAt = time.Now()
			l.logger.Error(nil, "Refusing connections near the open file limit; raise it with ulimit -n or LimitNOFILE", "limit", limit)
		}
		if fd < limit-reserve {
			return reservedConn{conn}, nil
		}
		_ = conn.Close()
	}
}

// openFileLimit reads RLIMIT_NOFILE on every call, because prlimit can change it while the server runs.
func openFileLimit() uint64 {
	var limit syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		return math.MaxUint64
	}
	return limit.Cur
}

func descriptor(conn net.Conn) (number uint64) {
	if socket, ok := conn.(syscall.Conn); ok {
		if raw, err := socket.SyscallConn(); err == nil {
			_ = raw.Control(func(fd uintptr) { number = uint64(fd) }) // Control fails only on a closed connection
		}
	}
	return number
}

// reservedConn occupies a descriptor that is reserved for probes and controllers.
type reservedConn struct{ net.Conn }

type reservedAddr struct{ net.Addr }

func (c reservedConn) LocalAddr() net.Addr { return reservedAddr{c.Conn.LocalAddr()} }

func usesReservedConn(r *http.Request) bool {
	address, _ := r.Context().Value(http.LocalAddrContextKey).(trackedAddr)
	_, reserved := address.Addr.(reservedAddr)
	return reserved
}

// WithConnectionLimit responds with 429 on connections that were accepted near the open file limit, except to probes,
// metrics scrapes and the server's own controllers. It must run after authentication.
func WithConnectionLimit(next http.Handler, s runtime.NegotiatedSerializer) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if usesReservedConn(r) && !mayUseReserve(r) {
			rejectConnection(w, r, s)
			return
		}
		next.ServeHTTP(w, r)
	})
}

func mayUseReserve(r *http.Request) bool {
	if requestctx.HasServerUser(r.Context()) {
		return true
	}
	return slices.Contains([]string{"/livez", "/readyz", "/healthz", "/metrics"}, r.URL.Path)
}

func rejectConnection(w http.ResponseWriter, r *http.Request, s runtime.NegotiatedSerializer) {
	err := apierrors.NewTooManyRequests("the server has too many open connections", 1)
	responsewriters.ErrorNegotiated(err, s, schema.GroupVersion{Version: "v1"}, w, r)
}
