// SPDX-License-Identifier: Apache-2.0
/// `trijet cert`: issues and shows certificates. Start with `CertCommand`.
@NullMarked
package io.trijet.offline.certificate;

import org.jspecify.annotations.NullMarked;
