// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.Permission;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.body.DataVersion;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.GroupConfigs;
import io.trijet.protocol.body.NameList;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.body.TopicConfigs;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.wire.AnsweringBroker;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/// Lists of topics and groups from a broker that answers page by page, as RocketMQ's and ours do.
final class ListingTest {
    /// What sorts first fills the first page.
    private final TreeSet<String> names = new TreeSet<>(Stream.concat(
                    IntStream.range(0, 5_000).mapToObj(i -> "%RETRY%group-" + i),
                    IntStream.range(0, 4_000).mapToObj(i -> "topic-" + i))
            .toList());

    private long version;
    private Runnable betweenPages = () -> {};

    private String list(Object command, String... options) throws Exception {
        try (var broker = new AnsweringBroker(this::answer)) {
            var out = new StringWriter();
            var line = new CommandLine(command).setOut(new PrintWriter(out));
            var arguments = Stream.concat(Stream.of("list", "--namesrv", broker.address()), Stream.of(options));
            assertThat(line.execute(arguments.toArray(String[]::new))).isEqualTo(ExitCode.DONE);
            return out.toString();
        }
    }

    private synchronized Response answer(Frame request) {
        return switch (request.code()) {
            case RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_NS ->
                Response.ok(new NameList("topicList", List.of("TBW102")).encode());
            case RequestCode.GET_ALL_TOPIC_CONFIG -> {
                var page = page(request, "topicSeq", "maxTopicNum")
                        .map(name -> TopicConfig.of(name, 8, Permission.READ_WRITE))
                        .toList();
                yield reported(new TopicConfigs(page, new DataVersion(version, 0, 0)).encode());
            }
            case RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG -> {
                var page = page(request, "groupSeq", "maxGroupNum")
                        .map(GroupConfig::named)
                        .toList();
                yield reported(new GroupConfigs(page, new DataVersion(version, 0, 0)).encode());
            }
            default -> throw new IllegalArgumentException("code " + request.code());
        };
    }

    private Stream<String> page(Frame request, String from, String max) {
        return names.stream()
                .skip(Long.parseLong(request.fields().get(from)))
                .limit(Long.parseLong(request.fields().get(max)));
    }

    private Response reported(MemorySegment body) {
        var total = Integer.toString(names.size());
        betweenPages.run();
        return Response.ok(Fields.of("totalTopicNum", total, "totalGroupNum", total), body);
    }

    @Test
    void all_topics_are_listed_whatever_their_number() throws Exception {
        assertThat(list(new TopicCommand()))
                .hasLineCount(1 + 4_000 + 1)
                .contains("topic-0 ", "topic-3999 ")
                .endsWith("and 5000 system topics: --all shows them\n");
        assertThat(list(new TopicCommand(), "--all")).hasLineCount(1 + 9_000);
        assertThat(list(new TopicCommand(), "-o", "JSON")).contains("\"topic-3999\"");
    }

    @Test
    void all_groups_are_listed_whatever_their_number() throws Exception {
        assertThat(list(new GroupCommand())).hasLineCount(1 + 9_000);
    }

    @Test
    void a_deletion_between_two_pages_hides_nothing_else() throws Exception {
        betweenPages = () -> {
            version = 1;
            names.remove("%RETRY%group-0");
        };
        assertThat(list(new TopicCommand(), "--all")).hasLineCount(1 + 9_000);
    }
}
