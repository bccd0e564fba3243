// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/// This process's limit on open files and sockets.
public final class OpenFiles {
    private OpenFiles() {}

    /// The current limit (`ulimit -n`), which can also be changed from outside (`prlimit`).
    public static long allowed() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? system.getMaxFileDescriptorCount()
                : Long.MAX_VALUE;
    }
}
