// SPDX-License-Identifier: Apache-2.0
/// People who log in at an OpenID Connect provider: `IdentityProvider` asks it, `TokenVerifier` checks its tokens,
/// `RolesClaim` reads the groups in them, `LoginFlow` leads a browser there and back, and `SealedText` is what the
/// browser keeps meanwhile and afterwards.
@NullMarked
package io.trijet.entrance.login;

import org.jspecify.annotations.NullMarked;
