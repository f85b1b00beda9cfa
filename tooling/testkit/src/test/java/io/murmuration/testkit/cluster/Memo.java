package io.murmuration.testkit.cluster;

import io.murmuration.consensus.Replicated;
import java.nio.charset.StandardCharsets;

/** A state machine that keeps the last text it received. */
final class Memo implements Replicated.Machine<String, String> {

    static final Replicated.Codec<String, String> CODEC = new Replicated.Codec<>() {
        @Override
        public byte[] encode(String command) {
            return command.getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public String decode(byte[] command) {
            return new String(command, StandardCharsets.UTF_8);
        }

        @Override
        public byte[] encodeAnswer(String answer) {
            return encode(answer);
        }

        @Override
        public String decodeAnswer(byte[] answer) {
            return decode(answer);
        }
    };

    static final Replicated<String, String> REPLICATED = named("memo");

    private String last = "";

    static Replicated<String, String> named(String name) {
        return Replicated.of(name, Memo::new, CODEC);
    }

    @Override
    public String apply(String command) {
        last = command;
        return last;
    }

    @Override
    public String answer(String question) {
        return last;
    }

    @Override
    public byte[] snapshot() {
        return last.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void restore(byte[] snapshot) {
        last = new String(snapshot, StandardCharsets.UTF_8);
    }
}
