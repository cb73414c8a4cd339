// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package pkg has no code. It lists the packages below it that are meant for import by other modules. Each of them
// says so in its own comment, and has a runnable example.
//
// To write a controller for Pinnace in a cluster, use the module in the directory client instead, which has few dependencies.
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
// # Packages for generated code
//
// The code that registry-gen writes also imports these packages:
//
//   - [github.com/pinnace-io/pinnace/pkg/apis/convert] converts between API versions.
//   - [github.com/pinnace-io/pinnace/pkg/apis/resource] describes a declared resource.
//   - [github.com/pinnace-io/pinnace/pkg/apis/roundtrip] tests conversions.
//   - [github.com/pinnace-io/pinnace/pkg/registry] has the types of an API group.
//   - [github.com/pinnace-io/pinnace/pkg/registry/crd] serves a kind as its CRD would.
//   - [github.com/pinnace-io/pinnace/pkg/registry/metadataview] serves metadata views.
//   - [github.com/pinnace-io/pinnace/pkg/registry/scale] serves the scale subresource.
//
// # Parts of the clientset
//
//   - [github.com/pinnace-io/pinnace/pkg/generated/clientset/typed/pki/v1alpha1] has the client of each kind.
//   - [github.com/pinnace-io/pinnace/pkg/generated/clientset/scheme] has their scheme.
//   - [github.com/pinnace-io/pinnace/pkg/generated/clientset/fake] is an in-memory clientset.
//   - [github.com/pinnace-io/pinnace/pkg/generated/clientset/typed/pki/v1alpha1/fake] has its clients.
//
// # Other packages
//
// The packages that this page does not link to are parts of the server, and can change in any release.
package pkg
