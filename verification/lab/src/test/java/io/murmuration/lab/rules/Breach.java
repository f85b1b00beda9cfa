package io.murmuration.lab.rules;

/** One place where source breaks a rule, and what to do about it. */
record Breach(String file, long line, String advice) {

    @Override
    public String toString() {
        return file + ":" + line + ": " + advice;
    }
}
