package io.murmuration.consensus.durable;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Output;

/**
 * A message of the application, as its serializer has written it.
 *
 * @param trace the context of its sender; empty if there is none
 */
public record Payload(int serializer, String manifest, String trace, Bytes bytes) {

    static final Payload NONE = new Payload(0, "", "", Bytes.EMPTY);

    static Payload read(Input in) {
        return new Payload(in.i4(), in.name(), in.name(), in.value());
    }

    Output write(Output out) {
        return out.i4(serializer).text(manifest).text(trace).value(bytes);
    }
}
