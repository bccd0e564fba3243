// SPDX-License-Identifier: Apache-2.0
/// What a node records of the cluster's last day, for the console: samples of traffic, and events.
@NullMarked
package io.trijet.entrance.history;

import org.jspecify.annotations.NullMarked;
