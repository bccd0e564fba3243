// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.Credentials;
import io.trijet.protocol.body.AclInfo;
import io.trijet.protocol.body.UserInfo;
import io.trijet.protocol.json.MalformedJsonException;
import io.trijet.tools.cli.Connections;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.OwnCredentials;
import io.trijet.tools.wire.UserAdmin;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.remoting.RPCHook;
import org.jspecify.annotations.Nullable;

/// The user that sends a benchmark's load: an ordinary user with policies, like an application's. A super user's
/// requests are cheaper, because they need no policy lookup. If `user` is empty, this process's own credentials are
/// used.
record LoadUser(Optional<Credentials> user) {
    static final LoadUser PROCESS_USER = new LoadUser(Optional.empty());

    private static final String NAME = "bench";
    private static final int SECRET_BYTES = 24;

    /// Creates the user and its policies. This process must be a super user of the cluster.
    static LoadUser createIn(String nameServers) throws Failure {
        var drawn = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(drawn);
        var user = new Credentials(NAME, HexFormat.of().formatHex(drawn));
        var admin = new UserAdmin(Connections.parseNameServers(nameServers));
        admin.create(new UserInfo(NAME, Optional.of(user.secret()), Optional.of(false), Optional.of(true)));
        try {
            var policies = List.of(
                    AclInfo.entry("Topic:*", List.of("Pub", "Sub"), List.of(), "Allow"),
                    AclInfo.entry("Group:*", List.of("Sub"), List.of(), "Allow"));
            admin.put(new Acl(NAME, policies, List.of()));
        } catch (MalformedJsonException e) {
            throw new Failure(ExitCode.INTERNAL, "the policies of " + NAME + " are malformed", "", e);
        }
        return new LoadUser(Optional.of(user));
    }

    /// Returns the credentials to send with, or empty for anonymous requests.
    Optional<Credentials> credentials() {
        return user.or(OwnCredentials::known);
    }

    /// Returns the signing hook for the official client, or null, which the client accepts, for anonymous requests.
    @Nullable
    RPCHook hook() {
        return user.isEmpty()
                ? OwnCredentials.hook()
                : new AclClientRPCHook(
                        new SessionCredentials(user.get().user(), user.get().secret()));
    }
}
