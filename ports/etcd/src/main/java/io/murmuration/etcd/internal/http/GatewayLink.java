package io.murmuration.etcd.internal.http;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.etcd.internal.call.Link;
import io.murmuration.etcd.internal.call.Method;
import io.murmuration.http.internal.Exchange;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A call of the JSON gateway. The body has the requests as JSON objects, one after the other. Each
 * response of a stream is a line, and a chunk, of its own.
 */
final class GatewayLink extends HttpLink {

    private static final Map<String, String> JSON = Map.of("Content-Type", "application/json");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(.)");
    private static final JsonFormat.Parser PARSER = JsonFormat.parser();
    private static final JsonFormat.Printer PRINTER =
            JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

    /** Base64 takes a third more. */
    private final JsonObjects objects = new JsonObjects(MESSAGE_BYTES / 2 * 3, this::take);

    private boolean any;
    private boolean hasHead;

    /** Whether the last piece has ended within an array. */
    private boolean isInArray;

    GatewayLink(Port port, Exchange http, Method method) {
        super(port, http, method);
        // A client that closes its half of the connection has given its call up.
        http.connection.channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, false);
    }

    @Override
    void parse(byte[] part) {
        objects.add(part);
    }

    @Override
    void parseEnd() {
        objects.end();
        if (!any && !call.method().manyRequests()) {
            received(call.method().prototype(), 0);
        }
    }

    private void take(String json) {
        Message.Builder request = call.method().prototype().newBuilderForType();
        try {
            merge(json.contains("\\") && hasBase64Only() ? withoutLineEnds(json) : json, request);
        } catch (InvalidProtocolBufferException e) {
            String why = String.valueOf(e.getMessage());
            throw new EtcdException(Code.INVALID_ARGUMENT, why.substring(0, Math.min(why.length(), 200)));
        }
        any = true;
        received(request.build(), 0);
    }

    /** Of the other texts in requests, none may have the end of a line. */
    private boolean hasBase64Only() {
        return !call.method().name().contains(".Auth/") || call.method().name().endsWith("Permission");
    }

    /** Go's decoder of base64 skips the ends of lines, which the program {@code base64} prints. */
    private static String withoutLineEnds(String json) {
        return ESCAPE.matcher(json).replaceAll(escape -> "nr".contains(escape.group(1)) ? "" : "$0");
    }

    /**
     * etcd ignores unknown fields, and refuses unknown names in enums. The parser ignores both or
     * neither.
     */
    private static void merge(String json, Message.Builder request) throws InvalidProtocolBufferException {
        try {
            PARSER.merge(json, request);
        } catch (InvalidProtocolBufferException e) {
            if (!String.valueOf(e.getMessage()).startsWith("Cannot find field")) {
                throw e;
            }
            PARSER.ignoringUnknownFields().merge(json, request.clear());
        }
    }

    @Override
    public @Nullable String metadata(String name) {
        String value = http.header("grpc-metadata-" + name);
        return value == null && name.equals("authorization") ? http.header(name) : value;
    }

    @Override
    void write(Message piece, long wholeBytes, boolean first, boolean last) {
        String json = print(piece);
        if (call.method().manyResponses()) {
            send(200, "{\"result\":" + json + "}\n", false);
        } else {
            send(200, first && last ? json : joined(json, first, last), first && last);
        }
    }

    private static String print(Message response) {
        try {
            String json = PRINTER.print(response);
            // The printer escapes these for HTML, and some clients search the text for keys in
            // base64.
            return json.contains("\\u003d") ? json.replaceAll("(?<!\\\\)\\\\u003d|\\G\\\\u003d", "=") : json;
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns a piece as it continues those before it: see {@link Link#sendPiece}. */
    private String joined(String json, boolean first, boolean last) {
        String fields = json.substring(1, json.length() - 1);
        if (first) {
            return "{" + fields;
        } else if (last) {
            return (isInArray ? "]" : "") + (fields.isEmpty() ? "" : ",") + fields + "}";
        }
        String elements = "," + fields.substring(isInArray ? fields.indexOf('[') + 1 : 0, fields.length() - 1);
        isInArray = true;
        return elements;
    }

    private void send(int status, String text, boolean isWhole) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (!hasHead) {
            hasHead = true;
            http.head(status, JSON, isWhole ? bytes.length : -1);
        }
        write(bytes);
    }

    @Override
    ChannelFuture finish(@Nullable EtcdException failure) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        if (failure == null) {
            send(200, "", true);
        } else if (call.method().manyResponses()) {
            Code code = failure.code();
            json.putObject("error")
                    .put("grpc_code", code.number())
                    .put("http_code", code.httpStatus())
                    .put("message", failure.getMessage())
                    .put(
                            "http_status",
                            HttpResponseStatus.valueOf(code.httpStatus()).reasonPhrase());
            send(code.httpStatus(), json + "\n", false);
        } else if (!hasHead) {
            json.put("error", failure.getMessage())
                    .put("code", failure.code().number())
                    .put("message", failure.getMessage());
            send(failure.code().httpStatus(), json.toString(), true);
        }
        return http.end(Unpooled.EMPTY_BUFFER);
    }
}
