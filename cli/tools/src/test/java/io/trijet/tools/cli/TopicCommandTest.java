// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.EditResponses;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Previews;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.DataVersion;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.GroupConfigs;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.edit.Difference;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.setting.TopicSettings;
import io.trijet.tools.cli.TopicCluster.Run;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.wire.AnsweringBroker;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The commands that change topics, run without a terminal.
final class TopicCommandTest {
    private static final String FIFO = "+message.type=FIFO";

    private final TopicCluster cluster;
    private final Path file;

    TopicCommandTest(@TempDir Path directory) throws IOException {
        cluster = new TopicCluster();
        file = directory.resolve("cluster.yaml");
    }

    @AfterEach
    void stop() throws IOException {
        cluster.close();
    }

    private Run topic(String... words) {
        var run = cluster.run(new TopicCommand(), words);
        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.DONE);
        return run;
    }

    private Run apply(String text, String... options) throws IOException {
        var words = new ArrayList<>(List.of("-f", Files.writeString(file, text).toString()));
        words.addAll(List.of(options));
        return cluster.run(new ApplyCommand(), words.toArray(String[]::new));
    }

    @Test
    void a_topic_is_shown_with_the_retention_that_it_has_just_got() {
        var created = topic("create", "t", "--retention", "30d", "--retention-size", "1024MiB", "-o", "json");
        assertThat(created.out()).contains("\"retention\" : \"720h\"", "\"retentionSize\" : \"1GiB\"");
        assertThat(created.err()).isEmpty();
        assertThat(cluster.onEach).containsOnlyKeys("broker-a", "broker-b");
        assertThat(topic("create", "t", "-o", "json").out()).isEqualTo(created.out());
        assertThat(topic("create", "t", "--retention", "default", "-o", "json").out())
                .contains("\"retention\" : \"\"");
    }

    @Test
    void fewer_queues_stay_readable_and_the_other_settings_stay() {
        cluster.onEach.put("broker-a", new TopicConfig("t", 8, 8, 4, 0, true, new TreeMap<>()));

        assertThat(topic("create", "t", "--queues", "2").out()).contains("2 queues (consumers read 8)");
        assertThat(cluster.onEach.values()).containsExactly(new TopicConfig("t", 8, 2, 4, 0, true, new TreeMap<>()));
    }

    @Test
    void a_change_applies_where_the_topic_is_and_keeps_what_each_broker_name_has() {
        cluster.has(2, FIFO, "broker-b");
        var changed = topic("create", "t", "--retention", "90d");
        assertThat(changed.out()).contains("on broker-b only");
        assertThat(changed.err()).isEmpty();
        assertThat(cluster.onEach).containsOnlyKeys("broker-b");

        cluster.has(5, FIFO, "broker-a");
        topic("create", "t", "--retention", "100d");
        assertThat(cluster.onEach.values()).extracting(TopicConfig::writeQueues).containsExactly(5, 2);
    }

    @Test
    void a_change_of_the_queues_of_a_fifo_topic_says_how_many_keys_move() {
        cluster.has(8, FIFO, "broker-a");
        assertThat(topic("create", "t", "--queues", "9").err())
                .contains("from 8 to 9 writable queues moves about 12 % of its keys", "overtake", "queue selector");
        assertThat(topic("create", "t", "--all-broker-names").err()).contains("about 50 %");
        assertThat(cluster.onEach).containsOnlyKeys("broker-a", "broker-b");

        cluster.isCurrent = false;
        assertThat(topic("create", "t", "--queues", "10").err()).contains("up to all of its keys");
    }

    @Test
    void closing_a_broker_name_says_what_it_means_for_fifo_topics() {
        cluster.has(8, "", "broker-a", "broker-b");
        assertThat(cluster.run(new BrokerCommand(), "close", "broker-a").err()).isEmpty();

        cluster.has(8, FIFO, "broker-a", "broker-b");
        assertThat(cluster.run(new BrokerCommand(), "close", "broker-a").err())
                .contains("FIFO topic t", "about 50 % of its keys");
        assertThat(cluster.run(new BrokerCommand(), "open", "broker-a").err()).isEmpty();

        cluster.onEach.remove("broker-b");
        var last = cluster.run(new BrokerCommand(), "close", "broker-a");
        assertThat(last.err()).contains("its producers will fail");
        assertThat(last.code()).isEqualTo(ExitCode.DONE);
    }

    @Test
    void a_shorter_retention_reports_how_many_messages_it_deletes() {
        cluster.has(4, "+reserve.time=720", "broker-a", "broker-b");
        assertThat(topic("create", "t", "--retention", "3d").err()).contains("72h deletes 56 of its 80 messages now");
        assertThat(topic("create", "t", "--retention", "4d").err()).isEmpty();
        assertThat(topic("create", "t", "--retention", "default").err())
                .contains("an unknown number of its 80 messages");
    }

    @Test
    void a_smaller_retention_size_says_how_many_messages_go_if_the_nodes_can_estimate_it() {
        cluster.has(4, "", "broker-a", "broker-b");
        assertThat(topic("create", "t", "--retention-size", "10KiB").err())
                .contains("10KiB deletes about 60 of its 80 messages");
        assertThat(topic("create", "t", "--retention-size", "1TiB").err()).isEmpty();

        cluster.isCurrent = false;
        assertThat(topic("create", "t", "--retention-size", "1KiB").err())
                .contains("deletes an unknown number of its 80 messages");
    }

    @Test
    void deleting_says_how_many_messages_go_and_that_a_missing_topic_does_not_exist() {
        cluster.has(8, "", "broker-b");
        assertThat(topic("delete", "t").err()).contains("deletes its 80 messages");
        assertThat(cluster.onEach).isEmpty();

        assertThat(cluster.run(new TopicCommand(), "delete", "t"))
                .isEqualTo(new Run(
                        ExitCode.NO,
                        "topic t does not exist; nothing was deleted\n",
                        "trijet: " + IfExistsOption.HINT + "\n"));
        assertThat(topic("delete", "t", "--if-exists").out()).contains("does not exist");
    }

    @Test
    void a_count_that_a_leader_does_not_return_is_unknown() {
        cluster.has(8, "", "broker-a");
        cluster.returnsStats = false;
        assertThat(topic("create", "t", "--retention", "30d").err()).contains("an unknown number of its messages");
        assertThat(topic("delete", "t").err()).contains("an unknown number of messages");
    }

    @Test
    void the_list_shows_where_broker_names_differ() {
        cluster.has(2, FIFO + ",+reserve.time=720", "broker-a", "broker-b");
        assertThat(topic("list").out()).hasLineCount(2).doesNotContain("BROKER NAMES");

        cluster.has(2, "", "broker-b");
        assertThat(topic("list").out())
                .hasLineCount(3)
                .containsPattern("t +2 +2 +RW +720h .*FIFO +broker-a")
                .containsPattern("t +2 +2 +RW (?!.*(720h|FIFO)).*broker-b");

        cluster.onEach.remove("broker-b");
        assertThat(topic("list").out()).hasLineCount(2).contains("broker-a");
    }

    @Test
    void the_status_of_a_topic_that_some_broker_name_lacks_is_shown() {
        assertThat(cluster.run(new TopicCommand(), "status", "t").code()).isEqualTo(ExitCode.NO);
        cluster.has(2, FIFO, "broker-b");
        assertThat(topic("status", "t").out()).hasLineCount(3);
    }

    @Test
    void apply_creates_a_fifo_topic_in_one_step_and_does_not_spread_it_later() throws IOException {
        var text = "topics: { t: { type: FIFO } }";
        assertThat(apply(text).code()).isEqualTo(ExitCode.DONE);
        assertThat(cluster.writes).startsWith(RequestCode.UPDATE_AND_CREATE_TOPIC);

        cluster.onEach.remove("broker-b");
        assertThat(apply(text).out()).isEqualTo("the cluster matches the files\n");
        assertThat(apply("topics: { t: { queues: 9 } }").err()).contains("about 12 % of its keys");
        assertThat(cluster.onEach).containsOnlyKeys("broker-a");
    }

    @Test
    void a_dry_run_says_how_many_messages_would_go() throws IOException {
        cluster.has(4, "+reserve.time=720", "broker-a", "broker-b");
        var shorter = apply("topics: { t: { retention: 3h } }", "--dry-run", "-o", "json");
        assertThat(shorter.err()).contains("3h deletes 80 of its 80 messages");
        assertThat(shorter.out()).contains("3h deletes 80 of its 80 messages");
        assertThat(apply("topics: { t: { queues: 1, read-queues: 1 } }", "--dry-run")
                        .err())
                .contains("hides 60 of its 80 messages");
        assertThat(apply("topics: {}", "--prune", "--dry-run").err()).contains("deletes its 80 messages");
        assertThat(cluster.writes).isEmpty();
    }

    @Test
    void a_script_prunes_only_with_the_option() throws IOException {
        cluster.has(4, "", "broker-a", "broker-b");
        var rejected = apply("topics: {}", "--prune");
        assertThat(rejected.code()).isEqualTo(ExitCode.REJECTED);
        assertThat(rejected.err()).contains("deletes its 80 messages", "--yes");
        assertThat(cluster.writes).isEmpty();

        assertThat(apply("topics: {}", "--prune", "--yes").code()).isEqualTo(ExitCode.DONE);
        assertThat(cluster.onEach).isEmpty();
    }

    /// Priorities are strict within one broker name only.
    @Test
    void a_priority_topic_is_created_on_one_broker_name_and_a_file_leaves_it_there() throws IOException {
        assertThat(topic("create", "t", "--type", "PRIORITY", "--broker-name", "broker-b", "--queues", "4")
                        .out())
                .contains("on broker-b only");
        apply("topics: { t: { queues: 4, type: PRIORITY } }");

        assertThat(cluster.onEach).containsOnlyKeys("broker-b");
        assertThat(cluster.onEach.values())
                .extracting(TopicConfig::attributes)
                .containsExactly(new TreeMap<>(Map.of("message.type", "PRIORITY")));
        assertThat(cluster.run(new TopicCommand(), "create", "t", "--broker-name", "broker-x")
                        .code())
                .isEqualTo(ExitCode.USAGE);
    }

    @Test
    void deleting_counts_the_messages_outside_the_queues_or_calls_them_unknown() {
        cluster.has(8, "", "broker-a", "broker-b");
        assertThat(topic("delete", "t").err())
                .contains(
                        "14 delayed and 4 undecided ones; still owed: 40 to g (2 retrying); groups that you may not see");

        cluster.has(8, "", "broker-b");
        cluster.isCurrent = false;
        assertThat(topic("delete", "t").err()).contains("an unknown number of delayed and undecided ones");
    }

    /// Gives the topic a retention size of 1 MiB, and raises it when the command sends this request.
    private void raiseRetentionSizeAt(int request) {
        cluster.has(4, "+reserve.size=1MiB", "broker-a", "broker-b");
        cluster.onRequest = code -> {
            if (code == request) cluster.has(4, "+reserve.size=1GiB", "broker-a", "broker-b");
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {"create t --retention 1h", "delete t"})
    void a_change_after_the_preview_is_a_conflict(String command) {
        raiseRetentionSizeAt(RequestCode.GET_TOPIC_STATS_INFO);

        var run = cluster.run(new TopicCommand(), command.split(" ", -1));

        assertThat(run.code()).isEqualTo(ExitCode.REJECTED);
        assertThat(run.err()).contains("conflict", "nothing was changed");
        assertThat(cluster.writes).isEmpty();
    }

    @Test
    void a_conflict_is_retried_if_there_was_nothing_to_confirm() {
        raiseRetentionSizeAt(RequestCode.GET_TOPIC_STATS_INFO);

        assertThat(topic("create", "t", "--retention", "30d", "-o", "json").out())
                .contains("720h", "1GiB");
    }

    @Test
    void apply_changes_nothing_if_a_topic_changed_during_its_confirmation() throws IOException {
        raiseRetentionSizeAt(RequestCode.GET_TOPIC_STATS_INFO);

        var run = apply("{ groups: { g: {} }, topics: { t: { retention: 1h } } }");

        assertThat(run.code()).isEqualTo(ExitCode.REJECTED);
        assertThat(run.err()).contains("conflict: topic t", "nothing was changed");
        assertThat(cluster.writes).isEmpty();
    }

    @Test
    void apply_never_reverts_a_setting_that_its_file_omits() throws IOException {
        raiseRetentionSizeAt(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP);

        assertThat(apply("{ groups: { g: {} }, topics: { t: { queues: 5 } } }").err())
                .contains("conflict", "the changes made so far remain")
                .doesNotContain("nothing was changed");
        assertThat(apply("topics: { t: { queues: 5 } }").code()).isEqualTo(ExitCode.DONE);
        assertThat(cluster.onEach.values())
                .extracting(TopicSettings.RETENTION_SIZE::textIn)
                .containsExactly("1GiB", "1GiB");
    }

    @Test
    void creating_a_topic_downloads_no_list() {
        var codes = new CopyOnWriteArrayList<Integer>();
        cluster.onRequest = codes::add;

        topic("create", "t");

        assertThat(codes).doesNotContain(RequestCode.GET_ALL_TOPIC_CONFIG);
    }

    @ParameterizedTest
    @ValueSource(ints = {ResponseCode.SUCCESS, ResponseCode.NO_PERMISSION, ResponseCode.SERVICE_NOT_AVAILABLE})
    void a_repeated_deletion_reaches_the_controller_although_the_topic_has_left_the_catalog(int outcome)
            throws IOException {
        var missing = Previews.of(
                List.of("broker-a"), List.of(new Difference.OfTopic("t", new TreeMap<>(), new TreeMap<>())));
        var codes = new CopyOnWriteArrayList<Integer>();
        try (var controller = new AnsweringBroker(request -> {
            codes.add(request.code());
            boolean fails = request.code() == RequestCode.APPLY_EDITS && outcome != ResponseCode.SUCCESS;
            return fails ? Response.reject(outcome, "no") : EditResponses.write(missing);
        })) {
            controller.leadOnlyTheController();
            var printed = new StringWriter();
            var output = new PrintWriter(printed);
            var command = CommandLineProgram.parserOf(new TopicCommand())
                    .setOut(output)
                    .setErr(output);
            assertThat(command.execute("delete", "t", "--namesrv", controller.address()))
                    .isEqualTo(outcome == ResponseCode.SERVICE_NOT_AVAILABLE ? ExitCode.TRY_AGAIN : ExitCode.NO);
            assertThat(printed.toString().contains("their cleanup was rejected: no"))
                    .isEqualTo(outcome == ResponseCode.NO_PERMISSION);
        }
        assertThat(codes).containsExactly(RequestCode.PREVIEW_EDITS, RequestCode.APPLY_EDITS);
    }

    @Test
    void a_reserved_name_is_rejected_only_if_its_topic_exists() throws IOException {
        var topics = JsonObject.builder()
                .put("TBW102", TopicConfig.of("TBW102", 1, 6).toJson());
        var table = Json.writeBytes(
                JsonObject.builder().put("topicConfigTable", topics.build()).build());
        try (var controller = new AnsweringBroker(request -> request.code() == RequestCode.GET_ALL_TOPIC_CONFIG
                ? Response.ok(Fields.NONE, table)
                : Response.reject(ResponseCode.INVALID_PARAMETER, "it is a system topic"))) {
            controller.leadOnlyTheController();
            var output = new PrintWriter(new StringWriter());
            var codes = List.of("rmq_sys_missing", "TBW102").stream()
                    .map(name -> CommandLineProgram.parserOf(new TopicCommand())
                            .setOut(output)
                            .setErr(output)
                            .execute("delete", name, "--if-exists", "--namesrv", controller.address()));
            assertThat(codes).containsExactly(ExitCode.DONE, ExitCode.REJECTED);
        }
    }

    @Test
    void with_a_controller_a_topic_takes_two_requests_and_only_the_first_leader() throws IOException {
        var names = List.of("broker-a", "broker-b");
        var after = new TreeMap<>(Map.of("broker-a", TopicConfig.of("t", 8, 6)));
        var preview = Previews.of(names, List.of(new Difference.OfTopic("t", new TreeMap<>(), after)));
        var codes = new CopyOnWriteArrayList<Integer>();
        try (var controller = new AnsweringBroker(request -> {
            codes.add(request.code());
            return EditResponses.write(preview);
        })) {
            controller.lead(names);
            controller.leadOnlyTheController();
            var command = CommandLineProgram.parserOf(new TopicCommand()).setOut(new PrintWriter(new StringWriter()));

            assertThat(command.execute("create", "t", "--namesrv", controller.address()))
                    .isEqualTo(ExitCode.DONE);
        }
        assertThat(codes).containsExactly(RequestCode.PREVIEW_EDITS, RequestCode.APPLY_EDITS);
    }

    @Test
    void an_incomplete_pruning_names_the_command_that_completes_it() throws IOException {
        cluster.has(4, "", "broker-a", "broker-b");
        cluster.unconfirmed = "broker-b";
        var run = apply("topics: {}", "--prune", "--yes");
        assertThat(run.code()).isEqualTo(ExitCode.TRY_AGAIN);
        assertThat(run.err()).contains("trijet topic delete t --if-exists");
    }

    @Test
    void pruning_a_group_says_how_many_unacknowledged_messages_go() throws IOException {
        cluster.groups.add(GroupConfig.named("g"));
        assertThat(apply("groups: {}", "--prune", "--dry-run").err())
                .contains("group g: deleting it drops up to 2 unacknowledged POP messages");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_cluster_matches_the_files_only_if_its_state_is_committed(boolean isCommitted) throws IOException {
        try (var controller = new AnsweringBroker(request -> switch (request.code()) {
            case RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG ->
                Response.ok(new GroupConfigs(List.of(), new DataVersion(0, 0, 0)).encode());
            case RequestCode.UPDATE_AND_CREATE_TOPIC_LIST ->
                isCommitted ? Response.ok() : Response.reject(ResponseCode.FLUSH_SLAVE_TIMEOUT, "no slave");
            default -> Response.ok();
        })) {
            controller.leadOnlyTheController();
            var printed = new StringWriter();
            int code = CommandLineProgram.parserOf(new ApplyCommand())
                    .setOut(new PrintWriter(printed))
                    .setErr(new PrintWriter(printed))
                    .execute("-f", Files.writeString(file, "groups: {}").toString(), "--namesrv", controller.address());
            assertThat(code).isEqualTo(ExitCode.DONE);
            if (isCommitted) assertThat(printed).hasToString("the cluster matches the files\n");
            else
                assertThat(printed.toString()).contains("warning: ", "no slave").doesNotContain("matches");
        }
    }
}
