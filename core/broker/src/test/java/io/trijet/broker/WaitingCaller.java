// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import io.trijet.broker.log.ChecksumCaller;
import io.trijet.broker.log.LogChecksum;
import java.util.Optional;

/// Waits for a checksum until it leaves, and remembers what it was told.
public final class WaitingCaller implements ChecksumCaller {
    private Optional<LogChecksum> answer = Optional.empty();
    private Optional<String> rejection = Optional.empty();
    private boolean isGone;

    public Optional<LogChecksum> answer() {
        return answer;
    }

    public Optional<String> rejection() {
        return rejection;
    }

    public void leave() {
        isGone = true;
    }

    @Override
    public boolean isGone() {
        return isGone;
    }

    @Override
    public void done(LogChecksum checksum) {
        answer = Optional.of(checksum);
    }

    @Override
    public void rejected(String why) {
        rejection = Optional.of(why);
    }
}
