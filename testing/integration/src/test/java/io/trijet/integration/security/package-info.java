// SPDX-License-Identifier: Apache-2.0
/// Clusters on networks that are not trusted: TLS, users and permissions. Start with `SecuredClusterTest`.
@NullMarked
package io.trijet.integration.security;

import org.jspecify.annotations.NullMarked;
