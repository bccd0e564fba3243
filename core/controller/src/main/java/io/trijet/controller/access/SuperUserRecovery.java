// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.access;

import io.trijet.cluster.config.UserSecrets;
import io.trijet.dispatch.access.AccessControl;
import io.trijet.dispatch.route.RequestRouter;
import io.trijet.environment.CachedReads;
import io.trijet.environment.Disk;
import io.trijet.environment.Job;
import io.trijet.environment.ReadPriority;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.HeapBytes;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.RequestSignature;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.access.Credentials;
import io.trijet.protocol.access.SuperUserFile;
import io.trijet.protocol.body.UserInfo;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.state.AccessTable;
import io.trijet.shard.state.SharedCatalog;
import io.trijet.shard.state.StateMachine;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates or resets the super user specified by a file in this node's data directory (`SuperUserFile`).
///
/// Owned by the first shard's lane, on every node. Anyone who can write to that directory and start a node can read
/// every user's secret, so the node signs its request to the leader as an existing super user: no member has to trust
/// an unsigned request. A file placed while the node is stopped is processed once there is a leader. It is processed at
/// most once, so a node that crashed meanwhile does not restore a secret that may have been replaced since.
/// Deleting or replacing the file stops the retries, but cannot recall a request that has been sent.
public final class SuperUserRecovery implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(SuperUserRecovery.class);

    /// The shard components that the recovery depends on.
    public record Parts(
            ShardLeadership leadership,
            StateMachine machine,
            SharedCatalog catalog,
            AccessControl access,
            RequestRouter router) {}

    private final ShardContext context;
    private final Parts parts;
    private final UserSecrets secrets;
    private final Disk data;
    /// The credentials read from the file and not yet applied; null if there are none.
    private @Nullable Credentials pending;
    private boolean isRequestInFlight;
    private boolean isUnreadable;

    public SuperUserRecovery(ShardContext context, Parts parts) {
        this.context = context;
        this.parts = parts;
        secrets = context.config().settings().access().secrets();
        data = context.environment().disk();
    }

    @Override
    public void everySecond() {
        if (isRequestInFlight) return;
        if (!data.exists(SuperUserFile.NAME)) {
            pending = null;
            return;
        }
        if (!parts.catalog.isKnown() || parts.leadership.leader().isEmpty()) return;
        try {
            var file = Job.readOrPrefetch(context.lane(), ReadPriority.CLIENT, () -> data.read(SuperUserFile.NAME));
            // The next second reads the file again.
            if (file.isEmpty()) return;
            claim(HeapBytes.text(file.get()));
            if (pending != null) submit(pending);
            isUnreadable = false;
        } catch (IOException e) {
            if (!isUnreadable)
                LOG.warn("cannot use file {} in the data directory reason=\"{}\"", SuperUserFile.NAME, e.toString());
            isUnreadable = true;
        }
    }

    private void claim(String text) throws IOException {
        var content = SuperUserFile.parse(text);
        if (pending != null && content instanceof SuperUserFile.Taken) return;
        pending = null;
        switch (content) {
            case SuperUserFile.Requested(var user) -> {
                write(new SuperUserFile.Taken());
                pending = user;
            }
            case SuperUserFile.Taken _ ->
                write(new SuperUserFile.Rejected("the node stopped before it knew the outcome:"
                        + " try the secret, and repeat the recovery if it is rejected"));
            case SuperUserFile.Rejected(var reason) -> {
                if (!text.startsWith(SuperUserFile.REJECTED)) write(new SuperUserFile.Rejected(reason));
            }
        }
    }

    private void write(SuperUserFile response) throws IOException {
        data.replace(SuperUserFile.NAME, HeapBytes.of(response.text()));
    }

    private void submit(Credentials user) {
        isRequestInFlight = true;
        parts.router.sendToOwnShard(context, request(user), response -> onResponse(user, response));
    }

    private Frame request(Credentials user) {
        var table = parts.machine.state().catalog().access();
        int code = table.user(user.user()) == null ? RequestCode.AUTH_CREATE_USER : RequestCode.AUTH_UPDATE_USER;
        var info = new UserInfo(user.user(), Optional.of(user.secret()), Optional.of(true), Optional.of(true));
        var request = RequestRouter.requestFrame(code, Fields.of("username", user.user()), info.encode());
        return superUser(table)
                .map(known -> new RequestSignature(known.secret()).sign(request, known.user()))
                .orElse(request);
    }

    /// Returns the credentials of an enabled super user whose secret can be decrypted.
    private Optional<Credentials> superUser(AccessTable table) {
        return table.users().stream()
                .filter(user -> user.isSuper() && user.isEnabled())
                .flatMap(
                        user -> secrets
                                .open(user.name(), user.sealedSecret())
                                .map(secret -> new Credentials(user.name(), secret))
                                .stream())
                .findFirst();
    }

    /// Handles the leader's response. If there is none or the leader is busy, the request is retried, which is safe
    /// because it is idempotent.
    private void onResponse(Credentials user, Optional<Frame> response) {
        isRequestInFlight = false;
        if (response.isEmpty() || isTransient(response.get().code())) return;
        pending = null;
        var result = response.get();
        if (result.code() == ResponseCode.SUCCESS) parts.access.recovered(user.user());
        else
            LOG.warn("super user from the data directory rejected name={} reason=\"{}\"", user.user(), result.remark());
        try {
            CachedReads.blockingStep(() -> report(result));
        } catch (IOException e) {
            LOG.warn(
                    "file {} remains in the data directory: delete it reason=\"{}\"", SuperUserFile.NAME, e.toString());
        }
    }

    private static boolean isTransient(int code) {
        return code == ResponseCode.SYSTEM_BUSY || code == ResponseCode.SERVICE_NOT_AVAILABLE;
    }

    /// Durably reports the result through the file, unless the operator has deleted or replaced it meanwhile.
    private void report(Frame result) throws IOException {
        boolean isClaimed = data.exists(SuperUserFile.NAME)
                && SuperUserFile.parse(HeapBytes.text(data.read(SuperUserFile.NAME))) instanceof SuperUserFile.Taken;
        if (!isClaimed) return;
        if (result.code() == ResponseCode.SUCCESS) {
            data.delete(SuperUserFile.NAME);
            data.fsyncNames();
        } else {
            write(new SuperUserFile.Rejected(String.valueOf(result.remark())));
        }
    }
}
