// SPDX-License-Identifier: Apache-2.0
/// `trijet doctor`, which checks a machine before its node is started, and `trijet bundle`, which collects diagnostics
/// for a bug report.
///
/// Start with `Examination`. Each check examines one prerequisite of a node, and says what to do if it is not met.
/// Nothing is changed.
@NullMarked
package io.trijet.offline.doctor;

import org.jspecify.annotations.NullMarked;
