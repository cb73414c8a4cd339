// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package v1

import (
	v2 "example.com/reports/pkg/apis/reports/v2"
	"k8s.io/apimachinery/pkg/conversion"
)

func Convert_v1_ReportSpec_To_v2_ReportSpec(in *ReportSpec, out *v2.ReportSpec, s conversion.Scope) error {
	out.Body = in.Content
	return autoConvert_v1_ReportSpec_To_v2_ReportSpec(in, out, s)
}

func Convert_v2_ReportSpec_To_v1_ReportSpec(in *v2.ReportSpec, out *ReportSpec, s conversion.Scope) error {
	out.Content = in.Body
	return autoConvert_v2_ReportSpec_To_v1_ReportSpec(in, out, s)
}
