// SPDX-License-Identifier: Apache-2.0
/// An application with clients of version 5 that sends and consumes messages of all kinds while a test breaks nodes.
@NullMarked
package io.trijet.integration.traffic;

import org.jspecify.annotations.NullMarked;
