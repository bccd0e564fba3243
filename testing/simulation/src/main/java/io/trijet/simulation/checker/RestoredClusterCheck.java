// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.HashMap;
import java.util.List;
import java.util.function.Consumer;

/// A restored or second cluster must serve every required message at the offset in its acknowledgement: those that the
/// backup must contain, and those that it acknowledged itself. It must not reuse any of their offsets.
///
/// If retention deletes the topic's messages, a queue may lack its oldest messages, but no others.
public final class RestoredClusterCheck {
    private RestoredClusterCheck() {}

    /// Checks that the replica serves all `owed` messages, which list the backup's messages first.
    public static void check(
            List<ClientCall.Send> owed, ReplicaContents served, boolean isDeleting, Consumer<String> violated) {
        var stored = new ReplicaMessages(served);
        var byPlace = new HashMap<String, String>();
        for (var send : owed) {
            var place = "offset " + send.queueOffset() + " of " + send.queue();
            var earlier = byPlace.put(place, send.id());
            var there = stored.at(send.queue(), send.queueOffset());
            if (earlier != null) violated.accept(place + " was acknowledged for " + earlier + " and for " + send.id());
            else if (there.isEmpty() && !(isDeleting && isBeforeFirst(send, served)))
                violated.accept("message " + send.id() + " at " + place + " is not served by " + served.node());
            else if (there.isPresent()
                    && (!there.get().id().equals(send.id()) || there.get().digest() != send.digest()))
                violated.accept(
                        served.node() + " serves " + there.get().id() + " in place of " + send.id() + " at " + place);
        }
    }

    private static boolean isBeforeFirst(ClientCall.Send send, ReplicaContents served) {
        var queue = served.of(send.queue());
        return queue.isEmpty() || send.queueOffset() < queue.getFirst().queueOffset();
    }
}
