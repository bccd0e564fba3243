// SPDX-License-Identifier: Apache-2.0
/// The cluster's history of the last day, recorded by each node for the console: traffic samples and events.
@NullMarked
package io.trijet.entrance.history;

import org.jspecify.annotations.NullMarked;
