// SPDX-License-Identifier: Apache-2.0
/// Messages as version 5 clients send and receive them, and as the log stores them.
@NullMarked
package io.trijet.session.message;

import org.jspecify.annotations.NullMarked;
