// SPDX-License-Identifier: Apache-2.0
/// What `trijet mirror` runs on, and how it tells its figures. The mirror itself is the module `mirror`.
@NullMarked
package io.trijet.tools.mirror;

import org.jspecify.annotations.NullMarked;
