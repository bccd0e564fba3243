// SPDX-License-Identifier: Apache-2.0
/// The settings of topics and consumer groups, each declared once. Start with `TopicSettings` and `Setting`. The
/// controller, the commands, `apply`, the mirror, the HTTP API and the manual's reference read these declarations.
@NullMarked
package io.trijet.protocol.setting;

import org.jspecify.annotations.NullMarked;
