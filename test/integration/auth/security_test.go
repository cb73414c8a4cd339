// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// defaults returns a check for each row of the defaults table in docs/reference/security.md. A check returns "" if it passes.
func defaults() map[string]func(*testing.T, *ts.Process) string {
	return map[string]func(*testing.T, *ts.Process) string{
		"Listens on the loopback interface only": listensOnLoopback,
		"Requires TLS 1.2 and prefers TLS 1.3":   checkTLSVersions,
		"Anonymous users can read only health, version, roots and renewal checks": func(t *testing.T, p *ts.Process) string {
			return checkCodes(t, rest.AnonymousClientConfig(p.Config), map[string]int{"/readyz": 200, "/version": 200, "/apis": 403, "/metrics": 403, "/api/v1/namespaces": 403})
		},
		"Unknown tokens are rejected": func(t *testing.T, p *ts.Process) string {
			config := rest.AnonymousClientConfig(p.Config)
			config.BearerToken = "guessed"
			return checkCodes(t, config, map[string]int{"/version": 401})
		},
		"Profiling is off": func(t *testing.T, p *ts.Process) string {
			return checkCodes(t, p.Config, map[string]int{"/debug/pprof/": 404, "/debug/flags/v": 404})
		},
		"RBAC is on, with only the bootstrap bindings": func(t *testing.T, p *ts.Process) string {
			list := ts.MustSend(t, ts.Request{Config: p.Config, Method: http.MethodGet, Path: "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings"})
			var bound []string
			items, _ := list.Field("items").([]any)
			for i := range items {
				bound = append(bound, list.Text(fmt.Sprintf("items.%d.metadata.name", i)))
			}
			return cmp.Diff([]string{"cluster-admin", "pinnace:trust-viewer", "system:basic-user", "system:discovery", "system:monitoring", "system:public-info-viewer"}, bound)
		},
		"Client CSRs for system:masters are rejected": func(t *testing.T, p *ts.Process) string {
			a := ts.Send(t, ts.Request{Config: p.Config, Method: http.MethodPost, Path: ts.CSRsPath, Body: map[string]any{
				"metadata": map[string]any{"name": "masters"},
				"spec":     map[string]any{"signerName": "kubernetes.io/kube-apiserver-client", "usages": []string{"client auth"}, "request": requestOf(t, "system:masters")},
			}})
			return status(a, http.StatusForbidden)
		},
		"Privileged containers are rejected": func(t *testing.T, p *ts.Process) string {
			body := `{"metadata":{"name":"x"},"spec":{"selector":{"matchLabels":{"a":"b"}},"template":{"metadata":{"labels":{"a":"b"}},` +
				`"spec":{"containers":[{"name":"c","image":"i","securityContext":{"privileged":true}}]}}}}`
			return status(ts.Send(t, ts.Request{Config: p.Config, Method: http.MethodPost, Path: "/apis/apps/v1/namespaces/default/daemonsets", Body: body}), http.StatusUnprocessableEntity)
		},
		"Keys and data are readable only by their owner": func(_ *testing.T, p *ts.Process) string { return checkOwnerOnly(p.DataDir) },
		"etcd has no network listener": func(t *testing.T, p *ts.Process) string {
			ts.SkipUnlessLinux(t, "/proc")
			sockets, err := listening(p.Command.Process.Pid)
			if err != nil {
				return err.Error()
			}
			if len(sockets) != 1 {
				return fmt.Sprintf("it listens on %v, want one address", sockets)
			}
			return ""
		},
	}
}

func TestSecureByDefault(t *testing.T) {
	t.Parallel()
	p := ts.StartProcess(t, filepath.Join(t.TempDir(), "data"))
	for name, check := range defaults() {
		t.Run(name, func(t *testing.T) {
			if wrong := check(t, p); wrong != "" {
				t.Error(wrong)
			}
		})
	}
}

