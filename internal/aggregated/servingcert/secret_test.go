// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servingcert

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestStoreAndLoad(t *testing.T) {
	t.Parallel()
	young, rotating := initialState(t, false), initialState(t, true)
	rotated, _ := next(t, rotating, Inputs{Now: start.Add(2 * day)})
	for name, tt := range map[string]struct {
		state State
		keys  []string
	}{
		"nothing":               {State{}, []string{"mine"}},
		"a CA":                  {young, []string{"ca.crt", "ca.key", "mine", "tls.crt", "tls.key"}},
		"current and next CA":   {rotating, []string{"ca.crt", "ca.key", "mine", "next-ca.key", "next-ca.published", "tls.crt", "tls.key"}},
		"current and former CA": {rotated, []string{"ca.crt", "ca.key", "mine", "tls.crt", "tls.key"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			stored := data(rotating)
			stored["mine"] = []byte("stays")
			tt.state.Store(stored)
			if diff := cmp.Diff(tt.keys, slices.Sorted(maps.Keys(stored))); diff != "" {
				t.Errorf("keys (-want +got):\n%s", diff)
			}
			loaded, err := Load(stored)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(data(tt.state), data(loaded)); diff != "" {
				t.Errorf("loaded (-stored +loaded):\n%s", diff)
			}
			if !loaded.NextPublished.Equal(tt.state.NextPublished) || len(loaded.FormerCAs) != len(tt.state.FormerCAs) {
				t.Errorf("loaded %+v, want %+v", loaded, tt.state)
			}
			if !slices.Equal(stored["ca.crt"], tt.state.Bundle()) {
				t.Error("ca.crt differs from the bundle")
			}
		})
	}
	if !slices.Equal(rotating.Bundle(), rotated.Bundle()) {
		t.Error("the bundle changed when the next CA started signing")
	}
}

func TestLoadErrors(t *testing.T) {
	t.Parallel()
	good, other := data(initialState(t, true)), data(initialState(t, true))
	const notOurs = ": if the Secret belongs to another application, choose a different --serving-secret; otherwise delete it to regenerate it"
	const regenerate = ": empty tls.crt and tls.key to regenerate them"
	for name, tt := range map[string]struct {
		change map[string][]byte
		want   string // "…" stands for the parser's error
	}{
		"another program's Secret":  {map[string][]byte{"ca.key": nil}, "ca.key is missing" + notOurs},
		"no CA":                     {map[string][]byte{"ca.crt": nil}, "ca.crt is missing" + notOurs},
		"invalid CA certificate":    {map[string][]byte{"ca.crt": []byte("x")}, "ca.crt is invalid: …" + notOurs},
		"invalid CA key":            {map[string][]byte{"ca.key": []byte("x")}, "ca.key is invalid: …" + notOurs},
		"another CA's key":          {map[string][]byte{"ca.key": other["ca.key"]}, "ca.key matches no CA in ca.crt" + notOurs},
		"another next CA's key":     {map[string][]byte{"next-ca.key": other["ca.key"]}, "next-ca.key matches no CA in ca.crt" + notOurs},
		"the same key for both CAs": {map[string][]byte{"next-ca.key": good["ca.key"]}, "next-ca.key matches no CA in ca.crt" + notOurs},
		"invalid time": {
			map[string][]byte{"next-ca.published": []byte("soon")}, "next-ca.published is invalid: …: remove it to restart the waiting period",
		},
		"no serving certificate":  {map[string][]byte{"tls.crt": nil}, "tls.crt is missing" + regenerate},
		"no serving key":          {map[string][]byte{"tls.key": nil}, "tls.key is missing" + regenerate},
		"bad serving certificate": {map[string][]byte{"tls.crt": []byte("x")}, "tls.crt is invalid: …" + regenerate},
		"bad serving key":         {map[string][]byte{"tls.key": []byte("x")}, "tls.key is invalid: …" + regenerate},
		"another serving key":     {map[string][]byte{"tls.key": other["tls.key"]}, "tls.crt and tls.key do not match" + regenerate},
		"serving certificate from another CA": {
			map[string][]byte{"tls.crt": other["tls.crt"], "tls.key": other["tls.key"]}, "tls.crt was not issued by the CA of ca.key: …" + regenerate,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			changed := maps.Clone(good)
			maps.Copy(changed, tt.change)
			_, err := Load(changed)
			if err == nil {
				t.Fatal("Load succeeded, want an error")
			}
			begin, end, _ := strings.Cut(tt.want, "…")
			if !strings.HasPrefix(err.Error(), begin) || !strings.HasSuffix(err.Error(), end) {
				t.Errorf("error:\n%v\nwant:\n%s", err, tt.want)
			}
		})
	}
}

// Emptying tls.crt and tls.key, as Load's errors suggest, regenerates the serving certificate.
func TestEmptyServingCertificateIsRegenerated(t *testing.T) {
	t.Parallel()
	stored := data(initialState(t, false))
	stored["tls.crt"], stored["tls.key"] = nil, []byte{}
	loaded, err := Load(stored)
	if err != nil {
		t.Fatal(err)
	}
	got, changes := next(t, loaded, Inputs{Now: start.Add(time.Hour)})
	if diff := cmp.Diff([]Change{ServingMade}, changes); diff != "" || got.Serving.Certificate == nil {
		t.Errorf("changes (-want +got):\n%s", diff)
	}
}
