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

    /// Returns what `typed` parses from the command line. If it rejects the input, its message is reported as a
    /// usage error.
    public static <T> T checked(Supplier<T> typed, String hint) throws Failure {
        try {
            return typed.get();
        } catch (IllegalArgumentException e) {
            throw new Failure(ExitCode.USAGE, String.valueOf(e.getMessage()), hint, e);
        }
    }

    /// The same failure with another hint.
    public Failure withHint(String other) {
        return new Failure(code, String.valueOf(getMessage()), other, this);
    }

    /// Of `ExitCode`.
    public int code() {
        return code;
    }

    /// Empty if there is nothing to say.
    public String hint() {
        return hint;
    }
}
