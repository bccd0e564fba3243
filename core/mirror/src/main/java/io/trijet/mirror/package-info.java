// SPDX-License-Identifier: Apache-2.0
/// Mirrors topics, and the offsets of their consumer groups, from one cluster to another.
///
/// Start with `Mirror`. It speaks the remoting protocol through a `MirrorLink` and waits through a `MirrorTimer`, so
/// the command and the simulator run the same code. Everything here runs on the single thread on which those two
/// complete their futures. `DeadLetterCopier` uses the same two to copy dead letters in a takeover.
@NullMarked
package io.trijet.mirror;

import org.jspecify.annotations.NullMarked;
