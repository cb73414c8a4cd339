// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// +pinnace:group=gateway.networking.k8s.io
// +pinnace:version=v1
package gateway

import gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"

// +pinnace:crd=sigs.k8s.io/gateway-api/config/crd/standard/gateway.networking.k8s.io_httproutes.yaml
type HTTPRoute = gatewayv1.HTTPRoute
