// SPDX-License-Identifier: Apache-2.0
/// Clusters of real node processes for the tests of this module. Start with `TestCluster`; `SharedCluster` is one for
/// all tests that break nothing, and `Programs` starts commands. There are no tests here.
@NullMarked
package io.trijet.integration.cluster;

import org.jspecify.annotations.NullMarked;
