// SPDX-License-Identifier: Apache-2.0
/// Permissions in the model of RocketMQ's ACL 2.0: actions on resources, and policies that allow or deny them. Start
/// with `Acl` and `RequiredAccess`. Independent of frames and requests.
@NullMarked
package io.trijet.protocol.access;

import org.jspecify.annotations.NullMarked;
