// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.route;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.leader.ShardLeaders;
import io.trijet.protocol.ConsumerRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Request;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.QueueLockRequest;
import io.trijet.shard.request.ArrivedRequest;
import java.util.List;
import java.util.stream.IntStream;

/// Selects the shard for a request: the one at whose address it arrived.
///
/// At a node's first address, all shards can be reached by name: clients are sent there by nodes of earlier versions,
/// and when shards have no addresses of their own. Thread-safe.
public final class ShardSelector {
    /// Holds what the cluster has once.
    static final int FIRST = 0;

    /// The field in which clients name the broker that they ask, except in `SEND_MESSAGE_V2` and batches.
    private static final String BROKER_NAME = "bname";
    /// A physical offset is the shard's number and a position of this many bits.
    private static final int POSITION_BITS = 48;

    private final NodeConfig config;
    private final ShardLeaders leads;
    private final ClientAddresses addresses;

    public ShardSelector(NodeConfig config, ShardLeaders leads, ClientAddresses addresses) {
        this.config = config;
        this.leads = leads;
        this.addresses = addresses;
    }

    /// The number of the shard whose broker name is asked; `address` is that of the shard whose address it came
    /// to.
    int shardOf(ArrivedRequest request, int address) {
        if (config.shards().size() == 1) return FIRST;
        // A checked producer answers to the address at which it is connected, whatever shard that has.
        if (request.content() instanceof Request.OfMessage message) return shardAt(message.physicalOffset(), address);
        if (address != FIRST || request.submission() != null) return address;
        if (request.content() instanceof ConsumerRequest.LockQueues(var wanted)) return ofQueues(wanted);
        if (request.content() instanceof ConsumerRequest.UnlockQueues(var wanted)) return ofQueues(wanted);
        return named(request.fields(), fieldOfName(request));
    }

    private static String fieldOfName(ArrivedRequest request) {
        int code = request.command().code();
        boolean isShort = code == RequestCode.SEND_MESSAGE_V2 || code == RequestCode.SEND_BATCH_MESSAGE;
        return isShort ? "n" : BROKER_NAME;
    }

    /// Whether the request names one of these.
    static boolean names(ArrivedRequest request, List<String> brokers) {
        return !brokers.isEmpty() && request.fields().indexOf(fieldOfName(request), brokers) >= 0;
    }

    /// The shards whose topics and subscription groups the request refers to. While some member has one address for
    /// all shards, a tool that means all cannot be distinguished from one that means one, so the request applies to
    /// all.
    List<Integer> shardsOf(ArrivedRequest request, int address) {
        boolean isOne = isNamed(request) || addresses.isEveryShardReached();
        return isOne
                ? List.of(shardOf(request, address))
                : IntStream.range(0, config.shards().size()).boxed().toList();
    }

    /// The request as the first shard is to see it: with the broker name that is meant.
    ArrivedRequest naming(ArrivedRequest request, int shard) {
        if (config.shards().size() == 1 || isNamed(request)) return request;
        var fields = Fields.builder()
                .addAll(request.fields())
                .add(BROKER_NAME, config.shards().get(shard))
                .build();
        return request.withFields(fields);
    }

    /// The shard whose log has this physical offset; the first for one that no shard has.
    int shardAt(long physicalOffset) {
        return shardAt(physicalOffset, FIRST);
    }

    private int shardAt(long physicalOffset, int otherwise) {
        long number = physicalOffset >>> POSITION_BITS;
        return number < config.shards().size() ? (int) number : otherwise;
    }

    private boolean isNamed(ArrivedRequest request) {
        return request.fields().indexOf(BROKER_NAME, config.shards()) >= 0;
    }

    /// Tools, and clients before RocketMQ 5, name no broker. As long as some member has one address for all
    /// shards, they come there for the shard that it leads.
    private int named(Fields fields, String field) {
        int number = fields.indexOf(field, config.shards());
        if (number >= 0) return number;
        return addresses.isEveryShardReached() ? FIRST : leads.firstHere();
    }

    /// A client locks queues of one broker at a time.
    private int ofQueues(QueueLockRequest wanted) {
        return wanted.queues().stream()
                .mapToInt(queue -> config.shards().indexOf(queue.brokerName()))
                .filter(number -> number >= 0)
                .findFirst()
                .orElse(FIRST);
    }
}
