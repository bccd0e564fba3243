// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

/// What a file says of a role.
record WantedRole(Place place, WantedPolicies policies) {}
