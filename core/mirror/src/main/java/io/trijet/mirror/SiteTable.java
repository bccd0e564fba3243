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
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/// One namespace in the key-value table of a cluster's name servers. RocketMQ's name servers share no state, so each
/// one is read and written.
record SiteTable(SiteCalls calls, String namespace) {
    static final int MAX_VALUE_LENGTH = 4_096;

    /// Passes the entries of every responding name server to `entries`. Returns false if this user may not read
    /// them.
    CompletableFuture<Boolean> read(BiConsumer<String, String> entries) {
        return query(RequestCode.GET_KVLIST_BY_NAMESPACE, Fields.of("namespace", namespace), response -> {
            KvTable.fromJson(Json.readResponse(response.body())).table().forEach(entries);
            return true;
        });
    }

    /// Passes the value of one key on every responding name server to `values`. Returns false if this user may not
    /// read it.
    CompletableFuture<Boolean> read(String key, Consumer<String> values) {
        return query(RequestCode.GET_KV_CONFIG, Fields.of("namespace", namespace, "key", key), response -> {
            Optional.ofNullable(response.fields().get("value")).ifPresent(values);
            return true;
        });
    }

    private CompletableFuture<Boolean> query(int code, Fields fields, SiteCalls.Reading<Boolean> reading) {
        var asked = onAnyNameServer(address ->
                Steps.orIf(calls.nameServer(address, code, fields, reading), SiteException.Kind.NOT_FOUND, true));
        return Steps.orIf(asked, SiteException.Kind.FORBIDDEN, false);
    }

    CompletableFuture<Boolean> write(String key, String value) {
        var fields = Fields.of("namespace", namespace, "key", key, "value", value);
        return onAnyNameServer(address -> calls.nameServer(address, RequestCode.PUT_KV_CONFIG, fields, _ -> true));
    }

    /// Sends a request to every name server, and fails only if all of them fail.
    private CompletableFuture<Boolean> onAnyNameServer(Function<Address, CompletableFuture<Boolean>> ask) {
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
