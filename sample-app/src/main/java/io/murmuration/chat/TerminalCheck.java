package io.murmuration.chat;

import java.io.Console;
import java.util.Optional;

/** Detects whether the program runs in a terminal. */
final class TerminalCheck {

    private TerminalCheck() {}

    /** Returns whether input and output are a terminal that can move its cursor. */
    static boolean isInteractive() {
        return !"dumb".equals(System.getenv("TERM"))
                && Optional.ofNullable(System.console())
                        .filter(Console::isTerminal)
                        .isPresent();
    }
}
