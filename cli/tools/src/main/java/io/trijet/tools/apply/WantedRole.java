// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

/// The desired state of a role, from a file.
record WantedRole(Place place, WantedPolicies policies) {}
