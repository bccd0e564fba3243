// SPDX-License-Identifier: Apache-2.0
/// SQL92 filters over message properties (`MessageSelector.bySql`), with the semantics of RocketMQ's `filter` module.
///
/// Start with `SqlFilter`. `Tokens` splits the text, `Parser` builds a tree of `Expression`s from the tokens, and
/// `Value` compares. Pure code: no state, no clock, no log.
@NullMarked
package io.trijet.broker.filter;

import org.jspecify.annotations.NullMarked;
