// SPDX-License-Identifier: Apache-2.0
/// Tests of the tools that make a release: the version script, the licence collector and the hosted workflows.
@NullMarked
package io.trijet.integration.release;

import org.jspecify.annotations.NullMarked;
