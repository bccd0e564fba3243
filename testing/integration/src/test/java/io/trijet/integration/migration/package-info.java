// SPDX-License-Identifier: Apache-2.0
/// Migration: a running cluster of Apache RocketMQ is joined and taken over, with official brokers,
/// name servers and clients. Start with `RegisteredClusterTest` and `OldCluster`.
@NullMarked
package io.trijet.integration.migration;

import org.jspecify.annotations.NullMarked;
