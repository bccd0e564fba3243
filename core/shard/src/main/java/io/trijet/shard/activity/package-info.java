// SPDX-License-Identifier: Apache-2.0
/// What a node records for its operators: events, and stalled consumer groups.
@NullMarked
package io.trijet.shard.activity;

import org.jspecify.annotations.NullMarked;
