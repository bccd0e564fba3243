// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.Command;
import io.trijet.protocol.ConsumerRequest;
import io.trijet.protocol.Request;
import io.trijet.protocol.RequestCode;
import io.trijet.session.call.Method;
import io.trijet.simulation.sample.Inflation;
import io.trijet.simulation.sample.SampleCalls;
import io.trijet.simulation.sample.SampleFrames;
import io.trijet.simulation.sample.SampleFrames.Sample;
import java.util.List;
import java.util.random.RandomGenerator;

/// Requests of one kind and shape, which greedy clients send at once: many ordinary ones, or a few in which one part is
/// large. A volley can be repeated on another topic.
///
/// With `isOneWay`, remoting requests ask for no response, and gRPC calls are cancelled.
record Volley(String name, int count, int perConnection, boolean isOneWay, Shape shape) {
    /// The topic and the group that administrative requests change, so that the others keep theirs.
    static final String SPARE = "spare";

    static final int ORDINARY_COUNT = 160;

    private static final int FLOOD_COUNT = 6_000;
    private static final int SMALL_COUNT = 64;
    private static final int LARGE_COUNT = 6;
    /// Above the 4 KiB up to which `RequestMemory` leaves a request to the limits for their number.
    private static final int MIN_LARGE_BYTES = 4_200;

    private static final int MAX_LARGE_BYTES = 9_000;

    /// The requests that running applications send all the time.
    private static final List<Integer> FREQUENT = List.of(
            RequestCode.SEND_MESSAGE_V2, RequestCode.PULL_MESSAGE, RequestCode.POP_MESSAGE, RequestCode.HEART_BEAT);

    interface Shape {
        /// Sends the request with this number. `isNew` asks for a new connection.
        void send(GreedyCrowd crowd, int number, boolean isNew);
    }

    /// What is drawn for a volley of any kind. `bytes` is the size of the large part, or 0.
    private record Size(int count, int bytes, int perConnection, boolean isOneWay) {
        Inflation inflation(GreedyCrowd crowd, int number) {
            return new Inflation(bytes, crowd.topic + "-" + number);
        }

        Volley of(String kind, Inflation.Way<?> way, Shape shape) {
            var name = count
                    + (isOneWay ? " one-way or cancelled " : " ")
                    + kind
                    + (bytes == 0 ? "" : " with " + bytes + " bytes in " + way.name())
                    + (perConnection < count ? " on many connections" : "");
            return new Volley(name, count, perConnection, isOneWay, shape);
        }
    }

    /// Draws requests that applications send all the time, in their usual size.
    static Volley ordinary(RandomGenerator chance) {
        int kind = chance.nextInt(6);
        boolean isCall = kind < 3;
        // Version 5 sessions keep most for each host, and the broker for each request.
        int perConnection = chance.nextInt(4) < (isCall ? 2 : 1) ? 2 : ORDINARY_COUNT;
        var size = new Size(ORDINARY_COUNT, 0, perConnection, chance.nextInt(4) == 0);
        return switch (kind) {
            case 0, 1 -> ofCalls(Method.RECEIVE_MESSAGE, size, chance);
            case 2 -> ofCalls(any(List.of(Method.values()), chance), size, chance);
            case 3, 4 -> ofFrames(SampleFrames.of(RequestCode.SEND_MESSAGE_V2), size, chance);
            default -> ofFrames(SampleFrames.of(any(FREQUENT, chance)), size, chance);
        };
    }

    /// Draws a flood of sends on one connection. Most are one-way, because nothing slows down such a producer.
    static Volley flood(RandomGenerator chance) {
        var size = new Size(FLOOD_COUNT, 0, FLOOD_COUNT, chance.nextInt(4) > 0);
        return ofFrames(SampleFrames.of(RequestCode.SEND_MESSAGE_V2), size, chance);
    }

    /// Draws requests of any kind and size.
    static Volley varied(RandomGenerator chance) {
        boolean isLarge = chance.nextInt(4) > 0;
        var size = new Size(
                isLarge ? LARGE_COUNT : SMALL_COUNT,
                isLarge ? chance.nextInt(MIN_LARGE_BYTES, MAX_LARGE_BYTES) : 0,
                chance.nextInt(4) == 0 ? 2 : SMALL_COUNT,
                chance.nextInt(4) == 0);
        return switch (chance.nextInt(12)) {
            case 0 -> ofCalls(Method.RECEIVE_MESSAGE, size, chance);
            case 1, 2 -> ofCalls(any(List.of(Method.values()), chance), size, chance);
            case 3, 4, 5 -> ofFrames(SampleFrames.of(any(FREQUENT, chance)), size, chance);
            case 6 -> ofFrames(SampleFrames.of(any(Request.COMMANDS, chance).code()), size, chance);
            case 7 ->
                ofFrames(SampleFrames.of(any(ConsumerRequest.COMMANDS, chance).code()), size, chance);
            default -> ofFrames(any(SampleFrames.all(), chance), size, chance);
        };
    }

    private static Volley ofFrames(Sample usual, Size size, RandomGenerator chance) {
        boolean isBeyondEnd = usual.fields().containsKey("queueOffset") && chance.nextBoolean();
        var sample = isBeyondEnd ? usual.with("queueOffset", "1000000") : withSpareNames(usual);
        var way = anyWay(Inflation.ways(sample), chance);
        return size.of(
                sample.command() + (isBeyondEnd ? " beyond the queue's end" : ""), way, (crowd, number, isNew) -> {
                    var request = size.bytes == 0 ? sample : way.request().apply(size.inflation(crowd, number));
                    crowd.send(request, size.isOneWay, isNew);
                });
    }

    private static Sample withSpareNames(Sample sample) {
        if (!sample.command().needsLeader() || sample.command().scope() == Command.Scope.BROKER) return sample;
        return sample.replace(SampleFrames.TOPIC, SPARE).replace(SampleFrames.GROUP, SPARE);
    }

    private static Volley ofCalls(Method method, Size size, RandomGenerator chance) {
        var ways = Inflation.ways(SampleCalls.of(method, SampleFrames.TOPIC, 0));
        var way = anyWay(ways, chance);
        return size.of(method.name(), way, (crowd, number, isNew) -> {
            var request = SampleCalls.of(method, crowd.topic, number);
            if (size.bytes > 0)
                request =
                        Inflation.ways(request).get(ways.indexOf(way)).request().apply(size.inflation(crowd, number));
            crowd.call(method, request, isNew);
        });
    }

    /// Draws a way, which in half of the cases is a list if the request has one.
    private static <T> Inflation.Way<T> anyWay(List<Inflation.Way<T>> ways, RandomGenerator chance) {
        var lists = ways.stream().filter(Inflation.Way::isList).toList();
        return any(lists.isEmpty() || chance.nextBoolean() ? ways : lists, chance);
    }

    private static <T> T any(List<T> all, RandomGenerator chance) {
        return all.get(chance.nextInt(all.size()));
    }

    void send(GreedyCrowd crowd) {
        crowd.beginVolley();
        for (int number = 0; number < count; number++) shape.send(crowd, number, number % perConnection == 0);
    }
}
