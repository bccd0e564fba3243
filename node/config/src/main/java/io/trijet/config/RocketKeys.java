// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.protocol.config.WrittenValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/// Table of the configuration keys of RocketMQ's brokers and name servers, 4 and 5, that have no counterpart here.
final class RocketKeys {
    private static final String IGNORED_KEYS = "ignored-rocketmq-keys.txt";
    private static final Answer NOT_NEEDED = new Answer.Ignored("this is so without it");
    /// The answers by key; each sees the value.
    private static final Map<String, Function<String, Answer>> ANSWERS = answers();

    /// Treatment of a key with its value.
    sealed interface Answer {
        /// It may stay in the file.
        record Ignored(String reason) implements Answer {}

        /// `advice` says what to do instead.
        record Refused(String advice) implements Answer {}

        /// The same is said by another key. `more` goes on in the sentence.
        record Replaced(String key, String value, String more) implements Answer {
            String advice() {
                return "write " + key + " = " + value + " instead" + more;
            }
        }
    }

    private RocketKeys() {}

    static Iterable<String> names() {
        return ANSWERS.keySet();
    }

    /// Empty for a key that is not RocketMQ's, or that means the same as one of a node's own.
    static Optional<Answer> answer(String name, String value) {
        return Optional.ofNullable(ANSWERS.get(name)).map(answer -> answer.apply(WrittenValue.plain(value)));
    }

    private static Map<String, Function<String, Answer>> answers() {
        var answers = new LinkedHashMap<String, Function<String, Answer>>();
        ignored().forEach((name, answer) -> answers.put(name, _ -> answer));
        addCluster(answers);
        addBehaviour(answers);
        return answers;
    }

    /// Reads a reason with a colon at its end, then lines of keys with blanks before them.
    private static Map<String, Answer> ignored() {
        var ignored = new LinkedHashMap<String, Answer>();
        try (var stream = Objects.requireNonNull(RocketKeys.class.getResourceAsStream(IGNORED_KEYS), IGNORED_KEYS)) {
            var reason = "";
            for (var line : new String(stream.readAllBytes(), StandardCharsets.UTF_8).split("\n", -1)) {
                if (line.isBlank() || line.startsWith("#")) continue;
                if (!line.startsWith(" ")) reason = line.substring(0, line.length() - 1);
                else for (var name : line.strip().split(" ", -1)) ignored.put(name, new Answer.Ignored(reason));
            }
            return ignored;
        } catch (IOException e) {
            throw new UncheckedIOException(IGNORED_KEYS, e);
        }
    }

    /// Who takes part, where, and with which files.
    private static void addCluster(Map<String, Function<String, Answer>> answers) {
        answers.put(
                "dLegerPeers",
                peers -> new Answer.Replaced(
                        "members", members(peers), ", and brokers = where clients reach these nodes"));
        answers.put("dLegerSelfId", node -> new Answer.Replaced("node", node, ""));
        answers.put("dLegerGroup", group -> new Answer.Replaced("brokerName", group, ""));
        answers.put("bindAddress", host -> new Answer.Replaced("broker-listen", host + ":10911", ""));
        refuse(
                answers,
                List.of("haMasterAddress"),
                "",
                "write members = all nodes with their addresses instead, the same on each");
        refuse(
                answers,
                List.of(
                        "storePathCommitLog",
                        "storePathConsumeQueue",
                        "storePathIndex",
                        "storeCheckpoint",
                        "abortFile",
                        "storePathDLedgerCommitLog",
                        "storePathEpochFile",
                        "storePathBrokerIdentity",
                        "readOnlyCommitLogStorePaths"),
                "",
                "all that a node keeps lies below storePathRootDir (data): leave this key away");
        refuse(
                answers,
                List.of(
                        "enableControllerMode",
                        "enableControllerInNamesrv",
                        "controllerAddr",
                        "controllerDLegerGroup",
                        "controllerDLegerPeers",
                        "controllerDLegerSelfId",
                        "controllerStorePath"),
                "false",
                "the nodes elect their leader themselves: write mode = raft instead");
        refuse(answers, List.of("inBrokerContainer"), "false", "start a node for each broker: leave this key away");
    }

    private static void addBehaviour(Map<String, Function<String, Answer>> answers) {
        refuse(
                answers,
                List.of("inSyncReplicas", "minInSyncReplicas", "totalReplicas"),
                "1",
                "the mode says how many copies an acknowledged message has: two in sync, a majority of members in raft");
        refuse(
                answers,
                List.of("allAckInSyncStateSet"),
                "false",
                "an acknowledged message is on a majority of members in mode raft: leave this key away");
        refuse(
                answers,
                List.of("tls.server.keyPassword"),
                "",
                "write the password into a file of its own, and name that in tls-key-password-file");
        refuse(answers, List.of("tls.config.file"), "", "write the lines of that file into this one");
        refuse(
                answers,
                List.of("aclEnable", "enableAcl", "migrateAuthFromV1Enabled"),
                "false",
                "plain_acl.yml of RocketMQ 4 is not read: write authentication = enforcing, and make users"
                        + " with createUser and createAcl");
        refuse(
                answers,
                List.of("initAuthenticationUser"),
                "",
                "write first-user-file = the path of a file of mode 600 with the lines"
                        + " 'accessKey: name' and 'secretKey: secret'");
        refuse(
                answers,
                List.of("rejectTransactionMessage"),
                "false",
                "transactional messages are taken: give topics that are not for them the attribute message.type = NORMAL,"
                        + " and leave this key away");
        refuse(
                answers,
                List.of("rejectPullConsumerEnable"),
                "false",
                "pull consumers are served as others are: leave this key away");
        refuse(
                answers,
                List.of("brokerPermission"),
                "6",
                "mqadmin wipeWritePerm closes a broker to producers: leave this key away");
        refuse(answers, List.of("messageStorePlugIn"), "", "there are no plug-ins: leave this key away");
        refuse(
                answers,
                List.of("filterServerNums"),
                "0",
                "there are no filter servers: consumers filter by tags or SQL");
    }

    /// Refuses any value but the one that asks for nothing.
    private static void refuse(
            Map<String, Function<String, Answer>> answers, List<String> names, String harmless, String advice) {
        var refused = new Answer.Refused(advice);
        for (var name : names)
            answers.put(name, value -> value.isEmpty() || value.equalsIgnoreCase(harmless) ? NOT_NEEDED : refused);
    }

    /// Converts `n0-host:port;n1-host:port` to `n0@host:port,n1@host:port`.
    private static String members(String peers) {
        return peers.replaceAll("(^|;)([^-;]*)-", "$1$2@").replace(';', ',');
    }
}
