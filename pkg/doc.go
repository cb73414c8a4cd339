// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package pkg has no code. It lists the packages below it that are meant for import by other modules. Each of them
// says so in its own comment, and has a runnable example.
//
// To test with Pinnace:
//
//   - [github.com/pinnace-io/pinnace/pkg/envtest] starts a server for a Go test.
//   - [github.com/pinnace-io/pinnace/pkg/envtest/allkinds] adds kube-apiserver's other kinds to it.
//
// To work with certificates:
//
//   - [github.com/pinnace-io/pinnace/pkg/generated/clientset] calls the pki.pinnace.dev API.
//   - [github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1] has the types of that API.
//   - [github.com/pinnace-io/pinnace/pkg/pki/signing] signs CSRs by a signer configuration.
//   - [github.com/pinnace-io/pinnace/pkg/controllers/certificaterequests] is the basis of a CSR controller.
//
// To build a custom server, whose main function calls [github.com/pinnace-io/pinnace/cmd/pinnace/app.Run]:
//
//   - [github.com/pinnace-io/pinnace/pkg/registry/strategy] has the create and update rules of a resource.
//   - [github.com/pinnace-io/pinnace/pkg/registry/table] has the columns of kubectl get.
//   - [github.com/pinnace-io/pinnace/pkg/registry/handlers] serves actions and computed resources.
//   - [github.com/pinnace-io/pinnace/pkg/registry/handlers/storetest] checks a store of your own.
//   - [github.com/pinnace-io/pinnace/pkg/registry/view] hides objects and fields from some users.
//   - [github.com/pinnace-io/pinnace/pkg/registry/dependency] passes your own values to those parts.
//   - [github.com/pinnace-io/pinnace/pkg/apis/scheme] encodes and decodes the served groups.
//
// To run a server inside a program:
//
//   - [github.com/pinnace-io/pinnace/pkg/server] builds and runs it.
//   - [github.com/pinnace-io/pinnace/pkg/server/options] has its settings and flags.
//
// The other packages exist for generated code and for the internals of custom servers. Their exported names keep
// working too, but you should rarely need them.
package pkg
