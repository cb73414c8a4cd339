// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package testsettings holds the settings that only test servers may change. No flag of a production server sets them.
// The stand-in for etcd imports this package, so it must import no Kubernetes package.
package testsettings

import "net"

// Server holds the settings of one server. Production has the zero value.
type Server struct {
	Etcd Etcd
	// Authorizers, if set, replace RBAC. They are in the order of --authorization-mode, and distinct.
	Authorizers []string
	// KubeBindings leaves out the bindings that kube-apiserver does not have.
	KubeBindings bool
	// NoEmptyLists makes a list of Pods or CRDs fail if the kind is not served. With an empty list, a test could pass without them.
	NoEmptyLists bool
	// AllowAllNamespaces permits --daemonset-namespaces=*. In a real cluster, that would need the permissions of an administrator.
	AllowAllNamespaces bool
	// ReportsEmulatedVersion makes /version show the emulated release as the server's own, as a test cluster always does.
	ReportsEmulatedVersion bool
	// IgnoreLosses lets the CA keys and the database be lost or exchanged separately.
	IgnoreLosses bool
	// KubeFiles passes the token, audit, encryption and admission files to the code of kube-apiserver, without checks of their own.
	KubeFiles bool
}

// SubprocessEnv sets NoEmptyLists, AllowAllNamespaces, IgnoreLosses and ImmediateProgress in a subprocess. It is no flag, because a
// test may run the binary of an earlier release.
const SubprocessEnv = "PINNACE_ENVTEST_SUBPROCESS"

// Etcd holds the settings of embedded etcd.
type Etcd struct {
	// NoFsync leaves writes in the kernel's cache. They survive the end of the process, but not a crash of the machine.
	NoFsync bool
	// ImmediateProgress shortens consistent reads, at the cost of one more request to etcd for each. See ADR 0018.
	ImmediateProgress bool `json:"-"`
	// MaxRequestBytes and MaxTxnOps replace etcd's defaults, unless they are 0.
	MaxRequestBytes, MaxTxnOps uint
	// AutoCompactionMode and AutoCompactionRetention do so unless they are empty.
	AutoCompactionMode, AutoCompactionRetention string
	// Listener, if set, serves etcd's gRPC API without authentication.
	Listener net.Listener `json:"-"`
}
