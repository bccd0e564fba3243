// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.watch;

import io.trijet.harness.cluster.NodePlan;
import io.trijet.lab.watch.ClusterEvent.Draft;
import io.trijet.lab.watch.ClusterEvent.Kind;

/// The lab's memory of its cluster's past: who led when and why that changed, and what happened. Any thread.
public record LabHistory(Failovers failovers, EventLog eventLog) {
    /// `what` goes on after the node's name. Told before or just when it is done: what follows from it comes later.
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
