// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package userfile

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/sleep"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// step writes content to the file after a delay.
type step struct {
	after   time.Duration
	content string
}

func TestReloadWaitsForCompleteContent(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		first string
		steps []step
		want  []string
	}{
		"unchanged":                 {first: "old"},
		"new content":               {first: "new", want: []string{"new"}},
		"written in parts":          {first: "n", steps: []step{{settleTime / 2, "ne"}, {settleTime / 2, "new"}}, want: []string{"new"}},
		"emptied first":             {first: "", steps: []step{{emptySettleTime / 2, "new"}}, want: []string{"new"}},
		"stays empty":               {first: "", want: []string{""}},
		"emptied and then restored": {first: "", steps: []step{{settleTime / 2, "old"}}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			path := filepath.Join(t.TempDir(), "file")
			write := func(content string) {
				if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
					t.Error(err)
				}
			}
			write(test.first)
			synctest.Test(t, func(t *testing.T) {
				go func() {
					for _, s := range test.steps {
						time.Sleep(s.after) // uses synctest's fake clock
						write(s.content)
					}
				}()
				var got []string
				file := Watched{Path: path, Seen: []byte("old"), Use: func(_ context.Context, content []byte) error {
					got = append(got, string(content))
					return nil
				}}
				for range 2 { // the second reload finds no change
					if _, err := file.reload(t.Context()); err != nil {
						t.Error(err)
					}
				}
				if diff := cmp.Diff(test.want, got); diff != "" {
					t.Errorf("loaded (-want +got):\n%s", diff)
				}
			})
		})
	}
}

func TestOnlyTemporaryErrorsAreRetried(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		err  error
		want int
	}{
		"permanent error": {err: errors.New("no YAML"), want: 1},
		"temporary error": {err: fmt.Errorf("%w: nobody answers", ErrLater), want: 2},
		"success":         {want: 1},
	} {
		path := filepath.Join(t.TempDir(), "file")
		require.NoError(t, os.WriteFile(path, []byte("new"), 0o600))
		tries := 0
		file := Watched{Path: path, Use: func(context.Context, []byte) error {
			tries++
			return test.err
		}}
		for range 2 {
			if changed, err := file.reload(t.Context()); changed && err != nil {
				t.Errorf("%s: changed, and %v", name, err)
			}
		}
		if tries != test.want {
			t.Errorf("%s: tried %d times, want %d", name, tries, test.want)
		}
	}
}

func TestWithdrawal(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "file")
	synctest.Test(t, func(t *testing.T) {
		var got []string
		file := Watched{
			Path: path, Seen: []byte("old"), Settle: emptySettleTime,
			Use: func(_ context.Context, content []byte) error {
				got = append(got, "use "+string(content))
				if string(content) == "later" {
					return ErrLater
				}
				return nil
			},
			Withdraw: func(_ context.Context, content []byte, _ error) { got = append(got, "withdraw "+string(content)) },
		}
		for _, content := range []string{"later", "old", "missing", "old"} {
			require.NoError(t, os.WriteFile(path, []byte(content), 0o600))
			if content == "missing" {
				require.NoError(t, os.Remove(path))
			}
			began := time.Now()
			for range 2 {
				_, _ = file.reload(t.Context()) // the calls show the result
			}
			if took := time.Since(began); took != file.Settle || period+took > 15*time.Second {
				t.Errorf("%s: took %s after a poll, want %s", content, took, file.Settle)
			}
		}
		if diff := cmp.Diff([]string{"use later", "withdraw later", "use later", "use old", "withdraw ", "use old"}, got); diff != "" {
			t.Errorf("calls (-want +got):\n%s", diff)
		}
	})
}

// A generator can rewrite a file, with a new time in a comment, more often than the file may settle.
func TestFileThatKeepsChanging(t *testing.T) {
	t.Parallel()
	for _, last := range []string{"old", "version 2", "new"} {
		path := filepath.Join(t.TempDir(), "file")
		synctest.Test(t, func(t *testing.T) {
			var got []string
			file := Watched{
				Path: path, Seen: []byte("old"), Settle: emptySettleTime,
				Use:      func(_ context.Context, content []byte) error { got = append(got, "use "+string(content)); return nil },
				Withdraw: func(_ context.Context, content []byte, _ error) { got = append(got, "withdraw "+string(content)) },
			}
			writing, stop := context.WithTimeout(t.Context(), time.Minute)
			go func() {
				for version := 0; writing.Err() == nil; version++ {
					if err := os.WriteFile(path, fmt.Append(nil, "version ", version), 0o600); err != nil {
						t.Error(err)
					}
					sleep.For(writing, 3*time.Second+settleTime/3)
				}
			}()
			synctest.Wait()
			began := time.Now()
			_, err := file.reload(t.Context())
			if took := time.Since(began); err == nil || period+took > 15*time.Second {
				t.Errorf("the reload ended after %s with %v, want an error within 15 s of a change", took, err)
			}
			stop()
			synctest.Wait()

			// Whatever the writer leaves ends the withdrawal, once it has settled.
			require.NoError(t, os.WriteFile(path, []byte(last), 0o600))
			began = time.Now()
			_, err = file.reload(t.Context())
			if took := time.Since(began); err != nil || took != file.Settle {
				t.Errorf("%s: the next reload ended after %s with %v, want success after %s", last, took, err, file.Settle)
			}
			if diff := cmp.Diff([]string{"withdraw version 2", "use " + last}, got); diff != "" {
				t.Errorf("%s: calls (-want +got):\n%s", last, diff)
			}
		})
	}
}
