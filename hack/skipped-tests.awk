# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Reads the output of "go test -json", and prints the skipped tests below their messages. It omits fuzz inputs, and tests whose
# message starts with "not applicable:".

# field returns a string of the current event, with its quotes unescaped.
function field(name,    value) {
  if (!match($0, "\"" name "\":\"([^\"\\\\]|\\\\.)*\"")) return ""
  value = substr($0, RSTART + length(name) + 4, RLENGTH - length(name) - 5)
  gsub(/\\"/, "\"", value)
  return value
}

function test_name(    package) {
  package = field("Package")
  sub(/^github\.com\/pinnace-io\/pinnace\//, "", package)
  return package " " field("Test")
}

!/"Test":"/ || /"Test":"Fuzz[^"]*\// { next }

# The message of a skip is the last one that its test logs.
/"Output":" +[^ ]+\.go:[0-9]+: / {
  text = field("Output")
  sub(/^ +[^ ]+ /, "", text)
  sub(/\\n$/, "", text)
  message[test_name()] = text
}

/"Action":"skip"/ {
  reason = message[test_name()]
  if (reason ~ /^not applicable:/) next
  if (reason == "") reason = "no reason given"
  if (!(reason in tests)) reasons[++count] = reason
  tests[reason] = tests[reason] "\n    " test_name()
}

END {
  for (i = 1; i <= count; i++) print "  " reasons[i] tests[reasons[i]]
}
