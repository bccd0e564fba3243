// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.exit;

import java.util.function.Supplier;

/// The failure of a command: an exit code, a message, and a hint on what to do.
public class Failure extends Exception {
    private static final long serialVersionUID = 1;

    private final int code;
    private final String hint;

    public Failure(int code, String message, String hint) {
        super(message);
        this.code = code;
        this.hint = hint;
    }

    public Failure(int code, String message, String hint, Throwable cause) {
        super(message, cause);
        this.code = code;
        this.hint = hint;
    }

    /// Runs a parser of command-line input and returns its result. Converts an `IllegalArgumentException` to a
    /// usage error.
    public static <T> T checked(Supplier<T> parser, String hint) throws Failure {
        try {
            return parser.get();
        } catch (IllegalArgumentException e) {
            throw new Failure(ExitCode.USAGE, String.valueOf(e.getMessage()), hint, e);
        }
    }

    /// Returns a failure with the same exit code and message, and the given hint.
    public Failure withHint(String other) {
        return new Failure(code, String.valueOf(getMessage()), other, this);
    }

    /// Returns the exit code, one of the `ExitCode` constants.
    public int code() {
        return code;
    }

    /// Returns advice on what to do next, or an empty string if there is none.
    public String hint() {
        return hint;
    }
}
