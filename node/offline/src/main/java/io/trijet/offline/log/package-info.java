// SPDX-License-Identifier: Apache-2.0
/// `trijet log`: inspects the data directory of a stopped node, and exports its messages. Start with `LogCommand`.
@NullMarked
package io.trijet.offline.log;

import org.jspecify.annotations.NullMarked;
