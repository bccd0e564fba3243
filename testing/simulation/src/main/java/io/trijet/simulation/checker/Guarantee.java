// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

/// The guarantees that hold in this run: those of its mode, given the faults that happened.
///
/// `acknowledgedSurvives`: no acknowledged message may be lost. `readsAreStable`: the message that a consumer saw at a
/// queue offset stays there. `progressIsKept`: a group's offset is never reported lower; this holds only if elected
/// leaders alone report it. Where a guarantee does not hold (`async` after a failover, an accepted data loss), missing
/// messages are counted instead.
public record Guarantee(boolean acknowledgedSurvives, boolean readsAreStable, boolean progressIsKept) {
    public static final Guarantee ELECTED = new Guarantee(true, true, true);
    public static final Guarantee KEPT = new Guarantee(true, true, false);
    public static final Guarantee COUNTED = new Guarantee(false, false, false);
}
