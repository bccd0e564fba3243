// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.protocol.body.DataVersion;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/// Reads all topics or all consumer groups of a broker, page by page. The caller sends `nextRequest` and passes the
/// response to `add`, until `isComplete`.
///
/// RocketMQ returns the first page unless the request has the table's current version, and may shorten pages. Version 4
/// does not paginate. A deletion between two pages shifts the other entries, so a table that has changed is read again,
/// and the result is the union of all passes.
public final class CatalogPages {
    static final int PAGE = 2_000;
    /// The number of attempts to read all pages without a concurrent change. After that, the union of all attempts
    /// is accepted, provided that it has at least as many entries as the broker reports.
    static final int STRICT_PASSES = 5;

    static final int MAX_PASSES = 50;

    /// A table with its request code and the names of its fields.
    public enum Table {
        TOPICS(RequestCode.GET_ALL_TOPIC_CONFIG, "topicSeq", "maxTopicNum", "totalTopicNum", "topicConfigTable"),
        GROUPS(
                RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG,
                "groupSeq",
                "maxGroupNum",
                "totalGroupNum",
                "subscriptionGroupTable");

        private final int code;
        private final String from;
        private final String max;
        private final String total;
        private final String entries;

        Table(int code, String from, String max, String total, String entries) {
            this.code = code;
            this.from = from;
            this.max = max;
            this.total = total;
            this.entries = entries;
        }

        public int code() {
            return code;
        }
    }

    private final Table table;
    private final SortedMap<String, JsonValue> entries = new TreeMap<>();
    private Optional<DataVersion> version = Optional.empty();
    private int readCount;
    private int passCount;
    private boolean hasChanged;
    private boolean isComplete;

    public CatalogPages(Table table) {
        this.table = table;
    }

    public boolean isComplete() {
        return isComplete;
    }

    public Fields.Builder nextRequest() {
        var fields = Fields.builder().add(table.from, readCount).add(table.max, PAGE);
        version.ifPresent(known -> fields.add("dataVersion", Json.write(known.toJson())));
        return fields;
    }

    /// Adds a page and returns the response's body. Throws `IllegalArgumentException` if the table keeps changing
    /// for `MAX_PASSES` passes.
    public JsonObject add(Frame response) {
        return add(Response.of(response));
    }

    public JsonObject add(Response response) {
        var body = Json.readObject(response.body());
        var page = body.object(table.entries).map(JsonObject::members).orElse(List.of());
        for (var entry : page) entries.put(JsonObject.asText("a name", entry.key()), entry.value());
        var reported = body.get("dataVersion").map(DataVersion::fromJson);
        hasChanged |= readCount > 0 && !reported.equals(version);
        version = reported;
        readCount += page.size();
        var total = response.fields().get(table.total);
        if (total == null) isComplete = true;
        else if (page.isEmpty() || readCount >= Long.parseLong(total)) endPass(Long.parseLong(total));
        return body;
    }

    private void endPass(long total) {
        passCount++;
        isComplete = !hasChanged || (passCount >= STRICT_PASSES && entries.size() >= total);
        if (!isComplete && passCount == MAX_PASSES)
            throw new IllegalArgumentException(
                    "the list of " + total + " entries changed during each of " + MAX_PASSES + " readings; try again");
        readCount = 0;
        hasChanged = false;
    }

    /// Returns the decoded entries by name.
    public <T> SortedMap<String, T> entries(Function<JsonValue, T> decode) {
        var decoded = new TreeMap<String, T>();
        entries.forEach((name, entry) -> decoded.put(name, decode.apply(entry)));
        return decoded;
    }
}
