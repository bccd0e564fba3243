// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.Disk.DiskFile;
import io.trijet.environment.Disk.Fsynced;
import io.trijet.environment.Scope;
import java.io.IOException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The last fsync of a file that was written, which also takes over closing it.
public final class FinalFsync {
    private static final Logger LOG = LoggerFactory.getLogger(FinalFsync.class);

    private FinalFsync() {}

    /// Fsyncs and closes `file`, and then runs `next`. If the scope closes first, it only closes the file.
    public static void start(Scope scope, DiskFile file, Fsynced.Next next, Consumer<IOException> failed) {
        var cleanup = scope.whenClosed(() -> abandon(file));
        Fsynced.Next closing = () -> {
            cleanup.cancel();
            file.close();
            next.run();
        };
        file.fsync(scope, Fsynced.then(closing, failed));
    }

    private static void abandon(DiskFile file) {
        try {
            file.close();
        } catch (IOException e) {
            LOG.warn("closing an unfinished file failed why={}", e.toString());
        }
    }
}
