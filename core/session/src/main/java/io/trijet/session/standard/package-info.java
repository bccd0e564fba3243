// SPDX-License-Identifier: Apache-2.0
/// gRPC's own services: health checks and reflection.
@NullMarked
package io.trijet.session.standard;

import org.jspecify.annotations.NullMarked;
