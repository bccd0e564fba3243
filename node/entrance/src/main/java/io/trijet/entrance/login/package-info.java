// SPDX-License-Identifier: Apache-2.0
/// Login through an OpenID Connect provider. `IdentityProvider` calls the provider, `TokenVerifier` verifies its
/// tokens, `RolesClaim` reads the groups in them, `LoginFlow` redirects a browser there and back, and `SealedText` is
/// the signed state that the browser stores during and after the login.
@NullMarked
package io.trijet.entrance.login;

import org.jspecify.annotations.NullMarked;
