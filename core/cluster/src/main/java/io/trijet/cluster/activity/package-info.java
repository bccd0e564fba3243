// SPDX-License-Identifier: Apache-2.0
/// Information that a node records for its operators: events and stalled consumer groups.
@NullMarked
package io.trijet.cluster.activity;

import org.jspecify.annotations.NullMarked;
