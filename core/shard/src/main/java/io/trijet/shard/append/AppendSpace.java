// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.append;

import io.trijet.environment.DiskPurpose;
import io.trijet.shard.ShardContext;
import io.trijet.storage.Log;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Closes a leader's `Appender` before its records find no space, because a failed write of the log stops the node.
///
/// Messages are rejected long before. The other records have no check of their own, so on a disk that stays full they
/// would use up the reserve. The result changes only between two tasks, since a task that has found the appender open
/// may append several records. Owned by the shard's lane.
public final class AppendSpace {
    private static final Logger logger = LoggerFactory.getLogger(AppendSpace.class);

    /// The room for the records that are appended between two checks, and for the first records of later terms.
    private static final long MARGIN_BYTES = 32 << 10;

    private final ShardContext context;
    private final Log log;
    private final BooleanSupplier isLeading;
    private final Runnable whenChanged;
    private boolean isShort;
    private boolean isExhausted;
    private boolean isCheckDue;

    AppendSpace(ShardContext context, Log log, BooleanSupplier isLeading, Runnable whenChanged) {
        this.context = context;
        this.log = log;
        this.isLeading = isLeading;
        this.whenChanged = whenChanged;
    }

    public boolean isExhausted() {
        return isExhausted;
    }

    /// Reports whether the disk is too full for messages. Only then is the space checked, now and after each append.
    public void measured(boolean isFull) {
        isShort = isFull;
        checkLater();
    }

    /// Lets a new leader append the records with which its term begins.
    void termBegins() {
        isExhausted = false;
        checkLater();
    }

    /// Checks the space after the current task, if it is short.
    void checkLater() {
        if (isCheckDue || !(isShort || isExhausted)) return;
        isCheckDue = true;
        context.lane().defer(this::check);
    }

    private void check() {
        isCheckDue = false;
        boolean wasExhausted = isExhausted;
        try {
            isExhausted = isShort && isLeading.getAsBoolean() && !log.hasRoom(DiskPurpose.STATE, MARGIN_BYTES);
        } catch (IOException e) {
            throw new UncheckedIOException("disk space of " + context.name(), e);
        }
        if (isExhausted == wasExhausted) return;
        if (isExhausted)
            logger.error("broker={} writes=stopped why=\"the disk is full: free up space\"", context.name());
        else if (isLeading.getAsBoolean()) logger.info("broker={} writes=resumed", context.name());
        whenChanged.run();
    }
}
