// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package listcache caches the encoded form of objects for lists, watch events and repeated gets. Encoding is most of the cost of a
// list, objects in the watch cache are immutable, and relisting informers all request the same objects. See ADR 0015.
package listcache
