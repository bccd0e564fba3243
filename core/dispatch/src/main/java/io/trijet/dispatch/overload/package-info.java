// SPDX-License-Identifier: Apache-2.0
/// Overload control for both protocols. A `ClientWindow` applies backpressure to the connection that causes the load,
/// and `SendShedder` rejects sends whose client is about to give up. See decision 97.
@NullMarked
package io.trijet.dispatch.overload;

import org.jspecify.annotations.NullMarked;
