// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

/// One timer: its due time, and the log position of its message. Sorted by due time, then in log order.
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
