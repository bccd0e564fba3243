// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import java.util.Collection;

/// Finds the known word that a misspelt one stands for. Pure.
final class NearestWord {
    private NearestWord() {}

    /// Says what was meant, or else what there is.
    static String hint(String word, Collection<String> known) {
        var nearest = "";
        int least = Math.max(2, word.length() / 3) + 1;
        for (var candidate : known) {
            int distance = distance(word, candidate);
            if (distance >= least) continue;
            least = distance;
            nearest = candidate;
        }
        return nearest.isEmpty() ? "there are " + String.join(", ", known) : "did you mean '" + nearest + "'?";
    }

    /// Letters to insert, delete or replace to make one of the other (Levenshtein).
    private static int distance(String one, String other) {
        var row = new int[other.length() + 1];
        for (int j = 0; j < row.length; j++) row[j] = j;
        for (int i = 1; i <= one.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j < row.length; j++) {
                int replaced = diagonal + (one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(replaced, 1 + Math.min(row[j], row[j - 1]));
            }
        }
        return row[other.length()];
    }
}
