// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.Credentials;
import io.trijet.protocol.access.RoleName;
import io.trijet.protocol.body.AclInfo;
import io.trijet.protocol.body.UserInfo;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.simulation.checker.QueueId;
import java.util.List;
import java.util.Optional;

/// An operator changes a user's role and secret at random, and deletes and recreates the user. As soon as a change is
/// acknowledged, every node must admit exactly what a model of the user allows.
final class AccessDrill implements Drill {
    private static final String USER = "clerk";
    private static final String ROLE = "accounting";
    private static final int CHANGE_COUNT = 8;

    private final ScenarioCluster stage;
    private final BlockingClient operator;
    private final QueueId queue;
    private long admittedCount;

    // Whether the user exists. This and the following fields model the user; secrets are numbered.
    private boolean exists;
    private boolean hasRole;
    private boolean isRotating;
    private int secret = 1;

    AccessDrill(ScenarioCluster stage) {
        this.stage = stage;
        operator = new BlockingClient(stage, "security");
        queue = stage.createQueue("accounts", ClientRequests.KEPT);
    }

    @Override
    public void run() {
        var entry = AclInfo.entry("Topic:account*", List.of("Pub"), List.of(), "Allow");
        var acl = new AclInfo(new Acl(RoleName.asUser(ROLE), List.of(entry), List.of()));
        var subject = Fields.of("subject", AclInfo.subjectOf(RoleName.asUser(ROLE)));
        operator.succeed(SimulatedCluster.SHARD, ClientRequests.of(RequestCode.AUTH_CREATE_ACL, subject, acl.encode()));
        recheck();
    }

    @Override
    public void recheck() {
        checkAccess();
        for (int number = 0; number < CHANGE_COUNT; number++) {
            change();
            checkAccess();
        }
        stage.expect("a denied send is not stored", operator.maxOffset(queue), admittedCount);
    }

    private void change() {
        if (!exists) {
            request(RequestCode.AUTH_CREATE_USER);
            exists = true;
        } else if (stage.chance.nextInt(8) == 0) {
            request(RequestCode.AUTH_DELETE_USER);
            exists = false;
            hasRole = false;
            isRotating = false;
        } else if (!hasRole || stage.chance.nextInt(4) == 0) {
            hasRole = !hasRole;
            request(RequestCode.AUTH_GIVE_ROLES, "roles", hasRole ? ROLE : "");
        } else if (isRotating) {
            request(RequestCode.AUTH_FINISH_ROTATION);
            isRotating = false;
        } else {
            secret++;
            request(RequestCode.AUTH_ROTATE_SECRET, "overlapMillis", "3600000");
            isRotating = true;
        }
    }

    private void request(int code, String... namesAndValues) {
        var fields = Fields.builder().add("username", USER).addAll(Fields.of(namesAndValues));
        var user = new UserInfo(USER, Optional.of(credentials(secret).secret()), Optional.empty(), Optional.empty());
        operator.succeed(SimulatedCluster.SHARD, ClientRequests.of(code, fields.build(), user.encode()));
    }

    private void checkAccess() {
        var send = ClientRequests.send(queue, "entry", 8, MessageProperties.NONE);
        check("a send with the current secret", secret, send, hasRole);
        check("a send with the previous secret", secret - 1, send, hasRole && isRotating);
        var forbidden = List.of(
                ClientRequests.pull("auditors", queue, 0, 0),
                ClientRequests.of(RequestCode.AUTH_DELETE_USER, "username", SimulatedUsers.ADMIN.user()),
                ClientRequests.of(RequestCode.DELETE_TOPIC_IN_BROKER, "topic", queue.topic()));
        check("a request outside the role", secret, stage.any(forbidden), false);
    }

    private void check(String what, int secretNumber, SimulatedClient.RequestSpec request, boolean isAllowed) {
        var user = new BlockingClient(stage, USER, credentials(secretNumber));
        int code = user.call(stage.any(stage.cluster.members()), request).code();
        stage.expect(
                what + " is judged by the latest change",
                code,
                isAllowed ? ResponseCode.SUCCESS : ResponseCode.NO_PERMISSION);
        if (isAllowed) admittedCount++;
    }

    private static Credentials credentials(int secretNumber) {
        return new Credentials(USER, "the clerk's secret number " + secretNumber);
    }
}
