// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/// This process's limit on open files and sockets.
public final class OpenFiles {
    private OpenFiles() {}

    /// Returns the current limit (`ulimit -n`), which `prlimit` can change while the process runs.
    public static long allowed() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? system.getMaxFileDescriptorCount()
                : Long.MAX_VALUE;
    }
}
