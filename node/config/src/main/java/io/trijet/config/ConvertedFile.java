// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.config.RocketKeys.Treatment;
import io.trijet.protocol.config.ConfigText;
import io.trijet.protocol.config.ConfigText.Comment;
import io.trijet.protocol.config.ConfigText.Setting;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// A node's configuration file, converted from that of a RocketMQ broker or name server.
///
/// Each line that applies is rewritten in place with the node's own key. The others become comments with the reason;
/// those that need a decision begin with `TO_DO`.
final class ConvertedFile {
    static final String TO_DO = "# To do: ";

    private final KeyNames names = new KeyNames();
    private final Map<String, Key<?>> keys = new HashMap<>();
    private final Map<String, Key.Alias> aliases = new HashMap<>();
    /// The settings of the RocketMQ file, by case-insensitive name.
    private final Map<String, String> old = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    private final Map<String, String> written = new HashMap<>();
    private final List<String> lines = new ArrayList<>();

    private ConvertedFile(ConfigText text) {
        for (var key : Keys.all()) {
            keys.put(key.name(), key);
            for (var alias : key.aliases()) {
                keys.put(alias.name(), key);
                aliases.put(alias.name(), alias);
            }
        }
        text.settings().forEach(setting -> old.put(setting.name(), setting.value()));
    }

    static String of(ConfigText text) {
        var file = new ConvertedFile(text);
        for (var line : text.lines()) {
            switch (line) {
                case Comment(var remark) -> file.lines.add(remark);
                case Setting setting -> file.add(setting);
            }
        }
        file.addAddresses();
        return file.lines.stream().collect(Collectors.joining("\n", "", "\n"));
    }

    private void add(Setting setting) {
        var spelled = names.canonical(setting.name());
        if (spelled.isEmpty()) {
            toDo(setting, names.unknown(setting.name()));
            return;
        }
        var treatment = RocketKeys.treatment(spelled.get(), setting.value());
        if (treatment.isEmpty()) {
            translate(setting, spelled.get());
            return;
        }
        switch (treatment.get()) {
            case Treatment.Ignored(var reason) -> comment(setting, reason);
            case Treatment.Rejected(var advice) -> toDo(setting, advice);
            case Treatment.Replaced(var key, var value, var _) -> translate(new Setting(key, value), key);
        }
    }

    private void translate(Setting setting, String name) {
        var key = Objects.requireNonNull(keys.get(name));
        boolean isOfNameServer = name.equals("listenPort") && !isOfBroker();
        if (isOfNameServer) write(setting, Keys.NAMESRV_LISTEN, "0.0.0.0:" + setting.value());
        else if (name.equals("brokerRole") && old.containsKey("enableDLegerCommitLog"))
            comment(setting, "enableDLegerCommitLog determines the mode");
        else if (isAlone(name, setting)) write(setting, key, "single");
        else translate(setting, key, name);
    }

    private void translate(Setting setting, Key<?> key, String name) {
        try {
            var normalized = key.normalize(setting.value());
            var alias = aliases.get(name);
            var value = alias == null ? normalized : alias.translation().apply(normalized);
            key.read(value);
            write(setting, key, value);
        } catch (NumberFormatException _) {
            toDo(setting, "expected a number");
        } catch (IllegalArgumentException e) {
            toDo(setting, String.valueOf(e.getMessage()));
        }
    }

    /// Returns whether the setting describes a standalone broker. RocketMQ also uses the role `ASYNC_MASTER` for a
    /// broker without slaves.
    private boolean isAlone(String name, Setting setting) {
        return name.equals("brokerRole")
                && setting.value().toUpperCase(Locale.ROOT).contains("ASYNC_MASTER")
                && !old.containsKey("members");
    }

    private boolean isOfBroker() {
        return old.keySet().stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .anyMatch(name -> name.startsWith("broker") || name.startsWith("storepath"));
    }

    private void write(Setting setting, Key<?> key, String value) {
        var before = written.putIfAbsent(key.name(), value);
        if (before == null) lines.add(key.name() + " = " + quoted(value));
        else if (before.equals(value)) comment(setting, "said above");
        else toDo(setting, key.name() + " is already set to " + before + " above: keep only one");
    }

    /// Quotes a value that contains a `#` that would start a comment; otherwise escapes its backslashes.
    private static String quoted(String value) {
        return value.matches("(?s).*(^|\\s)#.*") ? "\"" + value + "\"" : value.replace("\\", "\\\\");
    }

    private void comment(Setting setting, String reason) {
        lines.add("# " + setting.name() + " = " + setting.value() + ": " + reason);
    }

    private void toDo(Setting setting, String what) {
        lines.add(TO_DO + setting.name() + " = " + setting.value() + ": " + what);
    }

    /// Adds listen addresses, or a comment on how to set them. RocketMQ listens on all interfaces, whereas a
    /// standalone node listens only on loopback by default.
    private void addAddresses() {
        if (written.containsKey(Keys.MEMBERS.name()) || written.containsKey(Keys.BROKER_LISTEN.name())) return;
        var port = written.getOrDefault(Keys.LISTEN_PORT.name(), "10911");
        lines.add("");
        if (written.containsKey(Keys.BROKER_HOST.name())) {
            lines.add("# Listen on all addresses of this machine, as RocketMQ does.");
            lines.add("broker-listen = 0.0.0.0:" + port);
            if (!written.containsKey(Keys.NAMESRV_LISTEN.name())) lines.add("namesrv-listen = 0.0.0.0:9876");
        } else {
            lines.add("# Only local programs can reach the node. For remote clients, set its address:");
            lines.add("# broker-listen = HOST:" + port);
            lines.add("# namesrv-listen = HOST:9876");
        }
    }
}
