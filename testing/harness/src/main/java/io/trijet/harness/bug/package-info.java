// SPDX-License-Identifier: Apache-2.0
/// `trijet lab bug N`: five mistakes of a broker that does not expect failures, each shown on real processes,
/// with the setting in which it happens and the one in which it does not.
///
/// Start with `Bug` (what each is about) and `BugShow`, which runs both sides, each as a `Trial`; `PowerCut` is what
/// no step can do. `BugResult` has the counts, made the same way on both sides.
@NullMarked
package io.trijet.harness.bug;

import org.jspecify.annotations.NullMarked;
