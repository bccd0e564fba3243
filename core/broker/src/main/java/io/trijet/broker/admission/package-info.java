// SPDX-License-Identifier: Apache-2.0
/// Decides whether the node accepts clients. Start with `AdmissionRule`; `AdmissionControl` asks it and tells its
/// listener. Closes no connection itself: the module `entrance` does.
@NullMarked
package io.trijet.broker.admission;

import org.jspecify.annotations.NullMarked;
