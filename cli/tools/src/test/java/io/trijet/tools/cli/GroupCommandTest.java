// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.Account;
import io.trijet.protocol.body.Accounts;
import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.body.DataVersion;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.GroupConfigs;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.edit.ConfigPatch;
import io.trijet.protocol.json.Json;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.wire.AnsweringBroker;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `trijet group` against a cluster that has the group `orders`, and offsets of the deleted group `former`.
final class GroupCommandTest {
    private final List<String> deleted = new CopyOnWriteArrayList<>();
    private final List<GroupConfig> written = new CopyOnWriteArrayList<>();
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private volatile boolean mayList = true;
    private volatile boolean keepsAccounts = true;
    private volatile int inFlight;
    private volatile int retrying = 2;
    private final List<GroupConfig> groups = new CopyOnWriteArrayList<>(List.of(GroupConfig.named("orders")));

    @Test
    void an_existing_group_is_deleted() throws IOException {
        assertThat(delete("orders")).isEqualTo(ExitCode.DONE);
        assertThat(deleted).containsExactly("orders");
    }

    @Test
    void an_unknown_group_is_an_error_and_nothing_is_sent() throws IOException {
        assertThat(delete("nosuch")).isEqualTo(ExitCode.NO);
        assertThat(delete("nosuch", "--with-offsets")).isEqualTo(ExitCode.NO);
        assertThat(out.toString()).contains("group nosuch does not exist").doesNotContain("nosuch deleted");
        assertThat(deleted).isEmpty();
    }

    @Test
    void with_if_exists_an_unknown_group_is_no_error() throws IOException {
        assertThat(delete("nosuch", "--if-exists", "-o", "json")).isEqualTo(ExitCode.DONE);
        assertThat(out.toString()).contains("\"deleted\" : \"nosuch\"", "\"existed\" : false");
    }

    @Test
    void offsets_that_outlived_their_group_can_be_deleted() throws IOException {
        assertThat(delete("former")).isEqualTo(ExitCode.NO);
        assertThat(delete("former", "--with-offsets")).isEqualTo(ExitCode.DONE);
        assertThat(deleted).containsExactly("former");
    }

    @Test
    void a_user_who_may_not_list_groups_can_delete_one() throws IOException {
        mayList = false;
        assertThat(delete("orders")).isEqualTo(ExitCode.DONE);
        assertThat(deleted).containsExactly("orders");
    }

    @Test
    void status_says_that_remaining_offsets_belong_to_no_group() throws IOException {
        assertThat(run("status", "orders")).isEqualTo(ExitCode.DONE);
        assertThat(err.toString()).doesNotContain("does not exist");

        assertThat(run("status", "former")).isEqualTo(ExitCode.DONE);
        assertThat(err.toString()).contains("group former does not exist", "--with-offsets");

        assertThat(run("status", "nosuch")).isEqualTo(ExitCode.NO);
    }

    @Test
    void creating_an_existing_group_without_options_leaves_it_as_it_is() throws IOException {
        var tuned = ConfigPatch.NONE.with("retryMaxTimes", 3).applyTo(GroupConfig.named("orders"));
        groups.set(0, tuned);
        assertThat(run("create", "orders")).isEqualTo(ExitCode.DONE);
        assertThat(run("create", "fresh")).isEqualTo(ExitCode.DONE);
        assertThat(run("create", "orders", "--ordered")).isEqualTo(ExitCode.DONE);
        assertThat(written)
                .containsExactly(
                        tuned,
                        GroupConfig.named("fresh"),
                        ConfigPatch.NONE.with("consumeMessageOrderly", true).applyTo(tuned));
    }

    @Test
    void a_user_who_may_not_list_groups_can_create_one() throws IOException {
        mayList = false;

        assertThat(run("create", "fresh")).isEqualTo(ExitCode.DONE);
        assertThat(run("create", "orders")).isEqualTo(ExitCode.DONE);
        assertThat(written).containsExactly(GroupConfig.named("fresh"), groups.getFirst());
    }

    @Test
    void a_long_list_has_the_accounts_that_the_user_may_read() throws IOException {
        for (int i = 0; i < 150; i++) groups.add(GroupConfig.named("g" + i));

        assertThat(run("list")).isEqualTo(ExitCode.DONE);
        assertThat(out.toString()).containsPattern("g149 .* 7 +2 +0\n").containsPattern("orders .* unknown\n");
    }

    @Test
    void the_groups_of_an_earlier_version_are_listed_without_accounts() throws IOException {
        keepsAccounts = false;

        assertThat(run("list")).isEqualTo(ExitCode.DONE);
        assertThat(out.toString()).containsPattern("orders .* unknown\n");
        assertThat(err.toString()).contains("does not keep them");
    }

