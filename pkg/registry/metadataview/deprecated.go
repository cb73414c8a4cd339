// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package metadataview

// Asked reports whether an Accept header mentions PartialObjectMetadata.
//
// Deprecated: Use MayBeRequested.
func Asked(accept string) bool { return MayBeRequested(accept) }
