// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package parity sends a corpus of requests to Pinnace and compares the responses with those of kube-apiserver, live
// or recorded. testdata/corpus/README.md describes the corpus.
package parity
