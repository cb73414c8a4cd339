# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Prints those of the files in its arguments that lack the license header. It reads them itself, so that it sees empty ones.

function has_go_header(file,    i, line) {
  for (i = 1; i <= lines; i++) {
    if ((getline line <file) <= 0) return 0
    sub(years, "2026", line)
    if (line != header[i]) return 0
  }
  return 1
}

# has_line searches the first lines of a file, or all of them if limit is 0.
function has_line(file, pattern, limit,    i, line) {
  close(file)
  while ((!limit || i++ < limit) && (getline line <file) > 0) {
    if (line ~ pattern) return 1
  }
  return 0
}

function accepted(file) {
  if (file !~ /\.go$/) return has_line(file, "^# SPDX-License-Identifier: Apache-2[.]0$", 5)
  if (has_go_header(file)) return 1
  # The examples must match the output of registry-gen init, which has no license header.
  return file ~ /^\.\/examples\// && has_line(file, "^// Code generated .* DO NOT EDIT[.]$", 0)
}

BEGIN {
  years = "202[6-9]|20[3-9][0-9]|2[1-9][0-9][0-9]" # as for goheader in .golangci.yml
  while ((getline text <"hack/boilerplate/boilerplate.go.txt") > 0) header[++lines] = text
  header[++lines] = ""
  for (arg = 1; arg < ARGC; arg++) {
    if (!accepted(ARGV[arg])) print ARGV[arg]
    close(ARGV[arg])
  }
}
