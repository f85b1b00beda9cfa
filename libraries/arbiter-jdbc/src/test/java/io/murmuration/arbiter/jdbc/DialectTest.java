package io.murmuration.arbiter.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class DialectTest {

    @Test
    void theManualHasTheTablesThatANodeCreates() throws IOException {
        String manual = Files.readString(
                        Path.of(System.getProperty("murmuration.root", "../.."), "docs/operation/arbiter.md"))
                .replaceAll("\\s+", " ");
        List<String> tables = Pattern.compile("CREATE TABLE (murmuration_[^;]*);")
                .matcher(manual)
                .results()
                .map(found -> "CREATE TABLE IF NOT EXISTS " + found.group(1))
                .toList();
        Matcher other = Pattern.compile("In MariaDB, write `(\\w+)` for `(\\w+)`, and end .*? with `([^`]*)`")
                .matcher(manual);

        assertThat(tables).isEqualTo(Dialect.POSTGRESQL.tables());
        assertThat(other.find()).isTrue();
        assertThat(tables)
                .map(table -> table.replace(other.group(2), other.group(1)) + " " + other.group(3))
                .isEqualTo(Dialect.MARIADB.tables());
    }
}
