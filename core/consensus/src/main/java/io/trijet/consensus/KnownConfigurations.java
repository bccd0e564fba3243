// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import java.util.Optional;

/// The voting configurations that a member must remember. Pure.
///
/// A configuration takes effect as soon as its record is appended, committed or not, and is reverted if that record is
/// discarded. `settled` is therefore the last one known to be committed, and `latest` the one after it: a leader
/// appends another only after the previous one is committed.
public record KnownConfigurations<C extends KnownConfigurations.Entry<C>>(C settled, Optional<C> latest) {
    /// A configuration with whatever its holder stores beside it.
    public interface Entry<C> {
        VotingConfiguration voting();

        boolean isNewerThan(C other);
    }

    public static <C extends Entry<C>> KnownConfigurations<C> of(C settled) {
        return new KnownConfigurations<>(settled, Optional.empty());
    }

    /// Returns the configuration in effect, committed or not.
    public C current() {
        return latest.orElse(settled);
    }

    public boolean contains(C configuration) {
        return configuration.equals(settled) || configuration.equals(current());
    }

    /// Returns the newest configuration known to be committed, which may be sent to other members.
    public C committed(long safeEnd) {
        return latest.filter(newer -> newer.voting().end() <= safeEnd).orElse(settled);
    }

    /// Applies a configuration whose record was appended.
    public KnownConfigurations<C> appended(C next) {
        // The log is only catching up with a configuration that was already received.
        if (!next.isNewerThan(settled)) return this;
        var before = latest.filter(other -> other.voting().end() < next.voting().end());
        return new KnownConfigurations<>(before.orElse(settled), Optional.of(next));
    }

    /// Reverts the latest configuration if its record ends beyond `logEnd`.
    public KnownConfigurations<C> truncatedTo(long logEnd) {
        return latest.isEmpty() || latest.get().voting().end() <= logEnd ? this : of(settled);
    }

    /// Prepares for a snapshot that replaces the log, which is committed up to `safeEnd`, with an empty one at
    /// `position`.
    ///
    /// Reverts an uncommitted configuration below the new log, which would otherwise pass for committed. If the
    /// others did commit it, they report it with their handshakes. One above `position` is reverted after the
    /// reset, like any whose record is missing.
    public KnownConfigurations<C> beforeReset(long position, long safeEnd) {
        if (current().voting().end() > position) return this;
        return truncatedTo(safeEnd);
    }

    /// Adopts a configuration that another member reports as committed, if it is newer.
    public KnownConfigurations<C> learned(C reported) {
        if (!reported.isNewerThan(settled)) return this;
        return new KnownConfigurations<>(reported, latest.filter(newer -> !reported.isNewerThan(newer)));
    }
}
