// SPDX-License-Identifier: Apache-2.0
/// The contract of a broker's parts, `Feature`: each answers some requests,
/// and reacts when leadership or log change. Knows none of them.
@NullMarked
package io.trijet.broker.feature;

import org.jspecify.annotations.NullMarked;
