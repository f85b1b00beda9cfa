package io.murmuration.benchmarks.peers.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * A gRPC server that stores nothing: it answers every put and range with the same bytes, on the
 * thread that read the request. What a client reaches against it is the ceiling for any store.
 */
final class EmptyServer {

    private static final String KV = "etcdserverpb.KV";
    private static final String MAINTENANCE = "etcdserverpb.Maintenance";
    private static final long LEADER = 1;

    private EmptyServer() {}

    /** Serves until it is killed. The arguments are the bytes of a value, and the ports. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        List<Server> servers = new ArrayList<>();
        for (int member = 1; member < arguments.length; member++) {
            servers.add(serve(member, Integer.parseInt(arguments[member]), Integer.parseInt(arguments[0])));
        }
        servers.get(0).awaitTermination();
    }

    private static Server serve(int member, int port, int valueBytes) throws IOException {
        ResponseHeader header =
                ResponseHeader.newBuilder().setMemberId(member).setRevision(1).build();
        KeyValue entry = KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8("k100"))
                .setValue(ByteString.copyFrom(new byte[valueBytes]))
                .build();
        MessageLite put = PutResponse.newBuilder().setHeader(header).build();
        MessageLite range = RangeResponse.newBuilder().setHeader(header).addKvs(entry).setCount(1).build();
        MessageLite status = StatusResponse.newBuilder().setHeader(header).setLeader(LEADER).build();
        return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                .directExecutor()
                .addService(ServerServiceDefinition.builder(KV)
                        .addMethod(method(KV + "/Put", put))
                        .addMethod(method(KV + "/Range", range))
                        .build())
                .addService(ServerServiceDefinition.builder(MAINTENANCE)
                        .addMethod(method(MAINTENANCE + "/Status", status))
                        .build())
                .build()
                .start();
    }

    private static ServerMethodDefinition<byte[], byte[]> method(String name, MessageLite response) {
        byte[] bytes = response.toByteArray();
        return ServerMethodDefinition.create(
                MethodDescriptor.newBuilder(new Unparsed(), new Unparsed())
                        .setType(MethodDescriptor.MethodType.UNARY)
                        .setFullMethodName(name)
                        .build(),
                ServerCalls.asyncUnaryCall((request, answer) -> {
                    answer.onNext(bytes);
                    answer.onCompleted();
                }));
    }

    /** Sends bytes as they are, and does not read requests. */
    private static final class Unparsed implements MethodDescriptor.Marshaller<byte[]> {

        private static final byte[] NOTHING = {};

        @Override
        public InputStream stream(byte[] message) {
            return new Sized(message);
        }

        @Override
        public byte[] parse(InputStream stream) {
            return NOTHING;
        }
    }

    /** gRPC writes a stream of known length without a further copy. */
    private static final class Sized extends ByteArrayInputStream implements KnownLength {

        Sized(byte[] message) {
            super(message);
        }
    }
}
