// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.config.ConfigText;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.resolver.Resolver;

/// One value of a YAML file, with its location.
///
/// Scalars are kept as the strings that were written, so a topic called `no` or `007` keeps its name. Callers that
/// expect a number parse it.
record YamlValue(String file, Node node) {
    private static final String MERGE = "<<";

    /// One member of a mapping. `place` is that of its key.
    record Member(String key, Place place, YamlValue value) {}

    /// The documents of a file. Throws with the place of what is no YAML.
    static List<YamlValue> documents(String file, String text) throws Failure {
        var options = new LoaderOptions();
        options.setCodePointLimit(Integer.MAX_VALUE);
        // Many topics may share one anchor. Aliases are never expanded here, so they cannot multiply.
        options.setMaxAliasesForCollections(Integer.MAX_VALUE);
        var documents = new ArrayList<YamlValue>();
        try {
            // Not by `Yaml`, which needs java.beans: the package's Java runtime does without.
            var composer = new Composer(new ParserImpl(new StreamReader(text), options), new Resolver(), options);
            while (composer.checkNode()) documents.add(new YamlValue(file, composer.getNode()));
        } catch (MarkedYAMLException e) {
            throw failure(place(file, e.getProblemMark()) + ": " + e.getProblem(), e);
        } catch (YAMLException e) {
            throw failure(file + ": " + e.getMessage(), e);
        }
        return documents;
    }

    private static Failure failure(String what, Exception cause) {
        return new Failure(ExitCode.CONFIGURATION, what, "nothing was changed", cause);
    }

    Place place() {
        return place(file, node.getStartMark());
    }

    private static Place place(String file, Mark mark) {
        return new Place(file, mark.getLine() + 1, mark.getColumn() + 1);
    }

    /// True if nothing stands there, or `null`.
    boolean isNothing() {
        return node instanceof ScalarNode && node.getTag().equals(Tag.NULL);
    }

    /// True for a tag such as `!vault` or `!env`, which only another program can resolve.
    boolean hasLocalTag() {
        return node.getTag().getValue().startsWith("!");
    }

    /// Empty if it is a list, a mapping or nothing.
    Optional<String> text() {
        return node instanceof ScalarNode scalar && !isNothing() ? Optional.of(scalar.getValue()) : Optional.empty();
    }

    /// The texts of a list, or those between the commas of the one that stands there instead. Empty if there is
    /// anything else.
    Optional<List<String>> texts() {
        if (text().isPresent()) return Optional.of(List.of(text().get().split(" *, *", -1)));
        if (!(node instanceof SequenceNode list)) return Optional.empty();
        var texts = new ArrayList<String>();
        for (var element : list.getValue()) new YamlValue(file, element).text().ifPresent(texts::add);
        return texts.size() == list.getValue().size() ? Optional.of(texts) : Optional.empty();
    }

    /// The members of a mapping, each key once; none if nothing stands there.
    ///
    /// A merge key (`<<: *usual`, or a list of aliases) adds the members that the mapping lacks. Of several merged
    /// mappings the earlier one wins.
    List<Member> members(String expected, FileErrors faults) {
        var members = new LinkedHashMap<String, Member>();
        var visited = Collections.newSetFromMap(new IdentityHashMap<Node, Boolean>());
        var waiting = new ArrayDeque<YamlValue>();
        if (!isNothing()) waiting.push(this);
        while (!waiting.isEmpty()) {
            var next = waiting.pop();
            if (!visited.add(next.node)) continue;
            var merged = new ArrayList<YamlValue>();
            for (var member : next.ownMembers(expected, faults)) {
                if (member.key().equals(MERGE)) merged.addAll(member.value().merged());
                else members.putIfAbsent(member.key(), member);
            }
            merged.reversed().forEach(waiting::push);
        }
        return List.copyOf(members.values());
    }

    /// The mappings that this value of a merge key names.
    private List<YamlValue> merged() {
        return node instanceof SequenceNode list
                ? list.getValue().stream()
                        .map(each -> new YamlValue(file, each))
                        .toList()
                : List.of(this);
    }

    private List<Member> ownMembers(String expected, FileErrors faults) {
        var members = new ArrayList<Member>();
        if (!(node instanceof MappingNode mapping)) {
            faults.add(place(), "expected " + expected + (node instanceof SequenceNode ? ", not a list" : ""));
            return members;
        }
        Map<String, Place> seen = new HashMap<>();
        for (var tuple : mapping.getValue()) {
            var key = new YamlValue(file, tuple.getKeyNode());
            var value = new YamlValue(file, tuple.getValueNode());
            if (!(key.node instanceof ScalarNode name)) {
                faults.add(key.place(), "a key must be a single word");
                continue;
            }
            if ((name.getValue() + value.text().orElse("")).indexOf(ConfigText.REPLACEMENT) >= 0)
                faults.add(key.place(), "this line is not UTF-8: save the file as UTF-8");
            var before = name.getValue().equals(MERGE) ? null : seen.putIfAbsent(name.getValue(), key.place());
            if (before != null)
                faults.add(key.place(), "'" + name.getValue() + "' is already defined on line " + before.line());
            else members.add(new Member(name.getValue(), key.place(), value));
        }
        return members;
    }
}
