// SPDX-License-Identifier: Apache-2.0
/// Text output for terminals: tables (`TextTable`), and escaping of text that came from clients (`PlainLine`). Imports
/// no other package.
@NullMarked
package io.trijet.protocol.text;

import org.jspecify.annotations.NullMarked;
