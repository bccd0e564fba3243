// SPDX-License-Identifier: Apache-2.0
/// Access to running nodes for the commands of this program: through their control API, never by opening a log.
/// `NodeUrl` derives the API's URL from a configuration, and `NodeHttp` calls it with this program's credentials.
@NullMarked
package io.trijet.offline.nodes;

import org.jspecify.annotations.NullMarked;
