package io.murmuration.benchmarks.peers.zookeeper;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.zookeeper.ZooDefs.OpCode;

/**
 * Answers the requests of {@link OneServerLoad} at once and stores nothing, which shows how fast
 * the client can be. Each connection has a thread.
 */
final class EmptyServer {

    private static final int SRVR = 0x73727672;
    private static final int BUFFER_BYTES = 65_536;
    private static final int STAT_BYTES = 68;
    private static final int HEADER_BYTES = 16;
    private static final int PASSWORD_BYTES = 16;

    private final String mode;
    private final byte[] data;
    private final byte[] stat = new byte[STAT_BYTES];
    private final byte[] path = {0, 0, 0, 1, '/'};
    private final byte[] nothing = {};

    private EmptyServer(String mode, int valueBytes) {
        this.mode = mode;
        data = ByteBuffer.allocate(Integer.BYTES + valueBytes + STAT_BYTES)
                .putInt(valueBytes)
                .array();
    }

    /** The arguments are the size of a value, and the ports. The first port calls itself leader. */
    public static void main(String[] arguments) throws IOException {
        for (int i = 1; i < arguments.length; i++) {
            EmptyServer server = new EmptyServer(i == 1 ? "leader" : "follower", Integer.parseInt(arguments[0]));
            ServerSocket port = new ServerSocket(Integer.parseInt(arguments[i]), 0, InetAddress.getLoopbackAddress());
            new Thread(() -> server.accept(port)).start();
        }
    }

    private void accept(ServerSocket port) {
        try (port) {
            while (true) {
                Socket socket = port.accept();
                new Thread(() -> serve(socket)).start();
            }
        } catch (IOException e) {
            System.err.println("the port has closed: " + e);
        }
    }

    private void serve(Socket socket) {
        try (socket) {
            socket.setTcpNoDelay(true);
            DataOutputStream out =
                    new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES));
            // Answers are sent when all requests that have arrived are answered.
            FilterInputStream flushing = new FilterInputStream(socket.getInputStream()) {
                @Override
                public int read(byte[] into, int offset, int length) throws IOException {
                    out.flush();
                    return super.read(into, offset, length);
                }
            };
            converse(new DataInputStream(new BufferedInputStream(flushing, BUFFER_BYTES)), out);
            out.flush();
        } catch (IOException e) {
            System.err.println("a connection has ended: " + e);
        }
    }

    private void converse(DataInputStream in, DataOutputStream out) throws IOException {
        int length = in.readInt();
        if (length == SRVR) {
            out.write(("Mode: " + mode + "\n").getBytes(StandardCharsets.US_ASCII));
            return;
        }
        int timeout = ByteBuffer.wrap(in.readNBytes(length)).getInt(Integer.BYTES + Long.BYTES);
        // The protocol's version, the time-out, a session, its password, and "not read-only".
        ByteBuffer connected = ByteBuffer.allocate(3 * Integer.BYTES + Long.BYTES + PASSWORD_BYTES + 1);
        connected.putInt(0).putInt(timeout).putLong(1).putInt(PASSWORD_BYTES);
        out.writeInt(connected.capacity());
        out.write(connected.array());
        for (int type = 0; type != OpCode.closeSession; ) {
            ByteBuffer request = ByteBuffer.wrap(in.readNBytes(in.readInt()));
            int xid = request.getInt();
            type = request.getInt();
            byte[] body = switch (type) {
                case OpCode.create, OpCode.sync -> path;
                case OpCode.setData -> stat;
                case OpCode.getData -> data;
                default -> nothing;
            };
            // The length, and a header whose zxid and error are 0.
            out.write(ByteBuffer.allocate(Integer.BYTES + HEADER_BYTES)
                    .putInt(HEADER_BYTES + body.length)
                    .putInt(xid)
                    .array());
            out.write(body);
        }
    }
}
