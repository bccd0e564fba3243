// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.config.RocketKeys.Treatment;
import io.trijet.protocol.config.ConfigText;
import io.trijet.protocol.config.ConfigText.Comment;
import io.trijet.protocol.config.ConfigText.Setting;
import io.trijet.protocol.config.WrittenValue;
import io.trijet.protocol.text.BooleanWords;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A node's configuration file, converted from that of a RocketMQ broker or name server. Owned by one conversion.
///
/// Each line that applies is rewritten in place with the node's own key. The others become comments with the reason;
/// those that need a decision begin with `TO_DO`. Secrets are omitted.
final class ConvertedFile {
    static final String TO_DO = "# To do: ";
    private static final String OMITTED = "(omitted)";
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cntrl}&&[^\\t]]");

    private final KeyNames names = new KeyNames();
    private final Map<String, Key<?>> keys = new HashMap<>();
    private final Map<String, Key.Alias> aliases = new HashMap<>();
    private final RocketFile old;
    /// The reasons why a node would reject converted values, by key.
    private final Map<String, String> rejected;

    private final Map<String, String> written = new LinkedHashMap<>();
    private final List<String> lines = new ArrayList<>();
    /// Whether the current line is between `<!--` and `-->`, like the licence in some of RocketMQ's examples.
    private boolean isInXmlComment;

    private ConvertedFile(ConfigText text, Map<String, String> rejected) {
        this.rejected = rejected;
        old = new RocketFile(text);
        for (var key : Keys.all()) {
            keys.put(key.name(), key);
            for (var alias : key.aliases()) {
                keys.put(alias.name(), key);
                aliases.put(alias.name(), alias);
            }
        }
        for (var line : text.lines()) {
            switch (line) {
                case Comment(var remark) ->
                    lines.add(RocketSecrets.mayBeIn(line) ? "# (omitted: this comment may contain a secret)" : remark);
                case Setting setting -> add(setting);
            }
        }
    }

    static String of(ConfigText text) {
        var draft = new ConvertedFile(text, Map.of());
        var file = new ConvertedFile(text, RejectedValues.among(draft.written));
        file.lines.addAll(MissingKeys.lines(file.old, file.written));
        return file.lines.stream().collect(Collectors.joining("\n", "", "\n"));
    }

    private void add(Setting setting) {
        var name = names.canonical(setting.name());
        var value = WrittenValue.plain(setting.value());
        if (name.isEmpty()) addUnknown(setting);
        else if (!value.equals(old.value(name.get()))) comment(setting, "a later line overrides it");
        else if (value.isEmpty()) comment(setting, "it has no value");
        else
            treatment(name.get(), value)
                    .ifPresentOrElse(
                            treatment -> apply(treatment, setting, name.get()),
                            () -> translate(setting, name.get(), setting.value()));
    }

    /// Reports an unknown key without its value, which may be the secret of a plug-in or of a mistyped key. A line
    /// that does not look like a setting may be the rest of a secret, so it is not shown at all.
    private void addUnknown(Setting setting) {
        var name = setting.name();
        boolean isSetting = name.matches("[A-Za-z][\\w.-]*") && !setting.value().matches("=*");
        if (isInXmlComment || name.startsWith("<!--")) isInXmlComment = !(name + setting.value()).endsWith("-->");
        else if (isSetting) toDo(new Setting(name, OMITTED), names.unknown(name));
        else lines.add(TO_DO + "check the original line here, which is not a known key with a value");
    }

    /// Returns how a setting is converted in view of the whole file; empty if its key is a node's, or an alias.
    private Optional<Treatment> treatment(String name, String value) {
        boolean isBoolean = BooleanWords.read(value).isPresent();
        return switch (name) {
            case "brokerRole" -> role();
            case "enableDLegerCommitLog", "enableControllerMode" -> {
                if (!isBoolean) yield Optional.of(new Treatment.Rejected("expected true or false"));
                yield old.isOn(name)
                        ? replaced(Keys.MODE, "raft")
                        : ignored("brokerRole or another key determines the mode");
            }
            case "dLegerGroup", "dLegerPeers", "dLegerSelfId" -> {
                if (!old.isOn("enableDLegerCommitLog") && !old.has(Keys.MODE.name()))
                    yield ignored("enableDLegerCommitLog is not true");
                yield name.equals("dLegerGroup") && old.has("brokerName")
                        ? ignored("brokerName names the log")
                        : RocketKeys.treatment(name, value);
            }
            case "controllerAddr" -> ignored("in mode raft the nodes elect their own leader");
            case "enableControllerInNamesrv",
                    "controllerDLegerGroup",
                    "controllerDLegerPeers",
                    "controllerDLegerSelfId",
                    "controllerStorePath" ->
                value.equalsIgnoreCase("false") || old.failoverKey().isPresent()
                        ? ignored("nodes need no controller")
                        : Optional.of(
                                new Treatment.Rejected("nodes need no controller: convert the brokers' files instead"));
            case "authenticationEnabled", "authorizationEnabled" ->
                !old.isOn(name) && old.checksUsers()
                        ? Optional.of(
                                new Treatment.Rejected("a node checks both users and their permissions, or neither"))
                        : Optional.empty();
            case "initAuthenticationUser" ->
                old.checksUsers() ? ignored("first-user-file replaces it") : RocketKeys.treatment(name, value);
            case "bindAddress" -> brokerListen().or(() -> RocketKeys.treatment(name, value));
            case "listenPort" -> {
                if (value.equals("0")) yield ignored("a node needs a fixed port, and uses its default");
                yield old.isOfBroker()
                        ? brokerListen()
                        : replaced(
                                Keys.NAMESRV_LISTEN,
                                (old.has("bindAddress") ? old.value("bindAddress") : "0.0.0.0") + ":" + value);
            }
            default -> RocketKeys.treatment(name, value);
        };
    }

    /// Converts a broker's host and port to one key, if the file gives both. A separate `broker-port` would
    /// override any port that the operator later writes in `broker-listen`.
    private Optional<Treatment> brokerListen() {
        var port = old.value("listenPort");
        if (!old.isOfBroker() || !port.matches("[1-9][0-9]*")) return Optional.empty();
        if (old.has("bindAddress")) return replaced(Keys.BROKER_LISTEN, old.value("bindAddress") + ":" + port);
        return old.has("brokerIP1") && !old.hasNodeAddress()
                ? replaced(Keys.BROKER_LISTEN, "0.0.0.0:" + port)
                : Optional.empty();
    }

    /// Converts the role. RocketMQ also uses `ASYNC_MASTER` for a broker without slaves, and a slave's file does
    /// not say whether its master waits for it; `MissingKeys` asks about both.
    private Optional<Treatment> role() {
        if (old.failoverKey().isPresent()) return ignored(old.failoverKey().get() + " determines the mode");
        if (old.hasRole("SLAVE")) return replaced(Keys.MODE, "sync");
        boolean isAlone = old.hasRole("ASYNC_MASTER") && !old.has(Keys.MEMBERS.name());
        return isAlone ? replaced(Keys.MODE, "single") : Optional.empty();
    }

    private static Optional<Treatment> ignored(String reason) {
        return Optional.of(new Treatment.Ignored(reason));
    }

    private static Optional<Treatment> replaced(Key<?> key, String value) {
        return Optional.of(new Treatment.Replaced(key.name(), value, ""));
    }

    private void apply(Treatment treatment, Setting setting, String name) {
        switch (treatment) {
            case Treatment.Ignored(var reason) -> comment(setting, reason);
            case Treatment.Differing(var _, var advice) -> toDo(setting, advice);
            case Treatment.Rejected(var advice) -> toDo(setting, advice);
            case Treatment.Replaced(var key, var value, var _) -> translate(setting, key, value);
            case Treatment.Capped(var max) -> {
                toDo(setting, "the maximum is " + max + "; check that it is enough");
                translate(setting, name, max);
            }
        }
    }

    private void translate(Setting setting, String name, String text) {
        var key = Objects.requireNonNull(keys.get(name));
        if (CONTROL.matcher(text).find() || RocketSecrets.areInValue(WrittenValue.plain(text))) {
            toDo(setting, "a backslash or a missing line break has damaged this value: set " + key + " yourself");
            return;
        }
        try {
            var normalized = key.normalize(text);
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

    private void write(Setting setting, Key<?> key, String value) {
        var reason = rejected.get(key.name());
        if (reason != null) {
            toDo(setting, "choose a value for " + key + ", or keep its default: " + reason);
            return;
        }
        var before = written.putIfAbsent(key.name(), value);
        if (before == null) lines.add(key.name() + " = " + quoted(value.replace("\\", "\\\\")));
        else if (before.equals(value)) comment(setting, "already covered by " + key.name() + " above");
        else toDo(setting, key.name() + " is already set to " + before + " above: keep only one");
    }

    /// Quotes a value that contains a `#` that would start a comment.
    private static String quoted(String value) {
        return value.matches("(?s).*(^|\\s)#.*") ? "\"" + value + "\"" : value;
    }

    private void comment(Setting setting, String reason) {
        lines.add("# " + shown(setting) + ": " + reason);
    }

    private void toDo(Setting setting, String what) {
        lines.add(TO_DO + shown(setting) + ": " + what);
    }

    /// Returns a setting as text for a comment, which an escaped line break in the value must not end.
    private static String shown(Setting setting) {
        var value = RocketSecrets.mayBeIn(setting) ? OMITTED : WrittenValue.plain(setting.value());
        return setting.name() + " = " + CONTROL.matcher(value).replaceAll("?");
    }
}
