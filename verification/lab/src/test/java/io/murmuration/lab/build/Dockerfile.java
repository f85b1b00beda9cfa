package io.murmuration.lab.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Turns a Dockerfile into a shell script that does the same without Docker. This machine stands in
 * for the base images: each stage is a layer over its file system, which ends with the script.
 */
final class Dockerfile {

    private static final String PATH = "/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin";

    /** Makes the file system of a stage, without the user that the Debian package leaves. */
    private static final String STAGE = """
            mkdir -p ROOT ROOT-upper ROOT-work
            mount -t overlay none -o lowerdir=/,upperdir=ROOT-upper,workdir=ROOT-work ROOT
            mount -t tmpfs none ROOT/opt
            mount -t tmpfs none ROOT/run
            mount -t proc none ROOT/proc
            mount --rbind /dev ROOT/dev
            sed -i /^murmuration:/d ROOT/etc/passwd ROOT/etc/group ROOT/etc/shadow ROOT/etc/gshadow""";

    private static final Pattern QUOTED = Pattern.compile("\"([^\"]*)\"");

    /** An instruction, whose lines are joined. */
    record Instruction(String name, String text) {

        /** Returns the words of the exec form. */
        List<String> words() {
            List<String> words = new ArrayList<>();
            Matcher quoted = QUOTED.matcher(text);
            while (quoted.find()) {
                words.add(quoted.group(1));
            }
            return words;
        }
    }

    final List<Instruction> instructions = new ArrayList<>();

    Dockerfile(Path file) throws IOException {
        String text = Files.readString(file).replaceAll("(?m)^#.*\\n", "").replace("\\\n", "");
        for (String line : text.split("\n", -1)) {
            if (!line.isBlank()) {
                String[] parts = line.split(" ", 2);
                instructions.add(new Instruction(parts[0], parts[1].strip()));
            }
        }
    }

    /** Returns the last instruction of this name. */
    Instruction last(String name) {
        return instructions.stream()
                .filter(each -> each.name().equals(name))
                .reduce((one, next) -> next)
                .orElseThrow();
    }

    /**
     * Returns the script. It runs {@code use} in the finished image, as its user and with its
     * environment.
     *
     * @param context the folder of the build
     * @param layers an empty folder
     * @param java whose tools the first base image has
     */
    String script(Path context, Path layers, Path java, String use) {
        StringBuilder script = new StringBuilder("set -euo pipefail\nip link set lo up\nmount -t tmpfs none " + layers);
        String root = "";
        String environment = "";
        for (Instruction each : instructions) {
            String text = each.text();
            String[] words = text.split(" ", -1);
            script.append('\n');
            switch (each.name()) {
                case "FROM" -> {
                    root = layers + "/" + (words.length == 3 ? words[2] : "image") + "/root";
                    environment = words.length == 3 ? "PATH=" + java.resolve("bin") + ":" + PATH : "PATH=" + PATH;
                    script.append(STAGE.replace("ROOT", root));
                }
                case "ADD" -> script.append("tar -xzf " + context + "/" + words[0] + " -C " + root + words[1]);
                case "COPY" -> {
                    String from = layers + "/" + words[0].replace("--from=", "") + "/root" + words[1];
                    script.append("cp -aT " + from + " " + root + words[2]);
                }
                case "RUN" ->
                    script.append("chroot " + root + " env -i " + environment + " /bin/sh -ec '" + text + "'");
                case "ENV" -> environment += " " + text;
                default -> script.append("# ").append(each.name());
            }
        }
        String user = "setpriv --reuid=" + last("USER").text().replace(":", " --regid=") + " --clear-groups";
        String folder = last("WORKDIR").text();
        return script + "\nchroot " + root + " " + user + " env -i " + environment + " /bin/bash -c 'cd " + folder
                + "; " + use + "'\n";
    }
}
