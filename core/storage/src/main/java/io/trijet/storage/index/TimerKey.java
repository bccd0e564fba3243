// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

/// One timer: when it is due, and the position in the log of the message that it belongs to. Sorted by due time, and
/// among equal ones in the order of the log.
public record TimerKey(long dueMillis, long position) implements Comparable<TimerKey> {
    static final TimerKey FIRST = new TimerKey(Long.MIN_VALUE, 0);
    static final TimerKey LAST = new TimerKey(Long.MAX_VALUE, Long.MAX_VALUE);

    public TimerKey {
        if (position < 0) throw new IllegalArgumentException("position must not be negative: " + position);
    }

    @Override
    public int compareTo(TimerKey other) {
        int byTime = Long.compare(dueMillis, other.dueMillis);
        return byTime != 0 ? byTime : Long.compare(position, other.position);
    }
}
