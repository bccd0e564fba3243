// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.replication.FlushMode;
import io.trijet.replication.ReplicationMode;
import io.trijet.storage.StorageConfig;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientAddressesTest {
    private static final NodeId SELF = new NodeId("n0");
    private static final NodeId OTHER = new NodeId("n1");
    private static final List<Address> OWN = List.of(new Address("10.0.0.1", 10_911), new Address("10.0.0.1", 11_011));
    private static final List<Address> OF_OTHER =
            List.of(new Address("10.0.0.2", 10_911), new Address("10.0.0.2", 11_011));

    private static ClientAddresses addresses(List<Address> own) {
        var members = List.of(
                new NodeConfig.Member(SELF, OWN.getFirst(), new Address("10.0.0.1", 9_876)),
                new NodeConfig.Member(OTHER, OF_OTHER.getFirst(), new Address("10.0.0.2", 9_876)));
        return new ClientAddresses(
                new NodeConfig(
                        "trijet",
                        "id",
                        SELF,
                        members,
                        List.of("broker-a", "broker-b"),
                        ReplicationMode.RAFT,
                        NodeConfig.Settings.defaults(StorageConfig.withSegments(1 << 20), FlushMode.SYNC),
                        own),
                () -> true);
    }

    /// A node may be started while another is down for days: what is asked of one broker name concerns that one
    /// then, too.
    @Test
    void an_address_identifies_its_shard_while_a_member_with_a_shared_address_is_disconnected() {
        var addresses = addresses(OWN);
        assertThat(addresses.addressIdentifiesShard()).isTrue();

        addresses.connected(OTHER);
        assertThat(addresses.addressIdentifiesShard()).isFalse();
        addresses.lost(OTHER);
        assertThat(addresses.addressIdentifiesShard()).isTrue();
    }

    @Test
    void a_member_uses_its_reported_shard_addresses_or_else_one_address_for_all() {
        var addresses = addresses(OWN);
        addresses.connected(OTHER);
        assertThat(addresses.of(OTHER, 1)).isEqualTo(OF_OTHER.getFirst());

        addresses.report(OTHER, OF_OTHER);
        assertThat(addresses.of(OTHER, 1)).isEqualTo(OF_OTHER.getLast());
        assertThat(addresses.addressIdentifiesShard()).isTrue();

        addresses.report(OTHER, List.of());
        assertThat(addresses.of(OTHER, 1)).isEqualTo(OF_OTHER.getFirst());
        assertThat(addresses.addressIdentifiesShard()).isFalse();
    }

    @Test
    void the_only_address_of_a_node_does_not_identify_a_shard() {
        assertThat(addresses(List.of()).addressIdentifiesShard()).isFalse();
    }
}
