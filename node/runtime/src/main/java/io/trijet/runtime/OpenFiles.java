// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/// Limit of open files and sockets of this process.
public final class OpenFiles {
    private OpenFiles() {}

    /// The current limit (`ulimit -n`), which can also be changed from outside (`prlimit`).
    public static long allowed() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? system.getMaxFileDescriptorCount()
                : Long.MAX_VALUE;
    }
}
