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
    /// State in an operation's life.
    public enum State {
        RUNNING,
        DONE,
        FAILED,
        CANCELLED;

        /// As it stands in the JSON.
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// Reason why the operation failed, like the body of a problem.
    public record Trouble(int status, String detail, String hint) {}

    /// Work of an operation, on a thread of its own. Returns its result.
    public interface Work {
        Object run(Progress progress) throws Exception;

        /// Lets the work report its progress and learn that it was cancelled.
        interface Progress {
            /// How to ask, from time to time, how many percent are done.
            void measuredBy(IntSupplier percent);

            /// What is done now, in words for a person.
            void report(String text);

            /// How to end it early. Without, its thread is interrupted. Run at once if it is cancelled already.
            void onCancel(Runnable how);
        }
    }
}
