// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.operation;

import java.util.Locale;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// The state of a long-running operation. Immutable: progress produces a new value.
///
/// `percent` is null if progress is unknown, `result` until the operation is done, and `problem` unless it failed.
public record Operation(
        String id,
        String kind,
        State state,
        @Nullable Integer percent,
        String text,
        long startedMillis,
        @Nullable Long endedMillis,
        @Nullable Object result,
        @Nullable Trouble problem) {
    /// The lifecycle state of an operation.
    public enum State {
        RUNNING,
        DONE,
        FAILED,
        CANCELLED;

        /// Returns the name used in JSON.
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// The reason why the operation failed, with the same fields as an error response.
    public record Trouble(int status, String detail, String hint) {}

    /// The work that an operation performs. It runs on a dedicated thread and returns the operation's result.
    public interface Work {
        Object run(Progress progress) throws Exception;

        /// Lets the work report its progress and learn that it was cancelled.
        interface Progress {
            /// Sets the function that is polled for the percentage completed.
            void measuredBy(IntSupplier percent);

            /// Reports the current step as human-readable text.
            void report(String text);

            /// Sets the action that cancels the work; the default interrupts its thread. Runs the action
            /// immediately if the operation is already cancelled.
            void onCancel(Runnable how);
        }
    }
}