    @ParameterizedTest
    @CsvSource({"true, 3, 0, 3", "true, 3, 2, 3 to 5", "true, 0, 0, ''", "false, 0, 0, an unknown number of"})
    void a_deletion_says_how_many_unacknowledged_messages_go(boolean isCounted, int once, int again, String count)
            throws IOException {
        groups.add(GroupConfig.named("g"));
        keepsAccounts = isCounted;
        inFlight = once;
        retrying = again;
        assertThat(delete("g")).isEqualTo(ExitCode.DONE);
        if (count.isEmpty()) assertThat(err.toString()).isEmpty();
        else assertThat(err.toString()).contains("drops " + count + " unacknowledged POP messages");
        assertThat(deleted).containsExactly("g");
    }

    @Test
    void removing_a_topic_says_how_many_messages_go_and_a_dry_run_removes_nothing() throws IOException {
        assertThat(run("remove-topic", "orders", "t", "--dry-run")).isEqualTo(ExitCode.DONE);
        assertThat(out.toString()).contains("drops 7 messages");
        assertThat(deleted).isEmpty();

        assertThat(run("remove-topic", "orders", "t")).isEqualTo(ExitCode.DONE);
        assertThat(err.toString()).contains("warning: removing t from group orders drops 7 messages");
        assertThat(deleted).containsExactly("t");
    }

    @Test
    void removing_a_topic_that_the_group_lacks_is_an_error_without_if_exists() throws IOException {
        assertThat(run("remove-topic", "orders", "nosuch")).isEqualTo(ExitCode.NO);
        assertThat(run("remove-topic", "orders", "nosuch", "--if-exists")).isEqualTo(ExitCode.DONE);
        assertThat(deleted).isEmpty();
    }

    private Response removal(Frame request) {
        var topic = String.valueOf(request.fields().get("topic"));
        if (request.code() == RequestCode.REMOVE_TOPIC_FROM_GROUP) deleted.add(topic);
        return Response.ok(Fields.of("found", Boolean.toString(topic.equals("t")), "dropped", "7"));
    }

    private Response accounts(String group) {
        if (!keepsAccounts) return Response.reject(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, "not supported");
        if (group.equals("orders")) return Response.reject(ResponseCode.NO_PERMISSION, "no permission");
        var rows = List.of(new Account(group, "t", 5, inFlight, retrying, 0, 0, 0, 0));
        return Response.ok(new Accounts(rows, List.of(), List.of(), true, true, false).encode());
    }

    private int delete(String... words) throws IOException {
        return run("delete", words);
    }

    private int run(String command, String... words) throws IOException {
        try (var broker = new AnsweringBroker(this::respond)) {
            var arguments = new ArrayList<>(List.of(command, "--namesrv", broker.address()));
            arguments.addAll(List.of(words));
            return CommandLineProgram.parserOf(new GroupCommand())
                    .setOut(new PrintWriter(out, true))
                    .setErr(new PrintWriter(err, true))
                    .execute(arguments.toArray(String[]::new));
        }
    }

    private Response respond(Frame request) {
        return switch (request.code()) {
            case RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG ->
                mayList
                        ? Response.ok(new GroupConfigs(groups, new DataVersion(0, 0, 0)).encode())
                        : Response.reject(ResponseCode.NO_PERMISSION, "no permission");
            case RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG ->
                "orders".equals(request.fields().get("group"))
                        ? Response.ok(groups.getFirst().encode())
                        : Response.reject(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, "no");
            case RequestCode.GET_ACCOUNTS ->
                accounts(String.valueOf(request.fields().get("consumerGroup")));
            case RequestCode.GET_CONSUMER_CONNECTION_LIST ->
                Response.reject(ResponseCode.CONSUMER_NOT_ONLINE, "offline");
            case RequestCode.GET_CONSUME_STATS -> {
                var queues = new TreeMap<MessageQueue, ConsumeStats.Progress>();
                queues.put(new MessageQueue("%RETRY%g", "broker-a", 0), new ConsumeStats.Progress(0, 0, 0, 0));
                if ("former".equals(request.fields().get("consumerGroup")))
                    queues.put(new MessageQueue("t", "broker-a", 0), new ConsumeStats.Progress(5, 3, 3, 0));
                yield Response.ok(new ConsumeStats(queues, 0).encode());
            }
            case RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP -> {
                written.add(GroupConfig.fromJson(Json.read(request.body())));
                yield Response.ok();
            }
            case RequestCode.DELETE_SUBSCRIPTIONGROUP -> {
                deleted.add(String.valueOf(request.fields().get("groupName")));
                yield Response.ok();
            }
            case RequestCode.PREVIEW_TOPIC_REMOVAL, RequestCode.REMOVE_TOPIC_FROM_GROUP -> removal(request);
            default -> Response.reject(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, "unexpected");
        };
    }
}
