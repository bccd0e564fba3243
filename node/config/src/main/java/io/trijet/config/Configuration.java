// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.api.answer.NodeSettings;
import io.trijet.environment.Address;
import io.trijet.replication.ReplicationMode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The value and source of every key. Flags override the environment, which overrides the file, which overrides the
/// default. Immutable; reports all problems at once.
public final class Configuration {
    /// The suffix in the key reference that marks keys that can be changed at runtime.
    static final String LIVE = " [while running]";

    private final Map<String, Entry> entries;
    private final List<String> notes;

    /// A key's value, both as text and parsed. `source` is where it was set.
    private record Entry(Key<?> key, String text, String source, Object value) {}

    private Configuration(Map<String, Entry> entries, List<String> notes) {
        this.entries = entries;
        this.notes = List.copyOf(notes);
    }

    /// Reads the configuration file, unless `file` is null, and merges it with the environment variables and
    /// command-line flags.
    public static Configuration load(@Nullable Path file, Map<String, String> environment, Map<String, String> flags)
            throws ConfigException {
        return of(
                file == null ? "" : file.toString(),
                file == null ? Map.of() : ConfigFile.read(file),
                environment,
                flags);
    }

    static Configuration of(
            String fileName, Map<String, String> file, Map<String, String> environment, Map<String, String> flags)
            throws ConfigException {
        var problems = new ArrayList<String>();
        var notes = new ArrayList<String>();
        var names = new KeyNames();
        var ofFlags = names.effectiveValues("flag -D", flags, problems, notes);
        var ofFile = names.effectiveValues("file " + fileName, file, problems, notes);
        var ofEnvironment = ServiceLinks.removed(environment, notes);
        var entries = new LinkedHashMap<String, Entry>();
        for (var key : Keys.all()) {
            try {
                entries.put(key.name(), entry(key, fileName, ofFile, ofEnvironment, ofFlags));
            } catch (ConfigException e) {
                problems.add(e.getMessage());
            }
        }
        if (!problems.isEmpty()) throw new ConfigException(problems);
        standAlone(entries);
        findSelf(entries);
        return new Configuration(entries, notes);
    }

    /// Switches to mode `single` if `brokerRole = ASYNC_MASTER` is set without members, because RocketMQ also uses
    /// that role for a broker without slaves.
    private static void standAlone(Map<String, Entry> entries) throws ConfigException {
        var mode = Objects.requireNonNull(entries.get(Keys.MODE.name()));
        boolean isMaster =
                mode.value() == ReplicationMode.ASYNC && mode.source().endsWith(" brokerRole");
        if (isMaster
                && Objects.requireNonNull(entries.get(Keys.MEMBERS.name()))
                        .text()
                        .isEmpty())
            entries.put(Keys.MODE.name(), read(Keys.MODE, "single", mode.source() + ", without members"));
    }

    /// Finds this machine's entry in the member list, and uses it to fill in the node's name and client addresses
    /// if they are not set. This lets all members share one configuration file.
    private static void findSelf(Map<String, Entry> entries) throws ConfigException {
        boolean isNamed = !isDefault(entries, Keys.NODE);
        boolean isReached = !isDefault(entries, Keys.BROKER_LISTEN) || !isDefault(entries, Keys.BROKER_HOST);
        if (isNamed && isReached) return;
        var members = new LinkedHashMap<>(value(entries, Keys.MEMBERS));
        value(entries, Keys.MEMBER_ADDRESS).ifPresent(own -> members.putIfAbsent(value(entries, Keys.NODE), own));
        var found = LocalMember.of(members, LocalMember::isLocal);
        if (found.isEmpty() || (isNamed && !found.get().getKey().equals(value(entries, Keys.NODE)))) return;
        var source = "its address in members";
        if (!isNamed)
            entries.put(Keys.NODE.name(), read(Keys.NODE, found.get().getKey().name(), source));
        if (isReached) return;
        var member = found.get().getValue();
        // By default, the other members also assume that this node's client port is its member port minus 1.
        var broker = new Address(member.host(), member.port() - 1);
        entries.put(Keys.BROKER_LISTEN.name(), read(Keys.BROKER_LISTEN, broker.toString(), source));
        if (!isDefault(entries, Keys.NAMESRV_LISTEN)) return;
        var port = value(entries, Keys.NAMESRV_LISTEN).orElseThrow().port();
        entries.put(
                Keys.NAMESRV_LISTEN.name(),
                read(Keys.NAMESRV_LISTEN, new Address(member.host(), port).toString(), source));
    }

    private static boolean isDefault(Map<String, Entry> entries, Key<?> key) {
        return Objects.requireNonNull(entries.get(key.name())).source().equals("default");
    }

    private static <T> T value(Map<String, Entry> entries, Key<T> key) {
        @SuppressWarnings("unchecked") // The same key parsed the value.
        var value = (T) Objects.requireNonNull(entries.get(key.name())).value();
        return value;
    }

