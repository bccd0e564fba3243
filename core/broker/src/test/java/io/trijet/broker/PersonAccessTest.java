// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.AccessMode;
import io.trijet.cluster.config.AccessSettings;
import io.trijet.cluster.config.UserSecrets;
import io.trijet.dispatch.access.Denial;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.Action;
import io.trijet.protocol.access.Credentials;
import io.trijet.protocol.access.OperatorAccess;
import io.trijet.protocol.body.AclInfo;
import io.trijet.replication.ReplicationMode;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Permissions of operators who log in through an identity provider, on a node with an audit log.
final class PersonAccessTest {
    private static final Credentials ADMIN = new Credentials("admin", "first-secret");

    private final TestCluster cluster = new TestCluster(
            ReplicationMode.SINGLE,
            1,
            settings -> settings.with(new AccessSettings(
                    AccessMode.ENFORCING, UserSecrets.sealedWith(new byte[32]), Optional.of(ADMIN), true, 10)));

    private TestClient admin() {
        var admin = new TestClient(cluster, cluster.node(0));
        admin.user = ADMIN;
        return admin;
    }

    private void grant(String role, String resource, String decision) {
        var acl = new Acl("any", List.of(AclInfo.entry(resource, List.of("Sub"), List.of(), decision)), List.of());
        var answer = admin().ask(
                        RequestCode.AUTH_CREATE_ACL, Fields.of("subject", "Role:" + role), new AclInfo(acl).encode());
        assertThat(answer.code()).as(answer.remark()).isZero();
    }

    /// The person has the super user's name, which must not count.
    private Optional<String> rejection(OperatorAccess needed, String... roles) {
        return cluster.node(0)
                .broker()
                .access()
                .operators()
                .rejection("admin", List.of(roles), needed, "reset", "10.0.1.1")
                .map(Denial::message);
    }

    @Test
    void without_rights_on_the_cluster_a_person_needs_roles_for_the_group_and_for_every_topic() {
        cluster.start();
        cluster.until(() -> admin().mayListUsers());
        grant("billing", "Group:billing", "Allow");
        grant("readers", "Topic:orders", "Allow");
        grant("guests", "Topic:orders", "Deny");
        var reset =
                OperatorAccess.toGroup(Action.UPDATE, "billing", Action.SUB).andTopics(List.of("orders"), Action.SUB);

        assertThat(rejection(reset, "billing", "readers", "unknown")).isEmpty();
        assertThat(rejection(reset, "billing").orElseThrow()).contains("person:admin", "orders");
        assertThat(rejection(reset, "readers").orElseThrow()).contains("billing");
        assertThat(rejection(reset, "billing", "readers", "guests")).isPresent();
        assertThat(rejection(reset, "admin")).isPresent();
        assertThat(rejection(OperatorAccess.toCluster(Action.UPDATE), "billing", "readers"))
                .isPresent();
    }
}
