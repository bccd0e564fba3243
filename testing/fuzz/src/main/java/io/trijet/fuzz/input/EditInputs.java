// SPDX-License-Identifier: Apache-2.0
package io.trijet.fuzz.input;

import io.trijet.protocol.EditRequest;
import io.trijet.protocol.Frame;
import io.trijet.protocol.Previews;
import io.trijet.protocol.RequestEncoder;
import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.ResourcePattern;
import io.trijet.protocol.body.AclInfo;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.SettingsChange;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.body.UserInfo;
import io.trijet.protocol.edit.BrokerSelection;
import io.trijet.protocol.edit.ConfigPatch;
import io.trijet.protocol.edit.Difference;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.edit.EditJson;
import io.trijet.protocol.edit.ExpectedState;
import io.trijet.protocol.edit.PreviewJson;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.MalformedJsonException;
import io.trijet.protocol.name.SettingScope;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/// Well-formed edits, and the fuzz targets for the decoders of edits and previews.
public final class EditInputs {
    private static final List<Edit> EDITS = List.of(
            new Edit.PutTopic(
                    TopicConfig.of("T", 4, 6),
                    ConfigPatch.NONE.with(ConfigPatch.QUEUES, 2).withAttribute("reserve.time", "1"),
                    Edit.Mode.CREATE_OR_ALTER,
                    BrokerSelection.PRESENT),
            new Edit.PutGroup(
                    GroupConfig.named("G"),
                    ConfigPatch.allOf(GroupConfig.named("G")).withoutAttribute("a"),
                    Edit.Mode.CREATE_IF_MISSING,
                    BrokerSelection.ALL),
            new Edit.DeleteTopic("U", BrokerSelection.of("broker-a")),
            new Edit.DeleteGroup("H", true, BrokerSelection.ALL),
            new Edit.CreateUser(new UserInfo("ann", Optional.of("s"), Optional.of(true), Optional.empty())),
            new Edit.AlterUser(new UserInfo("ann", Optional.empty(), Optional.of(true), Optional.of(true))),
            new Edit.PutAcl(new Acl(
                    "Role:dev", List.of(AclInfo.entry("Topic:T", List.of("Pub"), List.of(), "Allow")), List.of())),
            new Edit.SetRoles("ann", List.of("dev")),
            new Edit.DeleteAcl("ann", ResourcePattern.of("Topic:a*"), true),
            new Edit.DeleteUser("bob"),
            new Edit.AlterSettings(
                    new SettingScope(SettingScope.Kind.USER, "ann"),
                    new SettingsChange(new TreeMap<>(Map.of("quota-in", "1/s")), List.of("quota-out"))));

    private EditInputs() {}

    /// Returns requests that together have every kind of edit.
    static List<Frame> requests() {
        var unguarded =
                EDITS.stream().filter(edit -> edit instanceof Edit.OfConfig<?>).toList();
        return List.of(
                RequestEncoder.frame(new EditRequest.PreviewEdits(EDITS)),
                RequestEncoder.frame(new EditRequest.ApplyEdits(unguarded, ExpectedState.ANY)));
    }

    public static FuzzTarget edit() {
        return target(EditJson::read, EditJson::write, EDITS);
    }

    public static FuzzTarget preview() {
        var preview = Previews.of(
                List.of("a"),
                List.of(
                        new Difference.OfTopic(
                                "T", new TreeMap<>(Map.of("a", TopicConfig.of("T", 1, 6))), new TreeMap<>()),
                        new Difference.OfGroup(
                                "G", new TreeMap<>(), new TreeMap<>(Map.of("a", GroupConfig.named("G")))),
                        new Difference.OfValues("settings:cluster", new TreeMap<>(Map.of("k", "v")), new TreeMap<>())));
        return target(PreviewJson::readPreview, PreviewJson::write, List.of(preview));
    }

    private static <T> FuzzTarget target(
            Function<JsonObject, T> read, Function<T, JsonObject> write, List<T> examples) {
        return new CodecAttack<>(
                bytes -> {
                    try {
                        return Optional.of(read.apply(Json.readObject(bytes)));
                    } catch (MalformedJsonException _) {
                        return Optional.empty();
                    }
                },
                write.andThen(Json::writeBytes),
                examples);
    }
}
