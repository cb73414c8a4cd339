// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package dependency

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func checkError(t *testing.T, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got error %v, want %q", err, want)
	}
}

func TestValuesAreFoundByType(t *testing.T) {
	var s Set
	reader := strings.NewReader("")
	Provide[io.Reader](&s, reader)
	Provide(&s, time.Second)
	require.NoError(t, s.Err())
	if got, err := Get[io.Reader](&s); err != nil || got != reader {
		t.Errorf("got %v and error %v, want the reader", got, err)
	}
	_, err := Get[*strings.Reader](&s)
	checkError(t, err, "missing dependency *strings.Reader; call dependency.Provide[*strings.Reader] in the server's Setup, which provides only io.Reader, time.Duration")
	_, err = Get[io.Reader](nil)
	checkError(t, err, "missing dependency io.Reader")

	Provide(&s, time.Minute)
	Provide[io.Writer](&s, nil)
	Provide[io.Seeker](&s, (*strings.Reader)(nil))
	checkError(t, s.Err(), "io.Seeker is nil")
	checkError(t, s.Err(), "time.Duration is provided twice")
	checkError(t, s.Err(), "io.Writer is nil")
}

func TestCloseRunsEachCleanupOnceInReverse(t *testing.T) {
	var s Set
	var calls string
	for _, name := range []string{"a", "b"} {
		s.OnShutdown(func() error {
			calls += name
			return errors.New(name)
		})
	}
	checkError(t, s.Close(), "b\na")
	if err := s.Close(); err != nil || calls != "ba" {
		t.Errorf("got calls %q and error %v, want ba", calls, err)
	}
}

func TestConstruct(t *testing.T) {
	var s Set
	Provide(&s, time.Second)
	describe := func(d time.Duration, n int, r io.Reader) string { return fmt.Sprint(d, n, r) }
	if got, err := Construct[string](&s, describe, FromSet{}, 2, nil); err != nil || got != "1s 2 <nil>" {
		t.Errorf("got %q and error %v", got, err)
	}
	for want, arguments := range map[string][]any{
		"creating string: missing dependency io.Reader": {FromSet{}, 2, FromSet{}},
		"a parameter has changed to int":                {FromSet{}, "2", nil},
		"the constructor of string has changed":         {FromSet{}},
	} {
		_, err := Construct[string](&s, describe, arguments...)
		checkError(t, err, want)
	}
	if _, err := Construct[string](nil, func() (string, error) { return "", io.EOF }); !errors.Is(err, io.EOF) {
		t.Errorf("got error %v, want the constructor's", err)
	}
}
