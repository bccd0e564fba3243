// SPDX-License-Identifier: Apache-2.0
/// The limits of `docs/limits.md` on real nodes with the default heap. Each test goes to a default value and past it.
/// Start with `DefaultCluster` and `RawClient`.
@NullMarked
package io.trijet.integration.limits;

import org.jspecify.annotations.NullMarked;
