// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.tools.apply.WantedState.Section;
import io.trijet.tools.apply.YamlValue.Member;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// The location in the files of each name of a section and each of its values, for errors that are only found by
/// comparing with the cluster.
///
/// Filled while the files are read, by one thread.
final class Places {
    private record Name(Section section, String name) {}

    private final Map<Name, Member> members = new HashMap<>();

    private final Map<Section, Place> sections = new EnumMap<>(Section.class);

    void addSection(Section section, Place place) {
        sections.putIfAbsent(section, place);
    }

    /// Returns the first location of a section, which must occur in the files.
    Place of(Section section) {
        return Objects.requireNonNull(sections.get(section));
    }

    /// Records where a resource is defined in the YAML files. Returns the location of an earlier definition of the
    /// same resource, if there is one.
    Optional<Place> add(Section section, Member member) {
        return Optional.ofNullable(members.putIfAbsent(new Name(section, member.key()), member))
                .map(Member::place);
    }

    /// Returns where the named resource is defined. It must occur in the YAML files.
    Place of(Section section, String name) {
        return member(section, name).place();
    }

    /// Returns where one setting of a resource is written in the YAML files. If the setting is absent, returns the
    /// resource's own location.
    Place of(Section section, String name, String key) {
        return member(section, name).value().members("", new FileErrors()).stream()
                .filter(member -> member.key().equals(key))
                .map(member -> member.value().place())
                .findFirst()
                .orElseGet(() -> of(section, name));
    }

    private Member member(Section section, String name) {
        return Objects.requireNonNull(members.get(new Name(section, name)), name);
    }
}
