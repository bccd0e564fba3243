// SPDX-License-Identifier: Apache-2.0
/// SQL92 filters over message properties (`MessageSelector.bySql`), as RocketMQ's module `filter` understands them.
///
/// Start with `SqlFilter`. `Tokens` splits the text, `Parser` makes a tree of `Expression`s out of it,
/// `Value` compares. Pure code: no state, no clock, no log.
@NullMarked
package io.trijet.broker.filter;

import org.jspecify.annotations.NullMarked;
