// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.edit.client;

import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.AclInfo;
import io.trijet.protocol.body.JsonBody;
import io.trijet.protocol.body.NamedConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.edit.BrokerSelection;
import io.trijet.protocol.edit.ConfigPatch;
import io.trijet.protocol.edit.Difference;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.name.Names;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Writes the outcome of edits with RocketMQ's requests: first the edited configs of groups and topics, then all other
/// edits in their order.
///
/// A config that already has the edit's values is written too. Reads return uncommitted state, so those values may come
/// from an earlier attempt that was never confirmed.
record LegacyWrites(LegacyCalls calls, List<Edit> edits) {
    private static final String USER = "username";
    private static final String SUBJECT = "subject";

    CompletableFuture<Void> write(List<Difference> differences) {
        var groups = ofType(Difference.OfGroup.class, differences);
        var topics = ofType(Difference.OfTopic.class, differences);
        var atOnce = topics.stream()
                .filter(topic -> isCreatedAtOnce(topic, topics.size()))
                .toList();
        return LegacyCalls.sequentially(calls.brokers(), broker -> putGroups(broker, groups))
                .thenCompose(_ -> LegacyCalls.sequentially(atOnce, this::createAtOnce))
                .thenCompose(
                        _ -> LegacyCalls.sequentially(calls.brokers(), broker -> putTopics(broker, topics, atOnce)))
                .thenCompose(_ -> LegacyCalls.sequentially(edits, this::send));
    }

