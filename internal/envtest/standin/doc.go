// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package standin lets Pinnace replace the etcd and kube-apiserver binaries that controller-runtime's envtest starts.
//
// [Assets] writes a directory of scripts that run the pinnace binary in these roles. The stand-in for kube-apiserver, [APIServer], is
// a standalone server with embedded etcd. The stand-in for etcd, [etcdrole.Run], stores nothing: it passes envtest's
// health check, tells the server which directory to use, and forwards the clients of etcd's API.
//
// envtest discards the output of both programs by default, and leaves them running if a suite does not call Stop. The stand-ins
// therefore report errors through the API, and exit when the test process does.
package standin
