// SPDX-License-Identifier: Apache-2.0
/// The first shard's log, in which the controller stores its decisions.
@NullMarked
package io.trijet.controller.log;

import org.jspecify.annotations.NullMarked;
