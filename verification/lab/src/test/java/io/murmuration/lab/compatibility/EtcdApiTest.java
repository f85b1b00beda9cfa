package io.murmuration.lab.compatibility;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.murmuration.consensus.Murmuration;
import io.murmuration.etcd.internal.Services;
import io.murmuration.etcd.internal.call.Method;
import io.murmuration.etcd.internal.call.Methods;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A client that uses etcd's port of an earlier release finds its methods, routes, fields and
 * metrics at this one. {@code EtcdConformanceTest} checks what they answer.
 */
@Tag("real-time")
class EtcdApiTest {

    private final Set<String> today = new TreeSet<>();

    @Test
    void everyMethodRouteAndFieldIsStillThere(@TempDir Path folder) throws Exception {
        try (Murmuration node = MilestoneData.open(folder.resolve("data"))) {
            Methods methods = new Services(node.system(), Duration.ofMinutes(10)).methods();
            for (Method method : methods.all()) {
                note(method);
            }
            askForRoutes(new EtcdGateway(node), methods);
        }

        CompatibilityList.read("etcd.txt").assertKept(today, "Clients of etcd use these: keep them working.");
    }

    /**
     * The jar of the port has Protocol Buffers under another name, so their types come as bytes.
     */
    private static FileDescriptor copy(Object file) throws Exception {
        List<FileDescriptor> imported = new ArrayList<>();
        for (Object each : (List<?>) get(file, "getDependencies")) {
            imported.add(copy(each));
        }
        byte[] bytes = (byte[]) get(get(file, "toProto"), "toByteArray");
        return FileDescriptor.buildFrom(FileDescriptorProto.parseFrom(bytes), imported.toArray(FileDescriptor[]::new));
    }

    private static Object get(Object of, String getter) throws ReflectiveOperationException {
        return of.getClass().getMethod(getter).invoke(of);
    }

    private void note(Method method) throws Exception {
        Object request = get(get(method, "prototype"), "getDescriptorForType");
        today.add("gRPC " + method.name() + " takes " + (method.manyRequests() ? "a stream of " : "one ")
                + get(request, "getName") + " and answers " + (method.manyResponses() ? "with a stream" : "once"));
        FileDescriptor file = copy(get(request, "getFile"));
        file.getMessageTypes().forEach(this::note);
        file.getEnumTypes().forEach(this::note);
    }

    private void note(Descriptor message) {
        for (FieldDescriptor field : message.getFields()) {
            String type = switch (field.getType()) {
                case MESSAGE -> field.getMessageType().getName();
                case ENUM -> field.getEnumType().getName();
                default -> field.getType().name().toLowerCase(Locale.ROOT);
            };
            today.add("field " + field.getFullName() + " = " + field.getNumber() + ": "
                    + (field.isRepeated() ? "repeated " : "") + type);
        }
        message.getNestedTypes().forEach(this::note);
        message.getEnumTypes().forEach(this::note);
    }

    private void note(EnumDescriptor type) {
        type.getValues().forEach(value -> today.add("constant " + value.getFullName() + " = " + value.getNumber()));
    }

    private void askForRoutes(EtcdGateway port, Methods methods) throws Exception {
        for (String path : keys(methods, "byPath")) {
            for (String gateway : List.of("/v3/", "/v3beta/")) {
                // GET changes nothing, and only a route that exists refuses it so.
                if (port.get(gateway + path).statusCode() == 405) {
                    today.add("POST " + gateway + path + " calls "
                            + Objects.requireNonNull(methods.at(path)).name());
                }
            }
        }
        for (String page : keys(methods, "pages")) {
            today.add("GET " + page + " " + port.get(page).statusCode());
        }
        port.get("/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith("# TYPE ") && !line.contains(" process_")) // Only Linux has those.
                .forEach(line -> today.add("GET /metrics " + line.substring("# TYPE ".length())));
    }

    /** Returns the paths of one table; the port does not list them. */
    private static List<String> keys(Methods methods, String table) throws ReflectiveOperationException {
        Field field = Methods.class.getDeclaredField(table);
        field.setAccessible(true);
        return ((Map<?, ?>) field.get(methods))
                .keySet().stream().map(String::valueOf).toList();
    }
}
