// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.KvTable;
import io.trijet.protocol.json.Json;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import java.util.function.Function;

/// The `QueuePairs` of all mirrors into one cluster, stored in the key-value table of its name servers under
/// `TOPIC/MIRROR`. RocketMQ's name servers share no state, so each one is read and written.
record PairRegistry(SiteCalls calls) {
    static final String NAMESPACE = "TRIJET_MIRROR";

    static String key(String topic, String mirror) {
        return topic + "/" + mirror;
    }

    /// By key. None if this user may not read them.
    CompletableFuture<SortedMap<String, QueuePairs>> read() {
        var all = new TreeMap<String, QueuePairs>();
        var asked = atSome(address -> Steps.orIf(
                calls.nameServer(
                        address, RequestCode.GET_KVLIST_BY_NAMESPACE, Fields.of("namespace", NAMESPACE), answer -> {
                            KvTable.fromJson(Json.read(answer.body()))
                                    .table()
                                    .forEach((key, text) -> all.merge(
                                            key,
                                            QueuePairs.parse(text),
                                            BinaryOperator.maxBy(Comparator.comparingInt(QueuePairs::count))));
                            return true;
                        }),
                SiteException.Kind.NOT_FOUND,
                true));
        return Steps.orIf(asked, SiteException.Kind.FORBIDDEN, false).thenApply(_ -> all);
    }

    CompletableFuture<Boolean> write(String key, QueuePairs pairs) {
        var fields = Fields.of("namespace", NAMESPACE, "key", key, "value", pairs.toString());
        return atSome(address -> calls.nameServer(address, RequestCode.PUT_KV_CONFIG, fields, _ -> true));
    }

    /// Asks all, and fails if none does it.
    private CompletableFuture<Boolean> atSome(Function<Address, CompletableFuture<Boolean>> ask) {
        var failures = new ArrayList<SiteException>();
        return Steps.all(
                        calls.nameServers(),
                        address -> Steps.orElse(ask.apply(address), failure -> completedFuture(!failures.add(failure))))
                .thenApply(done -> {
                    if (done.contains(true)) return true;
                    throw Collections.max(failures, Comparator.comparing(SiteException::kind));
                });
    }
}
