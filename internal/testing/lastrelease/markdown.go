// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package lastrelease

import (
	"regexp"
	"strings"
)

const (
	// shellWord ends at an operator or a comment. It includes quoted text and command substitutions.
	shellWord = `(?:\$\([^)]*\)|'[^']*'|"[^"]*"|[^\s'"|;&()<>#])+`
	// commandStart precedes the name of a program that a shell, a unit file or a container runs.
	commandStart = `(?:^\s*(?:[$>] +)?|[({|;&]\s*|\s-- |until |ExecStart=|docker exec \S+ )(?:sudo (?:-u \S+ )?|[A-Z_]+=\S+ )*(?:[\w./~-]*/)?`
)

var (
	codeBlock    = regexp.MustCompile("(?ms)^ *```(\\w*)\n(.*?)^ *```$")
	codeSpan     = regexp.MustCompile("`([^`]+)`")
	word         = regexp.MustCompile(shellWord)
	commandLine  = regexp.MustCompile(commandStart + `pinnace((?: +` + shellWord + `)+)`)
	prompt       = regexp.MustCompile(`^ *[$>] `)
	continuation = regexp.MustCompile(`\\\n(?: *> )?`)
	// redirection matches the start of one that has a file descriptor, which is no argument.
	redirection = regexp.MustCompile(`\s\d>`)
)

// CodeBlocks returns the content of a page's code blocks in one language.
func CodeBlocks(markdown, language string) []string {
	var blocks []string
	for _, block := range codeBlock.FindAllStringSubmatch(markdown, -1) {
		if block[1] == language {
			blocks = append(blocks, block[2])
		}
	}
	return blocks
}

// Call is a use of pinnace in the documentation.
type Call struct {
	Args []string
	// Mention is true for a command in running text, which can lack arguments and the values of flags.
	Mention bool
}

// Calls returns the uses of pinnace in a page's code blocks and running text.
func Calls(markdown string) []Call {
	var calls []Call
	find := func(line string, mention bool) {
		for _, match := range commandLine.FindAllStringSubmatch(redirection.ReplaceAllString(line, " >"), -1) {
			call := Call{Mention: mention}
			for _, arg := range word.FindAllString(match[1], -1) {
				call.Args = append(call.Args, strings.NewReplacer(`"`, "", "'", "").Replace(arg))
			}
			calls = append(calls, call)
		}
	}
	for _, block := range codeBlock.FindAllStringSubmatch(markdown, -1) {
		for line := range strings.Lines(continuation.ReplaceAllString(block[2], " ")) {
			isOutput := block[1] == "text" || (block[1] == "console" && !prompt.MatchString(line))
			if !isOutput {
				find(line, false)
			}
		}
	}
	for _, span := range codeSpan.FindAllStringSubmatch(codeBlock.ReplaceAllString(markdown, ""), -1) {
		find(unwrapped(span[1]), true)
	}
	return calls
}
