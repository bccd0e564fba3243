// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

/// A record boundary with its history: the bytes before `position` end with a record written in `term` with
/// checksum `chain`. Because of the record chain, two logs that share a point are identical before it. (Raft
/// compares term and index of the last entry.)
public record LogPoint(long term, long position, int chain) implements Comparable<LogPoint> {
    /// Compares by term and then by position, so the more up-to-date log is greater (Raft §5.4.1).
    @Override
    public int compareTo(LogPoint other) {
        int byTerm = Long.compare(term, other.term);
        return byTerm != 0 ? byTerm : Long.compare(position, other.position);
    }

    @Override
    public String toString() {
        return term + ":" + position + "#" + Integer.toHexString(chain);
    }
}
