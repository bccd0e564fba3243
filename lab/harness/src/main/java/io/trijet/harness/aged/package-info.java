// SPDX-License-Identifier: Apache-2.0
/// `trijet bench aged`: measures old nodes on a slow disk. Start with `AgeModel` (what is built), `AgedClusterRun` and
/// `SingleBrokerRun` (what is measured).
@NullMarked
package io.trijet.harness.aged;

import org.jspecify.annotations.NullMarked;
