// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package configfiles

// BuiltIn writes compiled-in content to a private file and returns the file's path. The name argument appears in error messages.
func (c *Copies) BuiltIn(name string, content []byte) (string, error) {
	file, err := c.create(name)
	if err != nil {
		return "", err
	}
	return file.path(), file.replace(content)
}
