// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package marker

import (
	"strings"
)

// Nearest returns the candidate that is most similar to word, ignoring case. It returns "" if none is similar enough. The allowed
// edit distance is 2 or a third of the candidate's length, whichever is greater. The first candidate wins a tie.
func Nearest(word string, candidates []string) string {
	nearest, least := "", 0
	for _, candidate := range candidates {
		distance := editDistance(strings.ToLower(word), strings.ToLower(candidate))
		if distance > max(2, len(candidate)/3) || distance >= len(candidate) {
			continue
		}
		if nearest == "" || distance < least {
			nearest, least = candidate, distance
		}
	}
	return nearest
}

// editDistance returns the Levenshtein distance, counted in bytes.
func editDistance(a, b string) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		diagonal := row[0]
		row[0] = i + 1
		for j := range len(b) {
			replace := diagonal
			if a[i] != b[j] {
				replace++
			}
			diagonal = row[j+1]
			row[j+1] = min(replace, row[j]+1, row[j+1]+1)
		}
	}
	return row[len(b)]
}
