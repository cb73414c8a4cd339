// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package reports declares the resources of the API group reports.example.com.
//
// +pinnace:group=reports.example.com
// +pinnace:version=v2
// +pinnace:spokeVersion=v1
// +pinnace:storageVersion=v1
package reports

import reportsv2 "example.com/reports/pkg/apis/reports/v2"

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
type Report = reportsv2.Report

// Scanner exists only in v2.
//
// +pinnace:resource=scanners
// +pinnace:scope=Cluster
// +pinnace:computed
type Scanner = reportsv2.Scanner
