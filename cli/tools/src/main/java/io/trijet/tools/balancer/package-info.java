// SPDX-License-Identifier: Apache-2.0
/// The configuration of a load balancer in front of a cluster.
@NullMarked
package io.trijet.tools.balancer;

import org.jspecify.annotations.NullMarked;
