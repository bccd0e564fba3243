// SPDX-License-Identifier: Apache-2.0
/// Names that clients and brokers agree on: reserved topics and groups (`Names`),
/// the languages of clients (`Language`), and what settings apply to (`SettingScope`). Imports no other package.
@NullMarked
package io.trijet.protocol.name;

import org.jspecify.annotations.NullMarked;
