// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package testserver is the harness of the suites in test/integration, which import it as ts. It starts servers, sends
// raw HTTP requests, builds objects and checks responses. Objects are decoded JSON rather than API types, so that tests
// can send invalid input and see exactly what the server returns.
//
// [Main] starts one server for all tests of a package. Each test uses [NewNamespace] or [UniqueName], so tests can run
// in parallel. A test that needs other flags calls [StartEnvironment], and one that needs signals calls [StartProcess].
package testserver