    private static <T> List<T> ofType(Class<T> type, List<Difference> differences) {
        return differences.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /// Returns whether to create a new topic on all shards in one step, using an extra request that Trijet
    /// supports. An interrupted shard-by-shard creation would leave the topic on only some shards, even after a
    /// retry. When several topics are written together, this is done only for FIFO and priority topics.
    private boolean isCreatedAtOnce(Difference.OfTopic topic, int batchSize) {
        var configs = topic.after().values();
        return topic.before().isEmpty()
                && configs.size() > 1
                && configs.size() == calls.brokers().size()
                && Set.copyOf(configs).size() == 1
                && (batchSize == 1 || configs.stream().anyMatch(config -> config.isFifo() || config.hasPriorities()));
    }

    private CompletableFuture<Void> createAtOnce(Difference.OfTopic topic) {
        var first = calls.brokers().getFirst();
        var fields = fields(toWrite(first, topic.before(), topic.after()).orElseThrow())
                .add("trijetIfMissing", true);
        return toBroker(first, RequestCode.UPDATE_AND_CREATE_TOPIC, fields, Response.NO_BODY);
    }

    /// Writes the edited topics to one shard. Topics already sent through `createAtOnce` (`created`) are written
    /// again: RocketMQ applies that request to one broker only, and a producer may have auto-created the topic with
    /// other settings.
    private CompletableFuture<Void> putTopics(
            String broker, List<Difference.OfTopic> topics, List<Difference.OfTopic> created) {
        boolean isFirst = broker.equals(calls.brokers().getFirst());
        var configs = topics.stream()
                .flatMap(topic -> toWrite(broker, topic.before(), topic.after())
                        .map(config -> isFirst && created.contains(topic) ? withoutImmutable(config) : config)
                        .stream())
                .toList();
        return put(
                broker,
                RequestCode.UPDATE_AND_CREATE_TOPIC_LIST,
                "topicConfigList",
                configs,
                topic -> toBroker(broker, RequestCode.UPDATE_AND_CREATE_TOPIC, fields(topic), Response.NO_BODY));
    }

    /// Omits the attributes that RocketMQ accepts only when it creates a topic.
    private static TopicConfig withoutImmutable(TopicConfig topic) {
        var attributes = new TreeMap<>(topic.attributes());
        attributes.keySet().removeAll(Set.of("+queue.type", "+cleanup.policy"));
        return topic.withAttributes(attributes);
    }

    private CompletableFuture<Void> putGroups(String broker, List<Difference.OfGroup> groups) {
        var configs = groups.stream()
                .flatMap(group -> toWrite(broker, group.before(), group.after()).stream())
                .toList();
        return put(
                broker,
                RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST,
                "groupConfigList",
                configs,
                group -> toBroker(
                        broker, RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, Fields.builder(), group.encode()));
    }

    /// Writes the configs in one request, or one by one if the broker does not know that request.
    private <C extends NamedConfig<C>> CompletableFuture<Void> put(
            String broker, int listCode, String member, List<C> configs, Function<C, CompletableFuture<Void>> putOne) {
        if (configs.size() < 2 || calls.isVersion4()) return LegacyCalls.sequentially(configs, putOne);
        var body = Json.writeBytes(
                JsonObject.builder().put(member, configs, JsonBody::toJson).build());
        return calls.send(broker, listCode, Fields.builder(), body).thenCompose(response -> {
            if (response.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED)
                return LegacyCalls.sequentially(configs, putOne);
            calls.requireWritten(response);
            return LegacyCalls.done();
        });
    }

    /// Returns whether an edit sets this config on the shard, or would have created exactly this one.
    private boolean isEdited(String broker, NamedConfig<?> config) {
        return edits.stream().anyMatch(edit -> edit instanceof Edit.Put<?> put && sets(put, broker, config));
    }

    private <C extends NamedConfig<C>> boolean sets(Edit.Put<C> put, String broker, NamedConfig<?> config) {
        return put.initial().getClass().isInstance(config)
                && put.name().equals(config.name())
                && put.brokers().resolve(List.of(broker), calls.brokers()).contains(broker)
                && (put.mode() != Edit.Mode.CREATE_IF_MISSING
                        || config.equals(put.patch().applyTo(put.initial())));
    }

    /// Returns the config to write on a shard, or empty if it is deleted or not edited there. Its attributes are
    /// the changes only: `+name` or `-name`.
    private <C extends NamedConfig<C>> Optional<C> toWrite(
            String broker, SortedMap<String, C> before, SortedMap<String, C> after) {
        var config = after.get(broker);
        if (config == null || (config.equals(before.get(broker)) && !isEdited(broker, config))) return Optional.empty();
        var change = ConfigPatch.between(before.getOrDefault(broker, config.defaults()), config)
                .attributes();
        var attributes = new TreeMap<String, String>();
        change.set().forEach((name, value) -> attributes.put("+" + name, value));
        change.removed().forEach(name -> attributes.put("-" + name, ""));
        return Optional.of(config.withAttributes(attributes));
    }

    private static Fields.Builder fields(TopicConfig topic) {
        var attributes = topic.attributes().entrySet().stream()
                .map(each -> each.getKey().startsWith("-") ? each.getKey() : each.getKey() + "=" + each.getValue())
                .collect(Collectors.joining(","));
        return Fields.builder()
                .add("topic", topic.name())
                .add("defaultTopic", Names.TEMPLATE_TOPIC)
                .add("readQueueNums", topic.readQueues())
                .add("writeQueueNums", topic.writeQueues())
                .add("perm", topic.permission())
                .add("topicFilterType", "SINGLE_TAG")
                .add("topicSysFlag", topic.sysFlag())
                .add("order", topic.ordered())
                .add("attributes", attributes);
    }

    /// Sends an edit that needs no merging with the current state, because its request contains only the changed
    /// values.
    private CompletableFuture<Void> send(Edit edit) {
        return switch (edit) {
            case Edit.PutTopic _, Edit.PutGroup _ -> LegacyCalls.done();
            case Edit.DeleteTopic(var name, var brokers) ->
                delete(brokers, RequestCode.DELETE_TOPIC_IN_BROKER, Fields.of("topic", name));
            case Edit.DeleteGroup(var name, var cleanOffsets, var brokers) ->
                delete(
                        brokers,
                        RequestCode.DELETE_SUBSCRIPTIONGROUP,
                        Fields.of("groupName", name, "cleanOffset", Boolean.toString(cleanOffsets)));
            case Edit.CreateUser(var user) -> toAnyNode(RequestCode.AUTH_CREATE_USER, user.encode(), USER, user.name());
            case Edit.AlterUser(var user) -> toAnyNode(RequestCode.AUTH_UPDATE_USER, user.encode(), USER, user.name());
            case Edit.DeleteUser(var name) -> toAnyNode(RequestCode.AUTH_DELETE_USER, Response.NO_BODY, USER, name);
            case Edit.SetRoles(var name, var roles) ->
                toAnyNode(RequestCode.AUTH_GIVE_ROLES, Response.NO_BODY, USER, name, "roles", String.join(",", roles));
            case Edit.PutAcl(var acl) ->
                toAnyNode(
                        RequestCode.AUTH_CREATE_ACL, new AclInfo(acl).encode(), SUBJECT, AclInfo.subjectOf(acl.user()));
            case Edit.DeleteAcl delete -> deleteAcl(delete);
            case Edit.AlterSettings(var scope, var change) ->
                toAnyNode(RequestCode.CHANGE_SETTINGS, change.encode(), "scope", scope.toString());
        };
    }

    private CompletableFuture<Void> delete(BrokerSelection brokers, int code, Fields fields) {
        return LegacyCalls.sequentially(
                brokers.resolve(List.of(), calls.brokers()),
                broker -> toBroker(broker, code, Fields.builder().addAll(fields), Response.NO_BODY));
    }

    private CompletableFuture<Void> deleteAcl(Edit.DeleteAcl edit) {
        var fields = Fields.builder().add(SUBJECT, AclInfo.subjectOf(edit.name()));
        edit.pattern().ifPresent(pattern -> fields.add("resource", pattern.toString()));
        if (edit.ofDefaults()) fields.add("policyType", "Default");
        return calls.sendToAnyNode(RequestCode.AUTH_DELETE_ACL, fields.build(), Response.NO_BODY)
                .thenAccept(calls::requireWritten);
    }

    private CompletableFuture<Void> toBroker(String broker, int code, Fields.Builder fields, MemorySegment body) {
        return calls.send(broker, code, fields, body).thenAccept(calls::requireWritten);
    }

    private CompletableFuture<Void> toAnyNode(int code, MemorySegment body, String... fields) {
        return calls.sendToAnyNode(code, Fields.of(fields), body).thenAccept(calls::requireWritten);
    }
}
