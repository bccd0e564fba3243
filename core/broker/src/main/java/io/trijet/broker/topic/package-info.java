// SPDX-License-Identifier: Apache-2.0
/// Administration of topics: which names and queue counts one may have, who creates, changes and deletes it.
/// Start with `TopicAdministration` (by operators) and `TopicCreator` (by a first send).
/// Imports no package that handles messages.
@NullMarked
package io.trijet.broker.topic;

import org.jspecify.annotations.NullMarked;
