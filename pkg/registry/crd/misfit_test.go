// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crd

import (
	"errors"
	"reflect"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestLocateMisfit(t *testing.T) {
	type schedule struct {
		Lamp
		Steps []map[string]metav1.Duration `json:"steps"`
	}
	types := goTypes{types: map[string]reflect.Type{"v1": reflect.TypeFor[schedule]()}}
	for want, steps := range map[string]string{
		"steps[1].b": `[{"a":"1h"},{"a":"1h","b":"7d"}]`,
		"steps[0].a": `[{"a":{"b":"1h"}}]`,
		"steps[0]":   `[["1h"]]`,
		"steps":      "[" + strings.Repeat("{},", misfitBudget/misfitOverhead) + `{"a":"7d"}]`, // the search gives up
	} {
		if got := types.locateMisfit("v1", "steps", []byte(steps), errors.New("invalid")); got.Field != want {
			t.Errorf("got %v, want an error for %s", got, want)
		}
	}
}
