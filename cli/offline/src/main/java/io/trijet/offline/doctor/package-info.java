// SPDX-License-Identifier: Apache-2.0
/// `trijet doctor` and `trijet bundle`: what an operator asks before a node is started,
/// and sends when something is wrong.
///
/// Start with `Examination`. Each check looks at one thing that a node needs and says what to do where it is
/// missing. Nothing is changed.
@NullMarked
package io.trijet.offline.doctor;

import org.jspecify.annotations.NullMarked;