    private static Entry entry(
            Key<?> key,
            String fileName,
            Map<String, String> file,
            Map<String, String> environment,
            Map<String, String> flags)
            throws ConfigException {
        var fromFlag = layer(key, flags, "flag -D ");
        if (fromFlag != null) return fromFlag;
        var variable = environment.get(key.environmentName());
        if (variable != null) return read(key, variable, "environment " + key.environmentName());
        var fromFile = layer(key, file, "file " + fileName + " ");
        if (fromFile != null) return fromFile;
        return read(key, key.defaultText(), "default");
    }

    /// Returns the key's entry in one source (flags or file), under its name or an alias; null if it is not set
    /// there.
    private static @Nullable Entry layer(Key<?> key, Map<String, String> values, String source) throws ConfigException {
        Entry found = null;
        var own = values.get(key.name());
        if (own != null) found = read(key, own, source + key.name());
        for (var alias : key.aliases()) {
            var text = values.get(alias.name());
            if (text == null) continue;
            var translated = read(key, text, source + alias.name(), alias.translation());
            if (found != null && !found.text().equals(translated.text())) {
                throw new ConfigException(found.source() + " says " + found.text() + " and " + translated.source()
                        + " says " + translated.text() + ": both set " + key.name() + ", keep only one");
            }
            found = translated;
        }
        return found;
    }

    private static Entry read(Key<?> key, String text, String source) throws ConfigException {
        return read(key, text, source, UnaryOperator.identity());
    }

    private static Entry read(Key<?> key, String text, String source, UnaryOperator<String> translation)
            throws ConfigException {
        try {
            var normalized = translation.apply(key.normalize(text));
            return new Entry(key, normalized, source, key.read(normalized));
        } catch (NumberFormatException e) {
            throw new ConfigException(source + " = '" + text + "' (" + key.name() + "): expected a number", e);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(source + " = '" + text + "' (" + key.name() + "): " + e.getMessage(), e);
        }
    }

    /// Returns a copy with the runtime overrides applied: first the cluster-wide ones, then this node's. They take
    /// precedence over all other sources. Unknown keys and keys that need a restart are ignored, since they may
    /// come from a node of another version.
    Configuration with(Map<String, String> cluster, Map<String, String> node) {
        var changed = new LinkedHashMap<>(entries);
        for (var key : Keys.all()) {
            if (!key.isLive()) continue;
            change(changed, key, cluster.get(key.name()), NodeSettings.CLUSTER);
            change(changed, key, node.get(key.name()), NodeSettings.NODE);
        }
        return new Configuration(changed, notes);
    }

    private static void change(Map<String, Entry> entries, Key<?> key, @Nullable String text, String source) {
        if (text == null) return;
        try {
            entries.put(key.name(), read(key, text, source));
        } catch (ConfigException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /// Returns the key's value in `values`, under its name or an alias, in the file's notation; null if it is not
    /// set.
    static @Nullable String text(Key<?> key, Map<String, String> values) throws ConfigException {
        var found = layer(key, values, "");
        return found == null ? null : found.text();
    }

    /// Returns every key's value and source in the form of the HTTP API.
    public List<NodeSettings.Setting> settings() {
        return entries.values().stream()
                .map(entry -> new NodeSettings.Setting(
                        entry.key().name(),
                        entry.text(),
                        entry.source(),
                        entry.key().isLive()))
                .toList();
    }

    public <T> T get(Key<T> key) {
        return value(entries, key);
    }

    /// Returns whether the key was left unset.
    public boolean isDefault(Key<?> key) {
        return isDefault(entries, key);
    }

    /// Returns where the key's value was set, for use in messages.
    public String source(Key<?> key) {
        return entry(key).source();
    }

    private Entry entry(Key<?> key) {
        var entry = entries.get(key.name());
        if (entry == null) throw new IllegalStateException("key " + key + " is not in the catalogue");
        return entry;
    }

    /// Returns notes on the settings that were accepted but have no effect.
    public List<String> notes() {
        return notes;
    }

    /// Returns one line per key with its value and source, followed by the ignored settings.
    public String print() {
        var text = new StringBuilder();
        for (var entry : entries.values()) {
            var line = entry.key().name() + " = " + entry.text();
            text.append(String.format("%-44s # %s%n", line, entry.source()));
        }
        for (var note : notes) text.append("# ").append(note).append(System.lineSeparator());
        return text.toString();
    }

    /// Returns one line per key with its default and description.
    public static String reference() {
        var text = new StringBuilder();
        for (var key : Keys.all()) {
            var names = new ArrayList<String>();
            for (var alias : key.aliases()) names.add(alias.name());
            var also = names.isEmpty() ? "" : " (RocketMQ: " + String.join(", ", names) + ")";
            var line = key.name() + " = " + key.defaultText();
            var live = key.isLive() ? LIVE : "";
            text.append(String.format("  %-36s %s%s%s%n", line, key.meaning(), also, live));
        }
        return text.toString();
    }
}
