// SPDX-License-Identifier: Apache-2.0
/// Long-running operations that can be started, monitored, cancelled and awaited. They do not depend on the nodes of
/// the lab's cluster.
///
/// Start with `Operation` (the state of one, and its work) and `Operations` (all of them, and their threads).
/// `ToolRunner` runs commands of the test harness as separate processes, because they start their own clusters;
/// `ComparisonOptions` is one such command, and `Comparisons` stores its result. `StreamedOperation` streams an
/// operation's
/// output to
/// its caller, and cancels it when the caller disconnects.
@NullMarked
package io.trijet.lab.operation;

import org.jspecify.annotations.NullMarked;
