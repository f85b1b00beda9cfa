package io.murmuration.arbiter.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nothing here connects. The lab has the contract of all arbiters, on real databases. */
class JdbcProviderTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            jdbc:postgresql://me:HIDDEN@db/shop       | has an invalid URL
            jdbc:postgresql://db?password=HIDDEN      | has an invalid URL
            jdbc:unknown://db/shop?password=HIDDEN    | add the driver
            """)
    void aUrlThatNoDriverTakesIsRefusedWithoutItsPassword(String url, String advice) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> JdbcProvider.open(url))
                .withMessageContaining(advice)
                .withMessageNotContaining("HIDDEN")
                .withNoCause();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            jdbc:mariadb://me:HID/DEN@db/shop | bad port: HID | bad port: ***
            jdbc:mariadb://db/shop;password=HID;user=x | unknown shop;password=HID | unknown shop;password=***
            datasource | no driver for jdbc:h2:shop;PASSWORD=HID | no driver for jdbc:h2:shop
            """)
    void whatADriverQuotesOfAPasswordIsTakenOut(String url, String said, String shown) {
        JdbcArbiter arbiter = new JdbcArbiter(new Database(url, Connector.atDataSource(() -> {
            throw new SQLException("no connection", new IllegalStateException(said));
        })));

        assertThatIOException()
                .isThrownBy(() -> arbiter.read("r"))
                .withMessageContaining("(no connection; " + shown + ")")
                .withNoCause();
    }

    @Test
    void anArbiterNamesItsDatabaseWithoutThePassword() {
        assertThat(JdbcProvider.open("jdbc:postgresql://db/shop?password=HIDDEN")
                        .locate("f"))
                .isEqualTo("f in jdbc:postgresql://db/shop");
    }
}
