// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.dispatch.access.Denial;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.access.Action;
import io.trijet.protocol.access.Credentials;
import io.trijet.protocol.access.OperatorAccess;
import io.trijet.protocol.body.UserInfo;
import io.trijet.replication.ReplicationMode;
import io.trijet.simulation.SimulatedClient.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Users are made, disabled and deleted while leaders die.
final class UserChangesTest {
    private static final int CHANGES = 15;
    private static final String SECRET = "secret";

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void a_revoked_user_is_denied_on_every_node_and_all_nodes_agree_after_any_failover(long seed) {
        new ChangingUsers(Scene.of(ReplicationMode.RAFT, 3, seed, 64 * 1024)).check();
    }

    /// One cluster and its operator.
    private static final class ChangingUsers {
        private final Scene scene;
        private final SimulatedClient operator;
        private final RandomGenerator chance;

        /// Whether each user may sign in, as the last answered change left it.
        private final Map<String, Boolean> users = new TreeMap<>();

        ChangingUsers(Scene scene) {
            this.scene = scene;
            operator = scene.caller("operator");
            chance = scene.world().random("user changes");
        }

        void check() {
            for (int i = 0; i < CHANGES; i++) changeWhileALeaderDies("u" + chance.nextInt(4));
            for (var member : scene.cluster().members()) if (!member.isServing()) scene.start(member);
            scene.untilEqual();
            for (var member : scene.cluster().members())
                for (var user : users.entrySet())
                    assertThat(mayEnter(member, user.getKey()))
                            .as("%s on %s", user, member.id())
                            .isEqualTo(user.getValue());
            assertThat(scene.violations()).isEmpty();
        }

        private void changeWhileALeaderDies(String user) {
            scene.until("a leader", () -> scene.cluster().leader().isPresent());
            var leader = scene.leader();
            boolean dies = chance.nextInt(3) == 0;
            if (dies) scene.world().after(chance.nextLong(20 * RunPlan.MILLI), () -> scene.kill(leader));
            boolean mayEnter = !users.getOrDefault(user, false);
            int code = users.containsKey(user) ? RequestCode.AUTH_UPDATE_USER : RequestCode.AUTH_CREATE_USER;
            if (!mayEnter && chance.nextBoolean()) code = RequestCode.AUTH_DELETE_USER;
            change(code, user, mayEnter);
            if (code == RequestCode.AUTH_DELETE_USER) users.remove(user);
            else users.put(user, mayEnter);
            if (!mayEnter) isOutWithinASecond(user);
            if (dies) {
                scene.until("the leader is dead", () -> !leader.isServing());
                scene.start(leader);
                scene.until("it is back", leader::acceptsClients);
            }
        }

        /// While a leader dies the others may need a moment to hear of it.
        private void isOutWithinASecond(String user) {
            long answered = scene.world().nanos();
            scene.until(
                    user + " is out everywhere",
                    () -> scene.cluster().members().stream()
                            .noneMatch(member -> member.acceptsClients() && mayEnter(member, user)));
            assertThat(scene.world().nanos() - answered).isLessThan(RunPlan.SECOND);
        }

        /// Asks any node until one says that it is done, or was before: an answer may have been lost.
        private void change(int code, String user, boolean mayEnter) {
            var info = new UserInfo(user, Optional.of(SECRET), Optional.empty(), Optional.of(mayEnter));
            var body = code == RequestCode.AUTH_DELETE_USER ? Response.NO_BODY : info.encode();
            var ask = new SimulatedClient.RequestSpec(code, Fields.of("username", user), body, 3 * RunPlan.SECOND);
            scene.until("the change of " + user, () -> {
                var open = scene.cluster().members().stream()
                        .filter(SimulatedMember::acceptsClients)
                        .toList();
                if (open.isEmpty()) return false;
                List<Reply> replies = new ArrayList<>();
                operator.request(open.get(chance.nextInt(open.size())), ask, replies::add);
                scene.until("an answer or none", () -> !replies.isEmpty());
                return isDone(replies.getFirst());
            });
        }

        private static boolean isDone(Reply reply) {
            if (!(reply instanceof Reply.Answered(var frame))) return false;
            var remark = String.valueOf(frame.remark());
            return frame.code() == ResponseCode.SUCCESS || remark.contains("existed") || remark.contains("not exist");
        }

        private static boolean mayEnter(SimulatedMember member, String user) {
            var given = new Credentials(user, SECRET);
            return member.broker()
                    .orElseThrow()
                    .access()
                    .operators()
                    .rejection(given, OperatorAccess.toCluster(Action.GET), "test", "10.0.0.1")
                    .map(Denial::message)
                    .filter(why -> why.contains("the user does not exist") || why.contains("has not loaded"))
                    .isEmpty();
        }
    }
}
