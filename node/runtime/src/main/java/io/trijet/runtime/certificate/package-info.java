// SPDX-License-Identifier: Apache-2.0
/// Issues certificates: `Issuer` for a cluster that has no issuer of its own, `SelfSignedCertificate` for the gRPC
/// port.
/// Imports no other package of this module; how connections use certificates is in `tls`.
@NullMarked
package io.trijet.runtime.certificate;

import org.jspecify.annotations.NullMarked;
