// SPDX-License-Identifier: Apache-2.0
/// Load balancers that give a cluster on this machine one address: a small one of our own, and HAProxy.
@NullMarked
package io.trijet.harness.balancer;

import org.jspecify.annotations.NullMarked;
