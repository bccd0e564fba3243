// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import java.util.regex.Pattern;

/// Checks file names: they must be plain, short and unambiguous for file systems and people.
final class FileNames {
    /// Suffix of the temporary file that `FileDisk.replace` writes.
    static final String REPLACING = ".replacing";

    private static final Pattern ALLOWED = Pattern.compile("[A-Za-z0-9_%|-][A-Za-z0-9_.%|-]{0,126}");

    private FileNames() {}

    static String checked(String name) {
        boolean plain = ALLOWED.matcher(name).matches() && !name.endsWith(REPLACING);
        if (!plain) throw new IllegalArgumentException("not a plain file name: '" + name + "'");
        return name;
    }
}
