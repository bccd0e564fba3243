// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.http;

import java.time.Duration;
import java.util.Optional;

/// How long a caller waits for its operation to finish (`?wait=`). Pure.
public final class Waiting {
    /// An effectively unlimited wait: longer than any operation takes.
    public static final Duration TO_THE_END = Duration.ofHours(24);

    private static final int LONGEST_SECONDS = 3_600;

    private Waiting() {}

    /// Parses the `wait` parameter: a number of seconds, `false` for no wait, or `true` (the default) to wait until
    /// the operation finishes.
    public static Duration parse(Optional<String> word) {
        if (word.isEmpty() || word.get().equals("true")) return TO_THE_END;
        if (word.get().equals("false")) return Duration.ZERO;
        try {
            int seconds = Integer.parseInt(word.get());
            if (seconds >= 0 && seconds <= LONGEST_SECONDS) return Duration.ofSeconds(seconds);
        } catch (NumberFormatException e) {
            throw new LabProblem(400, "wait=" + word.get() + " is not a number of seconds", hint(), e);
        }
        throw LabProblem.badParameter("wait=" + word.get() + " is out of range", hint());
    }

    private static String hint() {
        return "wait must be a number of seconds from 0 to " + LONGEST_SECONDS + ", true or false";
    }
}
