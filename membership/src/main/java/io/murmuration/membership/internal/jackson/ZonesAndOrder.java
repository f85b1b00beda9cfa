package io.murmuration.membership.internal.jackson;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.datatype.jsr310.ser.ZonedDateTimeSerializer;
import java.io.IOException;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Keeps the zone of a time and the order of a set. A mapper without this module can read what it
 * writes. Akka creates it by its name in {@code murmuration-jackson.conf}.
 */
public final class ZonesAndOrder extends SimpleModule {

    private static final long serialVersionUID = 1;

    public ZonesAndOrder() {
        addAbstractTypeMapping(Set.class, LinkedHashSet.class);
        // Jackson's own feature for zones would overrule the pattern of a @JsonFormat.
        addSerializer(ZonedDateTime.class, new ZonedDateTimeSerializer(DateTimeFormatter.ISO_ZONED_DATE_TIME));
        addKeySerializer(ZonedDateTime.class, new JsonSerializer<>() {
            @Override
            public void serialize(ZonedDateTime key, JsonGenerator json, SerializerProvider provider)
                    throws IOException {
                json.writeFieldName(DateTimeFormatter.ISO_ZONED_DATE_TIME.format(key));
            }
        });
    }
}
