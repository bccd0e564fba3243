// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.fault;

import io.trijet.harness.relay.Flow.Setting;
import io.trijet.harness.relay.Relays.Direction;
import io.trijet.harness.relay.Relays.Settings;
import io.trijet.lab.http.LabProblem;
import io.trijet.lab.http.Parameters;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// A request to inject a fault. Omitted numbers are 0. Pure.
public record FaultRequest(LabFaultKind kind, String node, Optional<String> peer, int millis, int percent) {
    static final int LONGEST_MILLIS = 5_000;
    private static final String PARAMETERS = "parameters";
    private static final List<String> NUMBERS = List.of("millis", "percent");
    private static final List<String> FIELDS = List.of("kind", "node", "peer", PARAMETERS);

    /// Parses a fault request from its JSON body. Fields that do not apply to the kind of fault are rejected.
    /// Ignoring `peer` in an `isolate` request, for example, would disconnect more nodes than the caller intended.
    public static FaultRequest of(Parameters body) {
        for (var number : NUMBERS)
            if (body.has(number))
                throw LabProblem.badParameter(
                        "field '" + number + "' must be inside '" + PARAMETERS + "'",
                        "send \"" + PARAMETERS + "\":{\"" + number + "\":"
                                + body.given().path(number) + "}");
        body.requireOnly(FIELDS);
        var numbers = body.object(PARAMETERS).requireOnly(NUMBERS);
        var kind = LabFaultKind.parse(body.requiredText("kind", "pause"));
        if (body.has("peer")) requireTaken(kind, "peer");
        for (var number : NUMBERS) if (numbers.has(number)) requireTaken(kind, number);
        return new FaultRequest(
                kind,
                body.requiredText("node", "n1"),
                body.has("peer") ? Optional.of(body.requiredText("peer", "n2")) : Optional.empty(),
                numbers.number("millis", 0, 0, Integer.MAX_VALUE),
                numbers.number("percent", 0, 0, Integer.MAX_VALUE));
    }

    private static void requireTaken(LabFaultKind kind, String name) {
        if (kind.parameters().containsKey(name)) return;
        var taken = kind.parameters().entrySet().stream().map(one -> one.getKey() + " (" + one.getValue() + ")");
        throw LabProblem.badParameter(
                kind + " takes no '" + name + "'", "it takes " + taken.collect(Collectors.joining(", ")));
    }

    /// Returns the numeric parameters that apply to this kind of fault. Throws if one is out of range.
    Map<String, Object> numbers() {
        var numbers = new LinkedHashMap<String, Object>();
        if (kind.parameters().containsKey("millis")) numbers.put("millis", inRange("millis", millis, LONGEST_MILLIS));
        if (kind.parameters().containsKey("percent")) numbers.put("percent", inRange("percent", percent, 100));
        return numbers;
    }

    private static int inRange(String name, int value, int largest) {
        if (value >= 1 && value <= largest) return value;
        throw LabProblem.badParameter(name + " is " + value, name + " must be a number from 1 to " + largest);
    }

    /// Returns how the fault affects the traffic from one member to another. Isolation and a cut link block both
    /// directions; other network faults affect only what the target node sends.
    Setting on(Direction direction) {
        if (kind == LabFaultKind.ISOLATE) return Settings.isolating(node).of(direction);
        boolean isAffected = isOutgoing(direction.from(), direction.to())
                || (kind == LabFaultKind.CUT_LINK && isOutgoing(direction.to(), direction.from()));
        if (!isAffected) return Setting.UNTOUCHED;
        return switch (kind) {
            case CUT, CUT_LINK, ISOLATE -> Setting.CUT;
            case DELAY -> Setting.late(millis);
            case LOSS -> Setting.lossy(percent);
            case PAUSE, KILL, WIPE, SLOW_DISK, FULL_DISK -> Setting.UNTOUCHED;
        };
    }

    private boolean isOutgoing(String sender, String receiver) {
        return sender.equals(node) && peer.orElse(receiver).equals(receiver);
    }

    String text() {
        var whom = peer.orElse("all others");
        return switch (kind) {
            case PAUSE -> node + " is paused";
            case KILL -> node + " is killed";
            case WIPE -> node + " has lost its disk";
            case CUT -> node + " cannot send to " + whom;
            case CUT_LINK -> "the link between " + node + " and " + whom + " is cut";
            case ISOLATE -> node + " is isolated from the other members";
            case DELAY -> node + " sends with a delay of " + millis + " ms to " + whom;
            case LOSS -> node + " loses its connection to " + whom + " on " + percent + " % of the chunks it sends";
            case SLOW_DISK -> node + " has a slow disk: each fsync takes " + millis + " ms longer";
            case FULL_DISK -> node + " has a full disk";
        };
    }
}
