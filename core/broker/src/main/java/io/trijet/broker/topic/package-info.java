// SPDX-License-Identifier: Apache-2.0
/// Topic administration: valid names and queue counts, and creating, updating and deleting topics. Start with
/// `TopicAdministration` (by operators) and `TopicCreator` (by a first send). Imports no package that handles messages.
@NullMarked
package io.trijet.broker.topic;

import org.jspecify.annotations.NullMarked;
