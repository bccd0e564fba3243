// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

/// A line and a column of a file, both from 1 on.
record Place(String file, int line, int column) {
    /// As compilers write it.
    @Override
    public String toString() {
        return file + ":" + line + ":" + column;
    }
}
