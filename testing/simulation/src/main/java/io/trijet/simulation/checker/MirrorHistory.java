// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// What happened at two sites, for `MirrorKeepsAll`. Times are the world's, as epoch milliseconds.
public final class MirrorHistory {
    /// A stored message. `id` is assigned by the producer; `content` is everything that an application sees, after
    /// decompression.
    public record Stored(QueueId queue, long offset, String id, String content, long storedMillis) {}

    /// The producer at `site` received an acknowledgement that the message is stored and readable.
    public record Sent(String site, String id, long acknowledgedMillis) {}

    /// A queue's status as reported by a mirror from `site`. `waiting` is the backlog, or -1 if unknown.
    public record Reported(
            String site, QueueId queue, long askedMillis, long reportedMillis, long waiting, long behindMillis) {}

    /// A mirror from `site` that was started with `--once` has ended with success.
    public record Finished(String site, long startedMillis, long endedMillis) {}

    private final Map<String, String> origins = new HashMap<>();
    private final List<Sent> sent = new ArrayList<>();
    private final List<Reported> reported = new ArrayList<>();
    private final List<Finished> finished = new ArrayList<>();
    private final Set<String> withoutStoredMapping = new HashSet<>();

    /// Records the site to which a message is sent. Each id is sent once.
    public void sending(String site, String id) {
        origins.put(id, site);
    }

    public void add(Sent one) {
        sent.add(one);
    }

    public void add(Reported one) {
        reported.add(one);
    }

    public void add(Finished one) {
        finished.add(one);
    }

    /// Records that a mirror from `site` warned that the destination has no room for its queue mapping.
    public void mappingRejected(String site) {
        withoutStoredMapping.add(site);
    }

    boolean mayRemap(String site) {
        return withoutStoredMapping.contains(site);
    }

    boolean isFrom(String site, String id) {
        return site.equals(origins.get(id));
    }

    public List<Sent> sent() {
        return sent;
    }

    List<Reported> reported() {
        return reported;
    }

    List<Finished> finished() {
        return finished;
    }
}
