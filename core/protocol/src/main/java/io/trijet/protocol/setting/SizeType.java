// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.setting;

import io.trijet.protocol.text.Units;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/// A number of bytes, or none. An attribute has up to six digits and a binary unit, or -1. `subject` names the setting
/// in errors.
///
/// A unit is always required, because a misread number would delete messages irreversibly.
record SizeType(String subject) implements AttributeType<OptionalLong> {
    private static final String NONE = "-1";
    private static final Pattern STORED = Pattern.compile("[1-9][0-9]{0,5}[KMGT]iB");
    private static final List<String> UNITS = List.of("KiB", "MiB", "GiB", "TiB");

    @Override
    public Input input() {
        return new Input.Text("SIZE", List.of("10GiB", DEFAULT));
    }

    @Override
    public String expected() {
        return "a size with a unit, such as 500MiB or 10GB, or default";
    }

    /// Parses a size, and rounds it up to fit the attribute: `10GB` becomes `9537MiB`.
    @Override
    public OptionalLong parse(String text) {
        if (text.equals(DEFAULT)) return OptionalLong.empty();
        var error = subject + " must be a number with a unit, such as 500MiB, 10GB or 1.5TiB, or 'default'; was '"
                + text + "'";
        if (text.matches("[0-9. ]*")) throw new IllegalArgumentException(error);
        long bytes;
        try {
            bytes = Units.bytes(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(error, e);
        }
        for (var unit : UNITS) {
            var rounded = decode(Math.ceilDiv(bytes, Units.bytes("1" + unit)) + unit, OptionalLong.empty());
            if (rounded.isPresent()) return rounded;
        }
        throw new IllegalArgumentException(error);
    }

    /// Formats the size in the largest unit that needs no fraction, and none as an empty string.
    @Override
    public String format(OptionalLong value) {
        return value.isPresent() ? Units.BYTES.format(value.getAsLong()) : "";
    }

    @Override
    public String encode(OptionalLong value) {
        return value.isPresent() ? format(value) : NONE;
    }

    @Override
    public OptionalLong decode(String stored, OptionalLong fallback) {
        if (stored.equals(NONE)) return OptionalLong.empty();
        return accepts(stored) ? OptionalLong.of(Units.bytes(stored)) : fallback;
    }

    @Override
    public boolean accepts(String stored) {
        return stored.equals(NONE) || STORED.matcher(stored).matches();
    }

    @Override
    public String advice() {
        return "use a size such as 500MiB, 10GiB or 2TiB, or -1";
    }
}
