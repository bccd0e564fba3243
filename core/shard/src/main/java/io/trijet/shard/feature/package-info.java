// SPDX-License-Identifier: Apache-2.0
/// `Feature`, the interface of a broker's components: each handles some requests and reacts to changes of leadership or
/// of the log. Depends on none of them.
@NullMarked
package io.trijet.shard.feature;

import org.jspecify.annotations.NullMarked;
