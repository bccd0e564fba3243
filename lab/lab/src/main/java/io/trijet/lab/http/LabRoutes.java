// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.http;

import io.helidon.common.uri.UriPath;
import io.helidon.http.Method;
import io.helidon.http.PathMatcher;
import io.helidon.http.PathMatchers;
import io.helidon.webserver.http.Handler;
import io.helidon.webserver.http.HttpRouting;
import io.helidon.webserver.http.ServerRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/// The table of the lab's paths and their methods. It is the single source for the list at `/` and for the error that
/// names the allowed methods. Filled while the server is built, read-only afterwards.
public final class LabRoutes {
    private final HttpRouting.Builder routing;
    private final List<Route> all = new ArrayList<>();

    /// Answers one request: with a value, which is written as JSON, or with a `Reply`. It may fail in all the ways the
    /// lab can.
    public interface Action {
        Object answer(ServerRequest request) throws Exception;
    }

    private record Route(String method, String path, PathMatcher matcher, boolean isChange) {}

    LabRoutes(HttpRouting.Builder routing) {
        this.routing = routing;
    }

    /// Also answers HEAD; the connection leaves the body out.
    public void get(String path, Action action) {
        add(Method.GET, path, action, false);
        routing.route(Method.HEAD, path, handler(action));
    }

    /// A GET that changes something, or whose answer takes long: HEAD says that it is there, and does nothing.
    public void getToRun(String path, boolean isChange, Action action) {
        add(Method.GET, path, action, isChange);
        routing.route(Method.HEAD, path, (_, response) -> response.send());
    }

    public void post(String path, Action action) {
        add(Method.POST, path, action, true);
    }

    public void delete(String path, Action action) {
        add(Method.DELETE, path, action, true);
    }

    private static Handler handler(Action action) {
        return (request, response) -> LabServer.answer(request, response, action);
    }

    private void add(Method method, String path, Action action, boolean isChange) {
        routing.route(method, path, handler(action));
        all.add(new Route(method.text(), path, PathMatchers.create(path), isChange));
    }

    /// Whether such a request changes something. One that nothing answers does not.
    boolean isChange(Method method, UriPath path) {
        return all.stream()
                .anyMatch(route -> route.isChange()
                        && route.method().equals(method.text())
                        && route.matcher().match(path).accepted());
    }

    /// By which methods this path can be asked for; none if it is not there.
    List<String> methods(UriPath path) {
        return all.stream()
                .filter(route -> route.matcher().match(path).accepted())
                .map(Route::method)
                .distinct()
                .toList();
    }

    /// What is below a path, as `METHOD base/path/one|two`: paths that differ only at their end share a line.
    public List<String> summary(String below, String base) {
        var lines = new LinkedHashMap<String, List<String>>();
        for (var route : all) {
            if (!route.path().startsWith(below + "/")) continue;
            int end = route.path().lastIndexOf('/') + 1;
            var last = route.path().substring(end);
            // A name to be filled in is no word to choose.
            var start = last.startsWith("{") ? route.path() : route.path().substring(0, end);
            lines.computeIfAbsent(String.format("%-6s %s%s", route.method(), base, start), _ -> new ArrayList<>())
                    .add(last.startsWith("{") ? "" : last);
        }
        return lines.entrySet().stream()
                .map(line -> line.getKey() + String.join("|", line.getValue()))
                .sorted()
                .toList();
    }
}
