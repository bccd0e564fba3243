// SPDX-License-Identifier: Apache-2.0
/// Operations that take their time: started, watched, cancelled, waited for. They know no node of the lab's cluster.
///
/// Start with `Operation` (how one stands, and the work it does) and `Operations` (all of them, and their threads).
/// `ToolRunner` runs commands of the test harness as processes of their own,
/// because they bring clusters of their own; `Comparing` is one of them, and `Comparisons` keeps its result.
/// `Followed` sends the lines of one to its caller, and ends it when the caller has gone.
@NullMarked
package io.trijet.lab.operation;

import org.jspecify.annotations.NullMarked;
