// SPDX-License-Identifier: Apache-2.0
/// The clients that are registered at this node, and the settings that they get. Start with `Sessions`.
@NullMarked
package io.trijet.session.client;

import org.jspecify.annotations.NullMarked;
