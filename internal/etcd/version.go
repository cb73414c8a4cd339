// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"context"
	"sync"

	utilversion "k8s.io/apimachinery/pkg/util/version"
)

// minExternalVersion is the first 3.5 release whose watch progress notifications k8s.io/apiserver trusts. Streaming
// lists and consistent lists from the watch cache depend on them.
const minExternalVersion = "3.5.13"

func isTooOld(version string) bool {
	parsed, err := utilversion.ParseGeneric(version)
	return err == nil && parsed.LessThan(utilversion.MustParseGeneric(minExternalVersion))
}

func (x *External) warnAboutOldMembers(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, keepAliveTimeout)
	defer cancel()
	var requests sync.WaitGroup
	for _, endpoint := range x.config.Endpoints {
		requests.Go(func() {
			status, err := x.direct.Status(ctx, endpoint)
			if err != nil {
				return
			}
			if isTooOld(status.Version) {
				x.logger.Error(nil, "WARNING: This etcd version is not supported, and watches can fail; upgrade etcd",
					"endpoint", endpoint, "version", status.Version, "minimumVersion", minExternalVersion)
			}
		})
	}
	requests.Wait()
}
