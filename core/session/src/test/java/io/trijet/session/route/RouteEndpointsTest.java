// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Address;
import io.trijet.grpc.wire.AddressScheme;
import io.trijet.grpc.wire.Endpoints;
import io.trijet.session.call.Caller;
import io.trijet.session.call.GrpcClientConnection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RouteEndpointsTest {
    private static final List<Address> NUMBERS = List.of(new Address("10.0.0.1", 8081), new Address("10.0.0.2", 8081));
    private static final List<Address> NAMES = List.of(new Address("mq1", 8081), new Address("mq2", 8081));
    private static final Endpoints CONFIGURED = Endpoints.newBuilder()
            .setScheme(AddressScheme.DOMAIN_NAME)
            .addAddresses(io.trijet.grpc.wire.Address.newBuilder()
                    .setHost("broker.example")
                    .setPort(80))
            .build();

    private static Caller caller(String language, boolean isTls) {
        var headers =
                Map.of("x-mq-language", language, "user-agent", language.equals("HTTP") ? "grpc-node-js/1.14" : "grpc");
        return Caller.of(
                new GrpcClientConnection(new Address("10.0.0.9", 1), isTls), name -> headers.getOrDefault(name, ""));
    }

    @ParameterizedTest
    @CsvSource({
        "JAVA,true,2",
        "GO,true,2",
        "CPP,true,2",
        "PYTHON,false,2",
        "PYTHON,true,1",
        "RUST,false,1",
        "DOTNET,true,1",
        "HTTP,false,1"
    })
    void each_language_gets_as_many_addresses_as_it_can_use(String language, boolean isTls, int count) {
        assertThat(RouteEndpoints.of(NUMBERS, CONFIGURED, caller(language, isTls))
                        .getAddressesCount())
                .isEqualTo(count);
    }

    @Test
    void a_node_that_knows_no_address_yet_returns_the_one_that_the_client_has() {
        assertThat(RouteEndpoints.of(List.of(), CONFIGURED, caller("JAVA", false)))
                .isEqualTo(CONFIGURED);
    }

    private static void assertHosts(Endpoints endpoints, AddressScheme scheme, String... hosts) {
        assertThat(endpoints.getScheme()).isEqualTo(scheme);
        assertThat(endpoints.getAddressesList())
                .extracting(io.trijet.grpc.wire.Address::getHost)
                .containsExactly(hosts);
    }

    @Test
    void clients_get_all_nodes_so_that_one_may_die() {
        var go = caller("GO", false);
        assertHosts(RouteEndpoints.of(NUMBERS, CONFIGURED, go), AddressScheme.IPv4, "10.0.0.1", "10.0.0.2");
    }

    /// Otherwise its receives go over another connection than its stream, and usually to another node.
    @Test
    void a_java_client_gets_the_same_list_from_every_node() {
        var java = caller("JAVA", false);
        assertThat(RouteEndpoints.of(NUMBERS.reversed(), CONFIGURED, java))
                .isEqualTo(RouteEndpoints.of(NUMBERS, CONFIGURED, java));
    }

    @Test
    void a_single_address_client_gets_its_configured_address_or_this_nodes() {
        var node = caller("DOTNET", false);
        assertThat(RouteEndpoints.of(NUMBERS, CONFIGURED, node)).isEqualTo(CONFIGURED);
        var none = Endpoints.getDefaultInstance();
        assertHosts(RouteEndpoints.of(NUMBERS, none, node), AddressScheme.IPv4, "10.0.0.1");
        assertHosts(RouteEndpoints.of(NAMES, none, node), AddressScheme.DOMAIN_NAME, "mq1");
    }

    /// Java looks up names whatever the scheme says, and takes no list of domain names.
    @Test
    void only_java_clients_get_a_list_of_names() {
        var none = Endpoints.getDefaultInstance();
        var java = caller("JAVA", false);
        assertHosts(RouteEndpoints.of(NAMES, none, java), AddressScheme.IPv4, "mq1", "mq2");
        assertHosts(RouteEndpoints.of(NAMES, none, caller("CPP", false)), AddressScheme.DOMAIN_NAME, "mq1");
    }
}
