// SPDX-License-Identifier: Apache-2.0
/// Creates, changes, describes and deletes topics. Start with `TopicAdministration`.
@NullMarked
package io.trijet.controller.topic;

import org.jspecify.annotations.NullMarked;
