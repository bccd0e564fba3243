// SPDX-License-Identifier: Apache-2.0
/// Turns edits of topics, consumer groups, users and settings into records of the first shard's log. Start with
/// `EditPlanner`, which decides, and `EditHandler`, which proposes.
@NullMarked
package io.trijet.controller.edit;

import org.jspecify.annotations.NullMarked;
