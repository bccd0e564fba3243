// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.tree;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Each rule that concerns all requests has one owner in `core/`. These tests keep a second implementation out.
final class OwnersTest {
    /// Only files whose paths contain one of `owners` may have code like `example`, which `pattern` finds.
    record Rule(String instead, String pattern, String example, List<String> owners) {
        Rule(String instead, String pattern, String example, String... owners) {
            this(instead, pattern, example, List.of(owners));
        }

        @Override
        public String toString() {
            return instead;
        }
    }

    static Stream<Rule> rules() {
        return Stream.of(
                new Rule(
                        "let a Job or the request's steps load what is cold",
                        "catch \\([^)]*ColdReadException|\\bcold\\.load\\(",
                        "} catch (ColdReadException cold) {",
                        "/environment/",
                        "/RequestSteps.java",
                        // A consumer gets the messages before a cold one, and a commit must not wait.
                        "/ColdBatch.java",
                        "/PullValidation.java"),
                new Rule(
                        "run long work as a Job, or yield through the request's exchange",
                        "\\b(lane|lane\\(\\)|scope|scope\\(\\))\\s*\\.yieldThen\\(",
                        "context.lane().yieldThen(this::step);",
                        "/environment/",
                        "/Exchange.java",
                        "/SessionLane.java",
                        // These pass one event on, and have no steps.
                        "/ConsumerLoads.java",
                        "/SendQueues.java"),
                new Rule(
                        "close a Scope instead of setting a flag",
                        "private (volatile )?boolean (isStopped|isClosed|stopped|closed)\\b(?!\\()",
                        "private boolean isStopped;",
                        "/Scope.java",
                        // The state of a file, and three gates that reject requests during a drain.
                        "/RunFile.java",
                        "/HalfMessageGate.java",
                        "/ThrottleQueue.java",
                        "/OneWayRequests.java",
                        // The mirror is a client, and has no lane.
                        "/mirror/"),
                new Rule(
                        "continue a request with Exchange.resuming or await, which end with its term",
                        "(confirmLead|whenCertain|yieldThen|after)\\([^;]*?\\(\\) -> exchange\\.guard\\(",
                        "replication.confirmLead(() -> exchange.guard(next), otherwise);"),
                new Rule(
                        "let requests wait in a WaitQueue, which knows their deadlines and connections",
                        "(Deque|List|Set|Map)<Exchange\\b[^;(]* = new"
                                + "|record (\\w+)\\([^)]*\\bExchange \\w+[^)]*\\)[\\s\\S]*(Deque|List|Set)<\\2> \\w+ = new",
                        "record Waiting(Exchange exchange) {} ArrayDeque<Waiting> waiting = new ArrayDeque<>();",
                        // These writes must take effect in their order, also if their client has gone.
                        "/LargeBatches.java",
                        "/EndTransactionHandler.java",
                        "/LockOrder.java",
                        // One gathers the requests of a pass, and one lists requests that wait for the disk.
                        "/AckHandler.java",
                        "/ResetHandler.java"),
                new Rule(
                        "declare a minimum of memory in MemoryHolder",
                        "static final (int|long) (MAX_)?(ASSURED|GUARANTEED|OVERDRAFT|EXEMPT)_",
                        "private static final long ASSURED_BYTES = 1 << 20;",
                        // These are caps: on the minimums of pops, and on requests that are never rejected.
                        "/PopMemory.java",
                        "/RequestMemory.java"),
                new Rule(
                        "name the Write, and let it decide what an outcome means",
                        "AppendOutcome\\.[A-Z]|case (SAFE|NO_REPLICA|REPLICA_TIMEOUT|FLUSH_TIMEOUT)\\b",
                        "if (outcome == AppendOutcome.SAFE) respond();",
                        "/shard/append/",
                        // It merges the outcomes of several records into one.
                        "/StateProposals.java"),
                new Rule(
                        "ask the disk for room for a DiskPurpose",
                        "\\.usableBytes\\(\\)",
                        "if (disk.usableBytes() < 65536) return;",
                        "/DiskPurpose.java",
                        // These report the free space.
                        "/DiskMonitor.java",
                        "/ClusterJoining.java"),
                new Rule(
                        "send a node's report over a ReportChannel",
                        "\\.onReceive\\(",
                        "environment.network().onReceive(CHANNEL, lane, this::received);",
                        "/ReportChannel.java",
                        // These are protocols of their own, with requests and responses.
                        "/MemberChannel.java",
                        "/FailureDetector.java",
                        "/replication/link/Relay",
                        "/Forwarder.java",
                        "/ClusterForming.java",
                        "/ClusterJoining.java",
                        "/JoinRequests.java",
                        "/RegistrationExchange.java",
                        "/ProducerChecks.java",
                        // Its methods of that name concern the receives of clients.
                        "/session/"),
                new Rule(
                        "read a topic's or a group's setting through its declaration",
                        "\"[+-]?(reserve\\.(time|size)|priority\\.factor|message\\.type|deduplicate\")",
                        "attributes.get(\"reserve.time\")",
                        "/protocol/setting/",
                        "/TopicConfig.java"),
                new Rule(
                        "return a rejection as a typed value",
                        "(Optional<String>|@Nullable String) \\w*([rR]ejection|[fF]ault|[oO]bjection)\\w*\\("
                                + "|String \\w*[rR]ejection\\w*\\([^)]*\\) \\{[^}]*(return|orElse\\() ?\"\"",
                        "Optional<String> rejection(int bytes) {"));
    }

    @ParameterizedTest
    @MethodSource("rules")
    void only_its_owner_implements_a_rule(Rule rule) {
        var pattern = Pattern.compile(rule.pattern);
        assertThat(rule.example).containsPattern(pattern);
        var found = SourceTree.main().stream()
                .filter(source -> source.path().startsWith("core"))
                .filter(source ->
                        pattern.matcher(source.text().replaceAll("//.*", "")).find())
                .map(source -> source.path().toString())
                .toList();
        assertThat(found)
                .filteredOn(path -> rule.owners.stream().noneMatch(path::contains))
                .as(rule.instead)
                .isEmpty();
        assertThat(rule.owners)
                .filteredOn(owner -> found.stream().noneMatch(path -> path.contains(owner)))
                .as("exemptions that are no longer needed")
                .isEmpty();
    }
}
