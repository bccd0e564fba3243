// SPDX-License-Identifier: Apache-2.0
/// Running nodes as the commands of this program see them: through their control API, never by opening a log.
/// `NodeUrl` finds it from a configuration, `NodeHttp` asks it and shows what lets this program in.
@NullMarked
package io.trijet.offline.nodes;

import org.jspecify.annotations.NullMarked;
