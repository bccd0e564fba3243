// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

/// A line and a column of a file, both starting at 1.
record Place(String file, int line, int column) {
    /// Returns `file:line:column`, the format that compilers use.
    @Override
    public String toString() {
        return file + ":" + line + ":" + column;
    }
}
