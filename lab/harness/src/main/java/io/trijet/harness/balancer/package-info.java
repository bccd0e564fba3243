// SPDX-License-Identifier: Apache-2.0
/// Load balancers that give a cluster on this machine a single address: a small built-in one, and HAProxy.
@NullMarked
package io.trijet.harness.balancer;

import org.jspecify.annotations.NullMarked;
