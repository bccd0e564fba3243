// SPDX-License-Identifier: Apache-2.0
/// What a node notes for its operators: events, and which consumer groups do not move.
@NullMarked
package io.trijet.shard.activity;

import org.jspecify.annotations.NullMarked;
