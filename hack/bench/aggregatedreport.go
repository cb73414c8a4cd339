// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import "slices"

const (
	rowCreate      = "Create a DaemonSet"
	rowStatus      = "Update its status"
	rowApply       = "Apply a change"
	rowGet         = "Get"
	rowList        = "List"
	rowDelete      = "Delete"
	rowCertificate = "CSR to certificate"
)

type aggregatedResult struct{ baseline, pinnace aggregatedSamples }

// ratios returns the ratio of total CPU times in each round.
func (r aggregatedResult) ratios(row string) (ratios []float64) {
	for round, cost := range r.pinnace[row] {
		ratios = append(ratios, cost.total/r.baseline[row][round].total)
	}
	return ratios
}

func (r aggregatedResult) rows() [][]string {
	targets := map[string]float64{rowCreate: 1.2, rowStatus: 1.2, rowApply: 1.2, rowGet: 2.4, rowDelete: 1.7, rowCertificate: 1}
	rows := [][]string{{"Request", "Kind", "Total CPU (ms)", "In kube-apiserver (ms)", "In the replicas (ms)", "Latency (ms)", "Ratio of total CPU", "Target"}, nil}
	for _, row := range []string{rowCreate, rowStatus, rowApply, rowGet, rowList, rowDelete, rowCertificate} {
		ratios := r.ratios(row)
		rows = append(rows,
			slices.Concat([]string{row, "Native"}, costCells(r.baseline[row]), []string{"", ""}),
			slices.Concat([]string{"", "Pinnace"}, costCells(r.pinnace[row]), []string{medianAndRange(ratios, 1), targetCell(ratios, targets[row])}))
	}
	return rows
}

// targetCell compares the median ratio with a target, which is 0 if the row has none.
func targetCell(ratios []float64, target float64) string {
	if target == 0 {
		return ""
	}
	return digits(target) + ": " + metOrMissed(median(ratios) <= target)
}

func costCells(costs []aggregatedCost) []string {
	var total, apiServer, replicas, latency []float64
	for _, c := range costs {
		total, apiServer = append(total, c.total), append(apiServer, c.apiServer)
		replicas, latency = append(replicas, c.replicas), append(latency, c.latency)
	}
	return []string{digits(median(total)), digits(median(apiServer)), digits(median(replicas)), digits(median(latency))}
}

func (r aggregatedResult) headline() string {
	var single []float64
	for _, row := range []string{rowCreate, rowStatus, rowApply, rowGet, rowDelete} {
		single = append(single, median(r.ratios(row)))
	}
	return markdown([][]string{
		{"Aggregated", "Ratio to native kinds"}, nil,
		{"CPU time per single-DaemonSet request", digits(slices.Min(single)) + " to " + digits(slices.Max(single))},
		{"CPU time per certificate", digits(median(r.ratios(rowCertificate)))},
	})
}
