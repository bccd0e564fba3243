// SPDX-License-Identifier: Apache-2.0
package io.trijet.coverage;

import java.util.Locale;
import org.jacoco.core.analysis.IClassCoverage;
import org.jacoco.core.analysis.IMethodCoverage;

/// A method that never ran. `name` is `Class.method`, or `Class.lambda$method` for a lambda within that method.
record MissedMethod(String file, int line, String name, int lineCount) {
    static MissedMethod of(String file, IClassCoverage type, IMethodCoverage method) {
        var simpleName = type.getName().substring(type.getName().lastIndexOf('/') + 1);
        // The compiler renumbers lambdas when one is added.
        var name = simpleName + "." + method.getName().replaceFirst("\\$\\d+$", "");
        return new MissedMethod(
                file, method.getFirstLine(), name, method.getLineCounter().getTotalCount());
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%3d  %s  %s:%d", lineCount, name, file, line);
    }
}
