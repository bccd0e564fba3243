// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.overload;

import io.trijet.tools.cli.CommandLineProgram;
import io.trijet.tools.cli.Connections;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import tools.jackson.databind.json.JsonMapper;

/// The program that sends the load. It has its own process, so that its garbage collection and its clients' threads
/// do not delay the clients that observe the cluster. It ends when its input does.
///
/// Each line of input is JSON and gets one reply. The first is a `GeneratorPlan`. Then an `Offer`, which is answered
/// when its time is over, alternates with any line, which is answered with that offer's `SendTotals`.
@Command(name = "load-generator")
public final class LoadGenerator implements Callable<Integer> {
    /// The prefix of the lines that this process prints as replies to its parent. It distinguishes them from the
    /// output of libraries.
    static final String REPLY = "reply ";
    static final JsonMapper JSON = JsonMapper.builder().build();

    private LoadGenerator() {}

    public static void main(String[] arguments) {
        CommandLineProgram.run(new LoadGenerator(), arguments);
    }

    @Override
    public Integer call() throws Failure, IOException, InterruptedException {
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        var plan = JSON.readValue(input.readLine(), GeneratorPlan.class);
        var audit = new TopicAudit(plan.nameServers(), GeneratorPlan.TOPIC);
        var sources = new ArrayList<SendChannel.Source>();
        int connections = plan.kind() == LoadKind.COLD ? 1 : plan.connections();
        for (int i = 0; i < connections; i++) sources.addAll(sources(plan));
        reply(sources.size());
        for (var line = input.readLine(); line != null; line = input.readLine()) {
            var round = new OfferRound(plan, JSON.readValue(line, Offer.class), sources);
            long before = collectionMillis();
            round.run();
            reply(collectionMillis() - before);
            if (input.readLine() == null) break;
            var ledger = round.finish();
            reply(ledger.totals(audit.readNew(round.offer().id())));
        }
        return ExitCode.DONE;
    }

    /// Creates one set of clients for the planned kind of load, and returns the factories for their send channels.
    /// One set has one connection to each node.
    private static List<SendChannel.Source> sources(GeneratorPlan plan) throws Failure {
        return switch (plan.kind()) {
            case COLD -> new OfficialChannels(plan).synchronous();
            case ASYNC -> List.of(new OfficialChannels(plan).asynchronous());
            case ONE_WAY -> List.of(new OfficialChannels(plan).oneWay());
            case GRPC -> List.of(new OfficialChannels(plan).grpc());
            case LEAN, LEAN_ONE_WAY ->
                Connections.admin(plan.nameServers()).leaders().entrySet().stream()
                        .map(leader -> LeanRemotingChannel.to(leader.getKey(), leader.getValue(), plan))
                        .toList();
            case LEAN_GRPC ->
                Stream.of(plan.endpoints().split(";", -1))
                        .map(endpoint -> LeanGrpcChannel.to(endpoint, plan.bodyBytes()))
                        .toList();
        };
    }

    private static long collectionMillis() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionTime)
                .sum();
    }

    private static void reply(Object value) {
        System.out.println(REPLY + JSON.writeValueAsString(value));
    }
}
