// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.tools.apply.WantedState.Section;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Reading of files: what they may say, and where an error is said to be.
final class ClusterFilesTest {
    private static final Map<String, String> ENVIRONMENT = Map.of("AUDIT_SECRET", "from-the-environment");

    @TempDir
    private Path directory;

    private static WantedState read(String text) throws Failure {
        return ClusterFiles.read(
                List.of("-"), ENVIRONMENT, new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
    }

    private WantedState read(Path... files) throws Failure {
        return ClusterFiles.read(
                List.of(files).stream().map(Path::toString).toList(), ENVIRONMENT, InputStream.nullInputStream());
    }

    private static WantedUser user(Map<String, WantedUser> users, String name) {
        return Objects.requireNonNull(users.get(name));
    }

    private Path write(String name, String text) throws Exception {
        return Files.writeString(directory.resolve(name), text);
    }

    @Test
    void names_and_secrets_are_texts_as_they_are_written() throws Exception {
        var wanted = read("""
                topics:
                  no: { queues: 4, type: fifo }
                  007:
                users:
                  on: { secret: 0012 }
                  audit: { secret: "${AUDIT_SECRET}" }
                """);
        assertThat(wanted.topics()).isEqualTo(Map.of("no", Map.of("queues", "4", "type", "FIFO"), "007", Map.of()));
        assertThat(user(wanted.users(), "on").secret()).contains("0012");
        assertThat(user(wanted.users(), "audit").secret()).contains("from-the-environment");
        assertThat(wanted.sections()).containsExactly(Section.TOPICS, Section.USERS);
    }

    /// Each line is one file; the place is that of the word that is wrong.
    @ParameterizedTest
    @CsvSource(
            delimiter = '#',
            quoteCharacter = '"',
            value = {
                "topcis: {}                                          # 1:1: # did you mean 'topics'?",
                "topics: { a: { queus: 4 } }                         # 1:16: # did you mean 'queues'?",
                "topics: { a: { colour: red } }                      # 1:16: # there are queues, read-queues",
                "topics: { a: { queues: many } }                     # 1:24: # queues is a number from 1",
                "topics: { a: { queues: 0 } }                        # 1:24: # queues is a number from 1",
                "topics: { a: { type: FOFI } }                       # 1:22: # type is NORMAL, FIFO",
                "topics: { a: {}, a: {} }                            # 1:18: # 'a' is already defined on line 1",
                "topics: [a, b]                                      # 1:9: # expected names with their settings",
                "topics: { 'a b': {} }                               # 1:11: # only letters, digits and %|_-",
                "topics: { TBW102: {} }                              # 1:11: # is a system topic",
                "topics:                                             # 1:1: # write 'topics: {}' if there should be none",
                "groups: { g: { consumes: perhaps } }                # 1:26: # consumes is true or false",
                "users: { u: { policies: { 'Topic:a*': {} } } }      # 1:27: # must either allow or deny",
                "users: { u: { policies: { 'Topc:a': { allow: Pub } } } } # 1:27: # a resource must be Topic:name",
                "users: { u: { policies: { 'Topic:a': { allow: Send } } } } # 1:27: # an action must be All, Pub",
                "users: { u: { policies: { 'Topic:a': { alow: Pub } } } } # 1:40: # did you mean 'allow'?",
                "users: { u: { secret: 'x${A}' } }                   # 1:23: # a single ${NAME}",
                "users: { u: { roles: { a: b } } }                   # 1:22: # roles must be a list of names",
                "roles: { r: { super: true } }                       # 1:15: # there are policies, default-policies",
                "quotas: { team-a: { in: 1/s } }                     # 1:11: # use user:NAME",
                "quotas: { user:a: { inn: 1/s } }                    # 1:21: # did you mean 'in'?",
                "quotas: { user:a: { in: 5KB/s } }                   # 1:25: # such as 1000/s",
                "settings: { user:a: { retention: 1h } }             # 1:13: # use cluster or node:NAME",
                "settings: { cluster: { retention: [1h] } }          # 1:35: # retention is a text",
                "topics: { a: { retention: 90m } }                   # 1:27: # a number of hours or days",
                "topics: { a: { <<: 4 } }                            # 1:20: # expected settings of topic a",
                "topics: { '%DLQ%g': { queues: 2 } }                 # 1:23: # there are retention, retention-size",
                "topics: { '%RETRY%g': {} }                          # 1:11: # is a system topic",
                "quotas: { user:a: { out-bytes: 50Mb/s } }           # 1:32: # Mb would be bits",
                "topics: { a: { queues: 4 }                          # 2:1: # expected"
            })
    void an_error_has_its_place_and_says_what_to_write(String text, String place, String advice) {
        assertThatThrownBy(() -> read(text + "\n"))
                .isInstanceOf(Failure.class)
                .hasMessageStartingWith("standard input:" + place.strip())
                .hasMessageContaining(advice.strip())
                .satisfies(e -> assertThat(((Failure) e).code()).isEqualTo(ExitCode.CONFIGURATION));
    }

    @Test
    void all_errors_are_reported_at_once() {
        assertThatThrownBy(() -> read("topics:\n  a: { queues: x }\n  b: { queues: y }\n"))
                .hasMessageContaining("2:16")
                .hasMessageContaining("3:16");
    }

    @Test
    void documents_files_and_directories_are_one_description() throws Exception {
        write("team-a.yaml", "topics: { a-orders: {} }\n---\ngroups: { a-readers: {} }\n");
        write("team-b.yml", "topics: { b-orders: {} }\n");
        write("notes.txt", "no YAML: [");
        var all = read(directory);
        assertThat(all.topics()).containsOnlyKeys("a-orders", "b-orders");
        assertThat(all.groups()).containsOnlyKeys("a-readers");
        var again = write("again.yml", "topics:\n  b-orders: {}\n");
        assertThatThrownBy(() -> read(again, directory.resolve("team-b.yml")))
                .hasMessageContaining("team-b.yml:1:11: 'b-orders' is already defined at " + again + ":2:3");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "$LOGS_SECRET",
                "$logs",
                "${LOGS_SECRET:-x}",
                "x-${LOGS_SECRET}",
                "${LOGS_SECRET",
                "'{{ vault_secret }}'",
                "'${{ secrets.LOGS }}'",
                "$(cat secret)",
                "'%LOGS_SECRET%'",
                "<%= @secret %>",
                "<your secret>",
                "ENC[AES256_GCM,data:abc]",
                "!env LOGS_SECRET"
            })
    void a_variable_or_template_is_not_taken_as_the_secret(String written) {
        assertThatThrownBy(() -> read("users:\n  u:\n    secret: " + written + "\n"))
                .hasMessageContaining("3:13")
                .hasMessageContaining("placeholder");
    }

