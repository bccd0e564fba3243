// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import io.trijet.config.ServerConfig;
import io.trijet.entrance.remoting.FrameHandler;
import io.trijet.entrance.remoting.Listener;
import io.trijet.environment.Address;
import io.trijet.environment.Connection;
import io.trijet.protocol.MalformedFrameException;
import io.trijet.runtime.EventLoops;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens the client ports of the shards, and those of the VIP channel. Each shard's port is added to the `addresses`
/// that the process reports.
///
/// If each shard has its own port, connections run on their shard's event loop, so that a request does not switch
/// threads. A single shared port spreads its connections over all loops.
final class ShardPorts {
    private static final Logger LOG = LoggerFactory.getLogger(ShardPorts.class);

    private final ServerConfig config;
    private final Listener listener;
    private final EventLoops loops;
    private final Handler handler;

    /// Handles a frame that was received on the port of the shard with the given index.
    interface Handler {
        void handle(MemorySegment frame, Connection connection, int shard) throws MalformedFrameException;
    }

    ShardPorts(ServerConfig config, Listener listener, EventLoops loops, Handler handler) {
        this.loops = loops;
        this.config = config;
        this.listener = listener;
        this.handler = handler;
    }

    /// Opens the first shard's client port, and returns the bound address.
    Address openFirst() throws IOException {
        return listen(
                config.node().shards().getFirst(),
                new ServerConfig.ClientAddress(config.listening().broker(), 0, false));
    }

    private Address listen(String shard, ServerConfig.ClientAddress address) throws IOException {
        int number = address.shard();
        boolean hasPortEach = config.listening().more().stream().anyMatch(other -> !other.isOptional());
        FrameHandler own = (frame, connection) -> handler.handle(frame, connection, number);
        var on = hasPortEach || number > 0 ? loops.lane(shard).loop() : loops.group();
        return address.isOptional()
                ? listener.listenForVipChannel(address.listen(), own, on)
                : listener.listen(address.listen(), own, on);
    }

    /// Opens the remaining client ports and the VIP ports of the shards that exist at startup.
    void open(List<String> shards, Map<String, String> addresses) throws IOException {
        int configuredCount = config.node().shards().size();
        for (var address : config.listening().more())
            if (address.shard() < configuredCount) open(shards.get(address.shard()), address, addresses);
        for (int number = configuredCount; number < shards.size(); number++)
            openAdded(shards.get(number), number, addresses);
    }

    /// Opens the ports of a shard that was added after the cluster was configured.
    void openAdded(String shard, int number, Map<String, String> addresses) throws IOException {
        var first = config.listening().broker();
        int port = config.node().addressOf(number).port();
        boolean isShared = port == config.node().addressOf(0).port();
        var address = new ServerConfig.ClientAddress(new Address(first.host(), port), number, false);
        if (!isShared) open(shard, address, addresses);
        for (var vip : config.listening().more()) if (vip.shard() == number) open(shard, vip, addresses);
    }

    private void open(String shard, ServerConfig.ClientAddress address, Map<String, String> addresses)
            throws IOException {
        try {
            var bound = listen(shard, address);
            if (!address.isOptional()) addresses.put("group." + shard, bound.toString());
        } catch (IOException e) {
            if (!address.isOptional())
                throw new IOException(
                        e.getMessage() + ": this is the client port of " + shard
                                + "; set group-ports to free ports, or to none",
                        e);
            LOG.warn(
                    "clients that use the VIP channel cannot reach {}:"
                            + " {}; set vip-channel = false if no client needs it",
                    shard,
                    e.getMessage());
        }
    }
}
