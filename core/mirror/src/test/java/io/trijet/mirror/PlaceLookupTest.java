// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Address;
import io.trijet.environment.Tuning;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.BrokerAddresses;
import io.trijet.protocol.body.ClusterInfo;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.name.Language;
import java.lang.foreign.MemorySegment;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// A message counts as missing only with evidence, because the mirror then copies it again.
final class PlaceLookupTest {
    private static final List<Address> NAME_SERVERS =
            List.of(Address.parse("10.0.0.1:9876"), Address.parse("10.0.0.2:9876"), Address.parse("10.0.0.3:9876"));
    private static final ClusterInfo CLUSTER = new ClusterInfo(
            List.of(new BrokerAddresses("site", "broker-a", new TreeMap<>(Map.of(0L, "10.0.0.1:10911")))));

    private final Set<Address> down = new HashSet<>();
    private final SiteQueues site = new SiteQueues(
            new SiteCalls(new MirrorSite(NAME_SERVERS, this::serve)),
            "reader",
            new SharedPages(Tuning.STANDARD),
            new SkippingTimer(),
            Tuning.STANDARD);

    /// The queue ends at offset 5, but the replica that serves pulls has only reached 3.
    private CompletableFuture<Frame> serve(Address to, MirrorLink.Call call) {
        if (down.contains(to))
            return CompletableFuture.failedFuture(new SiteException(SiteException.Kind.UNREACHABLE, "down"));
        return switch (call.code()) {
            case RequestCode.GET_BROKER_CLUSTER_INFO -> respond(ResponseCode.SUCCESS, Fields.NONE, CLUSTER.encode());
            case RequestCode.GET_MIN_OFFSET ->
                respond(ResponseCode.SUCCESS, Fields.of("offset", "0"), Response.NO_BODY);
            case RequestCode.GET_MAX_OFFSET ->
                respond(ResponseCode.SUCCESS, Fields.of("offset", "5"), Response.NO_BODY);
            case RequestCode.PULL_MESSAGE ->
                respond(
                        ResponseCode.PULL_NOT_FOUND,
                        Fields.of("nextBeginOffset", "3", "minOffset", "0", "maxOffset", "3"),
                        Response.NO_BODY);
            default -> throw new AssertionError(call);
        };
    }

    private static CompletableFuture<Frame> respond(int code, Fields fields, MemorySegment body) {
        return CompletableFuture.completedFuture(
                new Frame(HeaderEncoding.JSON, code, Language.JAVA, 0, 0, 0, null, fields, body));
    }

    private CompletableFuture<PlaceLookup.Result> find(String broker, long offset) {
        return new PlaceLookup(site, "orders").find(new MessageQueue("orders", broker, 0), offset, _ -> true);
    }

    private static void assertFailsTransiently(CompletableFuture<?> lookup, String why) {
        assertThat(lookup.exceptionNow())
                .hasMessageContaining(why)
                .matches(failure -> failure instanceof SiteException known && known.isTransient());
    }

    @Test
    void a_message_that_a_lagging_replica_lacks_is_not_missing() {
        assertFailsTransiently(find("broker-a", 3), "not readable yet");
        assertThat(find("broker-a", 5)).isCompletedWithValue(new PlaceLookup.Result.Missing());
    }

    @Test
    void an_unlisted_broker_name_is_missing_only_if_most_name_servers_respond() {
        down.addAll(NAME_SERVERS.subList(0, 2));
        assertFailsTransiently(find("broker-b", 0), "most name servers");

        down.remove(NAME_SERVERS.getFirst());
        assertThat(find("broker-b", 0)).isCompletedWithValue(new PlaceLookup.Result.Missing());
    }
}
