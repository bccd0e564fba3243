// SPDX-License-Identifier: Apache-2.0
/// `trijet cert`: issues certificates for a cluster that has no issuer of its own, and shows certificates.
/// Start with `Issuer`. Imports no other package of this module; how connections use certificates is in `tls`.
@NullMarked
package io.trijet.server.certificate;

import org.jspecify.annotations.NullMarked;
