// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.watch;

import io.trijet.harness.cluster.NodePlan;
import io.trijet.lab.watch.ClusterEvent.Draft;
import io.trijet.lab.watch.ClusterEvent.Kind;

/// The history of the lab's cluster: its leaders, the causes of leader changes, and events. Thread-safe.
public record LabHistory(Failovers failovers, EventLog eventLog) {
    /// `what` is appended to the node's name. Call this before or at the time of the action, so that its effects
    /// are listed after it.
    public void happened(Kind kind, NodePlan node, String what) {
        eventLog.add(Draft.ofNode(System.currentTimeMillis(), kind, node.name(), node.name() + " " + what));
    }

    /// Something was broken on purpose. What cuts a node off may be why another leads next.
    public void broken(State.Fault fault) {
        if (fault.kind().equals("isolate") || fault.kind().equals("cut"))
            failovers.fault(fault.node(), fault.text(), fault.sinceMillis());
        eventLog.add(Draft.ofFault(fault.sinceMillis(), Kind.FAULT, fault, "Fault: " + fault.text() + "."));
    }

    public void healed(State.Fault fault) {
        var text = "Healed: " + fault.text() + ".";
        eventLog.add(Draft.ofFault(System.currentTimeMillis(), Kind.HEALED, fault, text));
    }
}
