// SPDX-License-Identifier: Apache-2.0
/// The runtime of `trijet mirror`, and its metrics output. The mirror itself is the module `mirror`.
@NullMarked
package io.trijet.tools.mirror;

import org.jspecify.annotations.NullMarked;
