// SPDX-License-Identifier: Apache-2.0
/// The calls of consumers. Start with `Receiving` and `Consuming`; `Renewals` keeps the messages of push consumers
/// invisible.
@NullMarked
package io.trijet.session.receive;

import org.jspecify.annotations.NullMarked;
