// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package configfiles

// BuiltIn returns a path for content that is compiled into the binary. name describes it in errors.
func (c *Copies) BuiltIn(name string, content []byte) (string, error) {
	file, err := c.create(name)
	if err != nil {
		return "", err
	}
	return file.path(), file.replace(content)
}
