// SPDX-License-Identifier: Apache-2.0
/// TLS for the node's ports: certificates that are reloaded when their files change, and the TLS handlers.
///
/// Start with `NodeTls`, which watches the files and secures the connections of clients, members and HTTP.
/// Knows no protocol above TLS.
@NullMarked
package io.trijet.runtime.tls;

import org.jspecify.annotations.NullMarked;
