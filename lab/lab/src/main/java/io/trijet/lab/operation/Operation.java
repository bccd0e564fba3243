// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.operation;

import java.util.Locale;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// State of something that takes its time. A value: what goes on later makes another.
///
/// `percent` is null where nobody can say, `result` until it is done, `problem` unless it failed.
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

        /// Means by which the work tells how far it is, and hears that it is cancelled.
        interface Progress {
            /// How to ask, from time to time, how many percent are done.
            void measuredBy(IntSupplier percent);

            /// What is done now, in words for a person.
            void tell(String text);

            /// How to end it early. Without, its thread is interrupted. Run at once if it is cancelled already.
            void onCancel(Runnable how);
        }
    }
}
