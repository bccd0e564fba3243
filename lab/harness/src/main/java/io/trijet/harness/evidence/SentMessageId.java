// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.evidence;

import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.regex.Pattern;

/// The identity of a message that the lab or the harness sent: `run` identifies one call of sendMessage, `stream` one
/// sequential sender within it, and `sequence` counts within the stream.
public record SentMessageId(String run, int stream, int sequence) {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final Pattern RUN = Pattern.compile("[0-9a-f]{12}");
    /// The hash multiplier: 2^32 divided by the golden ratio, whose multiples are evenly spread.
    private static final int HASH_MULTIPLIER = 0x9E3779B9;

    public SentMessageId {
        if (!RUN.matcher(run).matches()) throw new IllegalArgumentException("not a run: '" + run + "'");
        if (stream < 0) throw new IllegalArgumentException("stream " + stream + " is negative");
        if (sequence < 0) throw new IllegalArgumentException("sequence " + sequence + " is negative");
    }

    /// Returns a new random run id.
    public static String newRun() {
        var bytes = new byte[6];
        RANDOM.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /// Parses the format of `toString`.
    public static SentMessageId parse(String text) {
        var parts = text.split("-", 4);
        if (parts.length != 3) throw new IllegalArgumentException("not a message id: '" + text + "'");
        return new SentMessageId(parts[0], Integer.parseInt(parts[1]), Integer.parseInt(parts[2]));
    }

    /// Returns a hash with a large multiplier. With the usual 31, thousands of sequential ids from different
    /// senders would collide.
    @Override
    public int hashCode() {
        return run.hashCode() + stream * HASH_MULTIPLIER + sequence;
    }

    @Override
    public String toString() {
        return run + "-" + stream + "-" + sequence;
    }
}
