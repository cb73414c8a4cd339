// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package reports declares the resources of the API group reports.example.com.
//
// +pinnace:group=reports.example.com
// +pinnace:version=v1
package reports

import reportsv1 "example.com/reports/pkg/apis/reports/v1"

// Report is kept in PostgreSQL by pkg/registry/reports/report.
//
// +pinnace:resource=reports
// +pinnace:scope=Namespaced
// +pinnace:computed
// +pinnace:generation
// +pinnace:status
// +pinnace:selectableField=spec.format
// +pinnace:printColumn=Format,path=spec.format
// +pinnace:printColumn=Bytes,path=status.bytes
type Report = reportsv1.Report
