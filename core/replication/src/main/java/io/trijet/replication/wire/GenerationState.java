// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.wire;

import io.trijet.consensus.Generation;
import io.trijet.consensus.LogEnd;
import java.util.ArrayList;

/// A generation and the progress of its recovery, as members store and exchange it.
///
/// `isRestored`: all intended voters have become voters. For another `checkNanos`, consumers may connect that have read
/// different messages from position `checkFrom` on.
///
/// ```
///  restored 1, check from 8, check for 8, count 1, (first term 8, id 8, founder 1, fork term 8, fork position 8) …
/// ```
public record GenerationState(Generation generation, boolean isRestored, long checkFrom, long checkNanos) {
    public static final GenerationState FIRST = new GenerationState(Generation.FIRST, true, 0, 0);

    /// The maximum encoded size.
    public static final int MAX_BYTES = 18 + 33 * Generation.MAX_FOUNDINGS;

    public void write(BigEndianWriter to) {
        to.putByte(isRestored ? 1 : 0).putLong(checkFrom).putLong(checkNanos);
        to.putByte(generation.foundings().size());
        for (var founding : generation.foundings()) {
            to.putLong(founding.firstTerm()).putLong(founding.id()).putByte(founding.founder());
            to.putLong(founding.fork().term()).putLong(founding.fork().position());
        }
    }

    public static GenerationState read(BigEndianReader from) throws MalformedMemberMessageException {
        boolean isRestored = from.getFlag("restored");
        long checkFrom = from.getNatural("check from");
        long checkNanos = from.getNatural("check for");
        var foundings = new ArrayList<Generation.Founding>();
        try {
            for (int left = from.getByte(); left > 0; left--)
                foundings.add(new Generation.Founding(
                        from.getLong(), from.getLong(), from.getByte(), new LogEnd(from.getLong(), from.getLong())));
            return new GenerationState(new Generation(foundings), isRestored, checkFrom, checkNanos);
        } catch (IllegalArgumentException e) {
            throw new MalformedMemberMessageException(String.valueOf(e.getMessage()));
        }
    }
}
