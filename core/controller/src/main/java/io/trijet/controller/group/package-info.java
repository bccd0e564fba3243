// SPDX-License-Identifier: Apache-2.0
/// Creates, changes, describes and deletes consumer groups. Start with `GroupAdministration`.
@NullMarked
package io.trijet.controller.group;

import org.jspecify.annotations.NullMarked;
