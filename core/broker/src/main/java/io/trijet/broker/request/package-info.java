// SPDX-License-Identifier: Apache-2.0
/// Processes the requests for one broker name: dispatches them to their handlers, forwards them,
/// or lets them wait for a leader. Start with `RequestProcessor`. Knows no particular handler.
@NullMarked
package io.trijet.broker.request;

import org.jspecify.annotations.NullMarked;
