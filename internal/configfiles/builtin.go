// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package configfiles

// BuiltIn writes content that is compiled into the binary to a private file, and returns its path. name is used in errors.
func (c *Copies) BuiltIn(name string, content []byte) (string, error) {
	file, err := c.create(name)
	if err != nil {
		return "", err
	}
	return file.path(), file.replace(content)
}
