// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.environment.Lane;
import io.trijet.protocol.Push;
import io.trijet.protocol.PushToClient;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Passes one-way pushes from the lanes of all shards to the `ClientRelay`. Thread-safe.
///
/// A push may be lost, so its sender repeats it until it has had its effect. Its bytes must not change afterwards.
public final class ClientOutbox {
    private final Lane lane;
    /// The relay; null until the first shard is assembled. No client can be registered before then.
    private volatile @Nullable ClientRelay relay;

    /// Creates an outbox that posts to `lane`, the first shard's lane.
    public ClientOutbox(Lane lane) {
        this.lane = lane;
    }

    public void open(ClientRelay opened) {
        relay = opened;
    }

    /// Sends the push once to each member of a consumer group.
    public void toConsumers(String group, Push push) {
        post(open -> open.consumersOf(group).stream()
                .map(each -> each.client().id())
                .distinct()
                .forEach(id -> toClient(new PushToClient(id, group, push), false)));
    }

    /// Sends a push to one client. `isRepeated` means that an earlier push had no effect, so another of the
    /// client's connections may be tried.
    public void toClient(PushToClient call, boolean isRepeated) {
        assert call.push().isOneWay() : "push " + call.push().code() + " expects a response";
        post(open -> open.send(call, isRepeated ? ClientRelay.Via.ANY : ClientRelay.Via.NEAREST, _ -> {}));
    }

    private void post(Consumer<ClientRelay> task) {
        var open = relay;
        if (open != null) lane.post(() -> task.accept(open));
    }
}
