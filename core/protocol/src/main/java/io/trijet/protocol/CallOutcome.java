// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import java.util.Optional;

/// How an `OperatorCall` ended. Only `Rejected` means that nothing has changed. Messages are for users.
public sealed interface CallOutcome<T> {
    record Done<T>(T result) implements CallOutcome<T> {}

    /// Any outcome without a result.
    sealed interface Failure<T> extends CallOutcome<T> {
        String message();
    }

    record Rejected<T>(Reason reason, String message) implements Failure<T> {}

    /// The change is in the leader's log, but is not known to be flushed to disk or replicated.
    record Unconfirmed<T>(String message) implements Failure<T> {}

    /// No readable response arrived, so the request may or may not have been executed.
    record Unknown<T>(String message) implements Failure<T> {}

    enum Reason {
        /// A parameter is invalid.
        INVALID,
        /// The current state differs from the one that the caller expected.
        CONFLICT,
        OTHER
    }

    /// The result of a change that returns no data.
    record Applied() {}

    /// Returns the result, or empty for any failure.
    default Optional<T> value() {
        return this instanceof Done<T>(var result) ? Optional.of(result) : Optional.empty();
    }

    /// Returns the message of a failure, or empty for a success.
    default Optional<String> failureMessage() {
        return this instanceof Failure<T> failure ? Optional.of(failure.message()) : Optional.empty();
    }

    static CallOutcome<Applied> applied() {
        return new Done<>(new Applied());
    }

    static CallOutcome<Applied> ofChange(Result result) {
        return result.code() == ResponseCode.SUCCESS ? applied() : failure(result);
    }

    /// Classifies an unsuccessful result by its code.
    static <T> Failure<T> failure(Result result) {
        var message = String.valueOf(result.remark());
        if (result instanceof Result.Unknown) return new Unknown<>(message);
        return switch (result.code()) {
            case ResponseCode.FLUSH_DISK_TIMEOUT, ResponseCode.FLUSH_SLAVE_TIMEOUT, ResponseCode.SLAVE_NOT_AVAILABLE ->
                new Unconfirmed<>(message);
            case ResponseCode.INVALID_PARAMETER -> new Rejected<>(Reason.INVALID, message);
            case ResponseCode.ILLEGAL_OPERATION, ResponseCode.EDIT_CONFLICT -> new Rejected<>(Reason.CONFLICT, message);
            default -> new Rejected<>(Reason.OTHER, message);
        };
    }
}
