// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

/// Formats exceptions as one line, with the location in Trijet's own code.
final class ExceptionText {
    private static final int MAX_FRAMES = 6;

    private ExceptionText() {}

    static String of(Throwable why) {
        return of(why, MAX_FRAMES);
    }

    static String of(Throwable why, int maxFrames) {
        var text = new StringBuilder();
        for (var cause = why; cause != null; cause = cause.getCause()) {
            if (!text.isEmpty()) text.append(" <- ");
            text.append(cause);
            int frames = 0;
            for (var frame : cause.getStackTrace()) {
                if (!frame.getClassName().startsWith("io.trijet")) continue;
                if (frames++ == maxFrames) break;
                text.append(" at ").append(frame.getFileName()).append(':').append(frame.getLineNumber());
            }
        }
        return text.toString().replace('\n', ' ');
    }
}