// TestSecurityPage checks that docs/reference/security.md lists exactly the defaults that this file tests.
func TestSecurityPage(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../../docs/reference/security.md")
	require.NoError(t, err)
	_, table, _ := strings.Cut(string(page), "## Defaults\n")
	table, _, _ = strings.Cut(table, "\n## ")
	documented := map[string]bool{}
	for _, row := range regexp.MustCompile(`(?m)^\| ([^|]+) \|`).FindAllStringSubmatch(table, -1)[1:] {
		documented[row[1]] = true
	}
	tested := map[string]bool{}
	for name := range defaults() {
		tested[name] = true
	}
	if diff := cmp.Diff(tested, documented); diff != "" {
		t.Errorf("defaults (-tested +documented):\n%s", diff)
	}
}

func status(a ts.Response, want int) string {
	if a.Code != want {
		return fmt.Sprintf("got %d, want %d: %s", a.Code, want, a.Raw)
	}
	return ""
}

func checkCodes(t *testing.T, config *rest.Config, want map[string]int) string {
	t.Helper()
	got := map[string]int{}
	for path := range want {
		got[path] = ts.Send(t, ts.Request{Config: config, Method: http.MethodGet, Path: path, Accept: "*/*"}).Code
	}
	return cmp.Diff(want, got)
}

func listensOnLoopback(_ *testing.T, p *ts.Process) string {
	at, err := url.Parse(p.Config.Host)
	if err != nil {
		return err.Error()
	}
	if ip := net.ParseIP(at.Hostname()); !ip.IsLoopback() {
		return "the server listens on " + at.Host
	}
	return ""
}

func checkTLSVersions(t *testing.T, p *ts.Process) string {
	at, err := url.Parse(p.Config.Host)
	if err != nil {
		return err.Error()
	}
	dial := func(highest uint16) (uint16, error) {
		dialer := tls.Dialer{Config: &tls.Config{InsecureSkipVerify: true, MinVersion: tls.VersionTLS10, MaxVersion: highest}}
		connection, err := dialer.DialContext(t.Context(), "tcp", at.Host)
		if err != nil {
			return 0, err
		}
		defer func() { _ = connection.Close() }()
		return connection.(*tls.Conn).ConnectionState().Version, nil
	}
	if version, err := dial(tls.VersionTLS13); err != nil || version != tls.VersionTLS13 {
		return fmt.Sprintf("negotiated %s, %v", tls.VersionName(version), err)
	}
	if version, err := dial(tls.VersionTLS11); err == nil {
		return "the server accepts " + tls.VersionName(version)
	}
	return ""
}

func checkOwnerOnly(dir string) string {
	var open []string
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := entry.Info()
		if errors.Is(err, fs.ErrNotExist) {
			return nil // etcd removed the file
		}
		if err == nil && path == dir && info.Mode().Perm()&0o077 != 0 {
			open = append(open, fmt.Sprintf("%s is %s", path, info.Mode()))
		}
		if err == nil && filepath.Ext(path) == ".key" && info.Mode().Perm()&0o077 != 0 {
			open = append(open, fmt.Sprintf("%s is %s", path, info.Mode()))
		}
		return err
	})
	return strings.Join(append(open, message(err)...), "\n")
}

func message(err error) []string {
	if err == nil {
		return nil
	}
	return []string{err.Error()}
}

// listening returns the TCP addresses that a process listens on, in the format of /proc.
func listening(pid int) ([]string, error) {
	const listen = "0A"
	inodes := map[string]string{}
	for _, table := range []string{"tcp", "tcp6"} {
		text, err := os.ReadFile(fmt.Sprintf("/proc/%d/net/%s", pid, table))
		if err != nil {
			return nil, err
		}
		for line := range strings.Lines(string(text)) {
			if fields := strings.Fields(line); len(fields) > 9 && fields[3] == listen {
				inodes["socket:["+fields[9]+"]"] = fields[1]
			}
		}
	}
	descriptors, err := os.ReadDir(fmt.Sprintf("/proc/%d/fd", pid))
	if err != nil {
		return nil, err
	}
	var addresses []string
	for _, descriptor := range descriptors {
		target, err := os.Readlink(fmt.Sprintf("/proc/%d/fd/%s", pid, descriptor.Name()))
		if errors.Is(err, syscall.ENOENT) {
			continue // the descriptor was closed in the meantime
		}
		if address, ok := inodes[target]; ok {
			addresses = append(addresses, address)
		}
	}
	return addresses, nil
}
