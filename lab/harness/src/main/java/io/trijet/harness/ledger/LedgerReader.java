// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.ledger;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// A recipient that must receive every message of its topic: a consumer group, or one process of a broadcasting group.
/// Owned by the thread that owns its `ClientLedger`.
public final class LedgerReader {
    private final ClientRole role;
    private final String name;
    private final List<LedgerEntry.Started> starts = new ArrayList<>();
    private final Map<String, List<LedgerEntry.Call>> calls = new HashMap<>();
    private final Map<String, TreeSet<Long>> callMicrosByQueue = new HashMap<>();
    private final List<LedgerEntry.Call> failures = new ArrayList<>();

    LedgerReader(ClientRole role, String name) {
        this.role = role;
        this.name = name;
    }

    /// Returns the name of the reader to which a process's client belongs.
    public static String nameOf(ClientRole role, String instance) {
        return role.kind() == ClientKind.BROADCASTING ? role.name() + "@" + instance : role.name();
    }

    void add(LedgerEntry.Started start) {
        starts.add(start);
    }

    void add(LedgerEntry.Call call) {
        var all = calls.computeIfAbsent(call.id(), _ -> new ArrayList<>(1));
        all.add(call);
        // The files of two processes are read one after the other.
        all.sort(Comparator.comparingLong(LedgerEntry.Call::micros));
        callMicrosByQueue.computeIfAbsent(call.queue(), _ -> new TreeSet<>()).add(call.micros());
        if (!call.succeeded()) failures.add(call);
    }

    public ClientRole role() {
        return role;
    }

    public String name() {
        return name;
    }

    /// Returns each start of one of its clients.
    public List<LedgerEntry.Started> starts() {
        return Collections.unmodifiableList(starts);
    }

    /// Returns the listener calls for a message, the earliest first.
    public List<LedgerEntry.Call> calls(String id) {
        return Collections.unmodifiableList(calls.getOrDefault(id, List.of()));
    }

    /// Returns whether a listener received any message of the queue between the given times.
    public boolean hasCall(String queue, long afterMicros, long beforeMicros) {
        var times = callMicrosByQueue.get(queue);
        var next = times == null ? null : times.higher(afterMicros);
        return next != null && next < beforeMicros;
    }

    public Set<String> receivedIds() {
        return Collections.unmodifiableSet(calls.keySet());
    }

    /// Returns the listener calls that failed.
    public List<LedgerEntry.Call> failures() {
        return Collections.unmodifiableList(failures);
    }
}
