// SPDX-License-Identifier: Apache-2.0
/// Copies messages and the progress of consumer groups from one running cluster to another: `trijet mirror`.
///
/// `Mirror` finds what is to be copied, a `QueueCopier` copies one queue in order, `CopyMark` is what it leaves on each
/// message, so that nothing is copied twice or back. `ProgressCopier` translates offsets of consumer groups.
@NullMarked
package io.trijet.tools.mirror;

import org.jspecify.annotations.NullMarked;