    @Test
    void a_template_in_the_file_of_a_secret_is_rejected_and_other_odd_secrets_are_not() throws Exception {
        var file = write("cluster.yaml", "users: { a: { secret-file: a.secret }, b: { secret: 'pa$$w{rd%' } }");
        write("a.secret", "{{ vault_secret }}\n");
        assertThatThrownBy(() -> read(file)).hasMessageContaining("placeholder");

        write("a.secret", "$uperSecret\n");
        assertThat(user(read(file).users(), "a").secret()).contains("$uperSecret");
        assertThat(user(read(file).users(), "b").secret()).contains("pa$$w{rd%");
    }

    @Test
    void a_secret_may_lie_in_a_file_beside_the_one_that_names_it() throws Exception {
        write("audit.secret", "in-a-file\n");
        var file = write("cluster.yaml", "users: { a: { secret-file: audit.secret }, b: { secret-file: none } }");
        var users = read(file).users();
        assertThat(user(users, "a").secret()).contains("in-a-file");
        assertThat(user(users, "b").secret()).isEmpty();
        assertThat(user(users, "b").secretError()).contains("file not found");
        assertThat(user(users, "a").toString()).doesNotContain("in-a-file");
    }

    @Test
    void merge_keys_add_what_a_mapping_lacks_and_extension_sections_hold_anchors() throws Exception {
        var wanted = read("""
                x-usual: &usual { queues: 4, retention: 7d }
                x-fifo: &fifo { <<: *usual, type: FIFO, queues: 2 }
                topics:
                  a: { queues: 8, <<: *usual }
                  b: { <<: [*fifo, *usual] }
                  x-c: &self { <<: *self, ordered: yes }
                """);
        assertThat(wanted.topics())
                .isEqualTo(Map.of(
                        "a", Map.of("queues", "8", "retention", "168h"),
                        "b", Map.of("queues", "2", "retention", "168h", "type", "FIFO"),
                        "x-c", Map.of("ordered", "true")));
    }

    @Test
    void any_number_of_topics_share_an_anchor() throws Exception {
        var topics =
                IntStream.range(0, 200).mapToObj(i -> "  t" + i + ": *usual\n").collect(Collectors.joining());
        assertThat(read("x-usual: &usual { queues: 4 }\ntopics:\n" + topics).topics())
                .hasSize(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE", "x-UTF-16LE-BOM", "ISO-8859-1"})
    void a_file_is_read_as_editors_save_it(Charset charset) throws Exception {
        var file = Files.write(directory.resolve("a.yaml"), "# Müller\r\ntopics:\r\n  a: {}\r\n".getBytes(charset));
        assertThat(read(file).topics()).containsOnlyKeys("a");
    }

    @Test
    void a_value_that_is_not_utf_8_is_not_guessed() throws Exception {
        var file = Files.writeString(
                directory.resolve("a.yaml"), "users:\n  a: { secret: größe }", StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> read(file)).hasMessageContaining("a.yaml:2:8: this line is not UTF-8");
    }

    @Test
    void an_empty_file_is_an_error_alone_and_named_beside_others() throws Exception {
        var empty = write("empty.yaml", "# nothing\n---\n");
        assertThatThrownBy(() -> read(empty)).hasMessageStartingWith(empty + ": empty");
        assertThat(read(empty, write("a.yaml", "topics: {}")).emptyFiles()).containsExactly(empty.toString());
    }
}
