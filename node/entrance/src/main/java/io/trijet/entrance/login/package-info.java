// SPDX-License-Identifier: Apache-2.0
/// People who log in at an OpenID Connect provider: `IdentityProvider` asks it, `LoginFlow` leads a browser there
/// and back, `SealedText` is what the browser keeps meanwhile and afterwards.
@NullMarked
package io.trijet.entrance.login;

import org.jspecify.annotations.NullMarked;
