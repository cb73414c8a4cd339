# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# What the last release's user documentation shows, but deliberately no longer works. Copy each name from the test that fails.
# The step is text in the section "Upgrade from" that release, in docs/upgrading.md. For example:
#
# - breaks: ["pinnace backup --force", "go undefined: app.Run"]
#   step: Pass `--yes` instead
