// SPDX-License-Identifier: Apache-2.0
/// Fuzz targets for the decoders of the package of this name.
@NullMarked
package io.trijet.session;

import org.jspecify.annotations.NullMarked;
