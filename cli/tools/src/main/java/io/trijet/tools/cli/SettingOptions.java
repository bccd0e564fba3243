// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.protocol.edit.ConfigPatch;
import io.trijet.protocol.setting.DeclaredSettings;
import io.trijet.protocol.setting.GroupSettings;
import io.trijet.protocol.setting.Input;
import io.trijet.protocol.setting.Setting;
import io.trijet.protocol.setting.TopicSettings;
import io.trijet.tools.exit.Failure;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/// The options with which a command sets the declared settings of a topic or consumer group.
///
/// The command names `OfTopic` or `OfGroup` as its model transformer, which adds the options, and takes this class as a
/// mixin, which reads them. The cluster checks the ranges.
@Command
final class SettingOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    static final class OfTopic implements IModelTransformer {
        @Override
        public CommandSpec transform(CommandSpec command) {
            return withOptions(command, TopicSettings.ALL);
        }
    }

    static final class OfGroup implements IModelTransformer {
        @Override
        public CommandSpec transform(CommandSpec command) {
            return withOptions(command, GroupSettings.ALL);
        }
    }

    /// Adds the options, unless the command has them: picocli transforms it again for each command above it.
    private static CommandSpec withOptions(CommandSpec command, DeclaredSettings<?> settings) {
        if (command.options().stream().anyMatch(option -> option.userObject() instanceof Setting<?, ?>)) return command;
        for (var setting : settings.all()) if (setting.hasOption()) command.addOption(option(setting));
        return command;
    }

    private static OptionSpec option(Setting<?, ?> setting) {
        var named = OptionSpec.builder(name(setting))
                .userObject(setting)
                .description(setting.text().replace("%", "%%"));
        var typed = switch (setting.type().input()) {
            case Input.Switch _ -> named.type(Boolean.class).negatable(true);
            case Input.WholeNumber _ -> named.type(Integer.class).paramLabel("COUNT");
            case Input.OneOf(var words) ->
                named.type(String.class)
                        .paramLabel("WORD")
                        .completionCandidates(words)
                        .converters(text -> oneOf(words, text));
            case Input.Text text -> named.type(String.class).paramLabel(text.label());
            case Input.Texts texts ->
                named.type(List.class)
                        .auxiliaryTypes(String.class)
                        .splitRegex(",")
                        .paramLabel(texts.label());
        };
        return setting.label().map(typed::paramLabel).orElse(typed).build();
    }

    private static String name(Setting<?, ?> setting) {
        return "--" + setting.key();
    }

    private static String oneOf(List<String> words, String text) {
        if (words.stream().anyMatch(text::equalsIgnoreCase)) return text;
        throw new TypeConversionException("expected one of " + words + " (case-insensitive) but was '" + text + "'");
    }

    /// Returns the value of the setting's option as it was written, or empty if the option was not used.
    Optional<String> given(Setting<?, ?> setting) {
        if (!setting.hasOption()) return Optional.empty();
        Object value = command.findOption(name(setting)).getValue();
        if (!(value instanceof List<?> parts)) return Optional.ofNullable(value).map(Object::toString);
        return parts.isEmpty()
                ? Optional.empty()
                : Optional.of(parts.stream().map(Object::toString).collect(Collectors.joining(",")));
    }

    /// Returns a patch with the given options and nothing else.
    ConfigPatch patch(DeclaredSettings<?> settings) throws Failure {
        var patch = ConfigPatch.NONE;
        for (var setting : settings.all()) {
            var text = given(setting);
            var before = patch;
            if (text.isPresent()) patch = Failure.checked(() -> setting.patch(before, text.get()), hint(setting));
        }
        return patch;
    }

    private static String hint(Setting<?, ?> setting) {
        return switch (setting.type().input()) {
            case Input.Text text ->
                "write " + name(setting) + " " + text.examples().getFirst();
            case Input.Texts texts ->
                "write " + name(setting) + " as " + texts.examples().getFirst();
            case Input.Switch _, Input.WholeNumber _, Input.OneOf _ -> "";
        };
    }
}
