// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.name;

import java.util.Optional;
import java.util.regex.Pattern;

/// The version of a RocketMQ client as encoded in requests (RocketMQ: `MQVersion`). From 4.0.0 on, each release with
/// single-digit components has two numbers: one for its snapshot, and the next for the release itself. Pure.
public final class ClientVersion {
    /// The version number of a client that reports none.
    public static final int UNKNOWN = 0;

    private static final int FIRST_NUMBER = 212;
    private static final int FIRST_RELEASE = 400;
    private static final int LAST_RELEASE = 999;
    private static final Pattern RELEASE = Pattern.compile("v?([4-9])\\.([0-9])\\.([0-9])(?![0-9])");

    private ClientVersion() {}

    /// Converts a numeric version code to a release name such as `5.3.1`. Returns empty if the code is outside the
    /// range from 4.0.0 to 9.9.9.
    public static Optional<String> release(int number) {
        int release = FIRST_RELEASE + Math.floorDiv(number - FIRST_NUMBER, 2);
        if (release < FIRST_RELEASE || release > LAST_RELEASE) return Optional.empty();
        return Optional.of(release / 100 + "." + release / 10 % 10 + "." + release % 10);
    }

    /// Converts a release name such as `5.3.1` to its numeric version code. Returns `UNKNOWN` if the release has no
    /// code.
    public static int number(String release) {
        var digits = RELEASE.matcher(release);
        if (!digits.lookingAt()) return UNKNOWN;
        return FIRST_NUMBER
                + 1
                + 2 * (Integer.parseInt(digits.group(1) + digits.group(2) + digits.group(3)) - FIRST_RELEASE);
    }
}
