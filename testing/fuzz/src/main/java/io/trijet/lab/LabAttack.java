// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab;

import io.trijet.fuzz.input.FuzzTarget;
import io.trijet.http.RequestSource;
import io.trijet.lab.http.LabAccess;
import io.trijet.lab.http.LabProblem;
import io.trijet.lab.http.ListenAddress;
import io.trijet.lab.http.Parameters;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Fuzzes the lab's access rules with four headers, one per line (host, origin, fetch site, authorization),
/// followed by a JSON body.
public final class LabAttack implements FuzzTarget {
    private static final String TOKEN = "0123456789abcdef0123456789abcdef";

    @Override
    public void attack(byte[] input) {
        var lines = new String(input, StandardCharsets.UTF_8).split("\n", 5);
        if (lines.length < 5) return;
        checkGate(lines);
        checkBody(lines[4]);
    }

    private static void checkGate(String[] lines) {
        var source = new RequestSource(lines[0], lines[1], lines[2], false);
        boolean isLocalPage = !source.host().isEmpty()
                && (source.origin().isEmpty() || source.origin().endsWith("://" + source.host()));
        if (isAdmitted(ListenAddress.LOCAL, source, lines[3]) && !isLocalPage)
            throw new AssertionError("a cross-site page is admitted: " + source);
        if (isAdmitted(new ListenAddress("0.0.0.0", Optional.of(TOKEN)), source, lines[3]) && !containsToken(lines[3]))
            throw new AssertionError("admitted without the token: " + lines[3]);
    }

    private static boolean isAdmitted(ListenAddress entrance, RequestSource source, String authorization) {
        var call = new LabAccess.Call(true, source, "/v1/state", false, authorization);
        return new LabAccess(entrance, (_, _) -> Optional.of("nobody"))
                .rejection(call)
                .isEmpty();
    }

    private static boolean containsToken(String authorization) {
        if (authorization.contains(TOKEN)) return true;
        try {
            var words = authorization.split(" ", 2);
            var decoded = Base64.getDecoder().decode(words[words.length - 1].strip());
            return new String(decoded, StandardCharsets.UTF_8).contains(TOKEN);
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static void checkBody(String text) {
        for (var query : List.<Consumer<Parameters>>of(
                body -> body.requiredText("node", "n1"),
                body -> body.flag("flag", false),
                body -> body.texts("nodes", List.of()),
                body -> body.number("count", 1, 1, 100),
                body -> body.object("parameters").requireOnly(List.of("millis")),
                body -> body.requireOnly(List.of("node", "count")))) {
            try {
                query.accept(Parameters.parse(text));
            } catch (LabProblem e) {
                if (e.detail().isEmpty()) throw new AssertionError("rejected without a message", e);
            }
        }
    }

    @Override
    public List<byte[]> seeds() {
        return List.of(
                "localhost:8070\nhttp://localhost:8070\nsame-origin\n\n{\"node\":\"n1\",\"count\":3,\"nodes\":[\"n0\"]}"
                        .getBytes(StandardCharsets.UTF_8),
                "lab.example\n\nnone\nBearer x\n{\"flag\":true}".getBytes(StandardCharsets.UTF_8),
                "127.0.0.1:8070\n\n\nBasic OnBhc3N3b3Jk\n[]".getBytes(StandardCharsets.UTF_8));
    }
}
