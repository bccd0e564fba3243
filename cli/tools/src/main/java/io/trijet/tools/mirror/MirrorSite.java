// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.mirror;

import io.trijet.tools.wire.ClusterAdmin;
import org.apache.rocketmq.remoting.RPCHook;
import org.jspecify.annotations.Nullable;

/// One of the two clusters of a mirror, and the user as whom it is asked: `hook` is for the official client, which
/// takes null for nobody.
public record MirrorSite(
        String nameServers, ClusterAdmin admin, @Nullable RPCHook hook) {}
