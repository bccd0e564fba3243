// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.trijet.environment.Address;
import io.trijet.grpc.wire.AddressScheme;
import io.trijet.grpc.wire.Endpoints;
import io.trijet.protocol.name.Language;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RouteEndpointsTest {
    private static final List<Address> NUMBERS = List.of(new Address("10.0.0.1", 8081), new Address("10.0.0.2", 8081));
    private static final List<Address> NAMES = List.of(new Address("mq1", 8081), new Address("mq2", 8081));
    private static final Endpoints CONFIGURED = Endpoints.newBuilder()
            .setScheme(AddressScheme.DOMAIN_NAME)
            .addAddresses(io.trijet.grpc.wire.Address.newBuilder()
                    .setHost("broker.example")
                    .setPort(80))
            .build();

    private static Caller caller(Language language, boolean takesOneAddress) {
        var remote = new Address("10.0.0.9", 1);
        return new Caller("id", language, remote, Context.ROOT, takesOneAddress, Optional.empty());
    }

    private static void assertHosts(Endpoints endpoints, AddressScheme scheme, String... hosts) {
        assertThat(endpoints.getScheme()).isEqualTo(scheme);
        assertThat(endpoints.getAddressesList())
                .extracting(io.trijet.grpc.wire.Address::getHost)
                .containsExactly(hosts);
    }

    @Test
    void clients_get_all_nodes_so_that_one_may_die() {
        var go = caller(Language.GO, false);
        assertHosts(RouteEndpoints.of(NUMBERS, CONFIGURED, go), AddressScheme.IPv4, "10.0.0.1", "10.0.0.2");
    }

    /// Otherwise its receives go over another connection than its stream, and usually to another node.
    @Test
    void a_java_client_gets_the_same_list_from_every_node() {
        var java = caller(Language.JAVA, false);
        assertThat(RouteEndpoints.of(NUMBERS.reversed(), CONFIGURED, java))
                .isEqualTo(RouteEndpoints.of(NUMBERS, CONFIGURED, java));
    }

    @Test
    void a_client_that_takes_one_address_gets_the_one_it_knows_or_this_nodes() {
        var node = caller(Language.OTHER, true);
        assertThat(RouteEndpoints.of(NUMBERS, CONFIGURED, node)).isEqualTo(CONFIGURED);
        var none = Endpoints.getDefaultInstance();
        assertHosts(RouteEndpoints.of(NUMBERS, none, node), AddressScheme.IPv4, "10.0.0.1");
        assertHosts(RouteEndpoints.of(NAMES, none, node), AddressScheme.DOMAIN_NAME, "mq1");
    }

    /// Java looks up names whatever the scheme says, and takes no list of domain names.
    @Test
    void only_java_clients_get_a_list_of_names() {
        var none = Endpoints.getDefaultInstance();
        var java = caller(Language.JAVA, false);
        assertHosts(RouteEndpoints.of(NAMES, none, java), AddressScheme.IPv4, "mq1", "mq2");
        assertHosts(RouteEndpoints.of(NAMES, none, caller(Language.CPP, false)), AddressScheme.DOMAIN_NAME, "mq1");
    }
}
