// SPDX-License-Identifier: Apache-2.0
/// The commands `trijet backup` and `trijet restore`: HTTP, real files and progress for what `broker.backup` decides.
@NullMarked
package io.trijet.offline.backup;

import org.jspecify.annotations.NullMarked;
