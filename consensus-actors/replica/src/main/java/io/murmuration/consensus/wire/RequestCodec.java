package io.murmuration.consensus.wire;

import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Request.AckWatch;
import io.murmuration.consensus.exchange.Request.AddReplica;
import io.murmuration.consensus.exchange.Request.AsUser;
import io.murmuration.consensus.exchange.Request.CancelWatch;
import io.murmuration.consensus.exchange.Request.CloseSession;
import io.murmuration.consensus.exchange.Request.Command;
import io.murmuration.consensus.exchange.Request.CopyState;
import io.murmuration.consensus.exchange.Request.Decommission;
import io.murmuration.consensus.exchange.Request.DescribeAutopilot;
import io.murmuration.consensus.exchange.Request.DescribeGroup;
import io.murmuration.consensus.exchange.Request.DescribeSession;
import io.murmuration.consensus.exchange.Request.KeepAlive;
import io.murmuration.consensus.exchange.Request.ListSessions;
import io.murmuration.consensus.exchange.Request.OpenSession;
import io.murmuration.consensus.exchange.Request.OpenWatch;
import io.murmuration.consensus.exchange.Request.PromoteReplica;
import io.murmuration.consensus.exchange.Request.Query;
import io.murmuration.consensus.exchange.Request.Recover;
import io.murmuration.consensus.exchange.Request.RemoveReplica;
import io.murmuration.consensus.exchange.Request.Reseat;
import io.murmuration.consensus.exchange.Request.TransferLeader;
import io.murmuration.consensus.session.SessionOwner;
import java.util.List;

/** Encodes the requests of clients. The frequent kinds are checked first. */
final class RequestCodec {

    private static final List<Recover.Step> STEPS = List.of(Recover.Step.values());

    private RequestCodec() {}

    static int kindOf(Request request) {
        if (request instanceof Command) {
            return WireNumbers.COMMAND;
        }
        if (request instanceof Query) {
            return WireNumbers.QUERY;
        }
        if (request instanceof KeepAlive) {
            return WireNumbers.KEEP_ALIVE;
        }
        if (request instanceof AckWatch) {
            return WireNumbers.ACK_WATCH;
        }
        return kindOfRare(request);
    }

    static void write(Request request, PacketWriter out) {
        out.i8(request.id());
        switch (request) {
            case Command command -> {
                out.i8(command.session());
                out.i8(command.sequence());
                // Older releases refuse a negative number, but would overlook a further field.
                out.i8(command.inOrder() ? ~command.ackedBelow() : command.ackedBelow());
                out.bytes(command.command());
            }
            case Query query -> {
                ValueCodec.write(query.mode(), out);
                out.bytes(query.question());
            }
            case KeepAlive alive -> {
                out.longs(alive.sessions());
                if (alive.onlyLeases()) {
                    out.flag(true);
                }
            }
            case AckWatch ack -> {
                out.i8(ack.revision());
                if (ack.awaited() != 0) {
                    out.i8(ack.awaited());
                }
            }
            default -> writeRare(request, out);
        }
    }

    static Request read(int kind, PacketReader in) {
        long id = in.i8();
        return switch (kind) {
            case WireNumbers.COMMAND -> readCommand(id, in);
            case WireNumbers.QUERY -> new Query(id, ValueCodec.readMode(in), in.bytes());
            case WireNumbers.KEEP_ALIVE -> new KeepAlive(id, in.longs(), in.hasMore() && in.flag());
            case WireNumbers.ACK_WATCH -> new AckWatch(id, in.i8(), in.hasMore(Long.BYTES) ? in.i8() : 0);
            case WireNumbers.OPEN_SESSION -> readOpening(id, in);
            case WireNumbers.CLOSE_SESSION -> new CloseSession(id, in.i8());
            case WireNumbers.DESCRIBE_SESSION -> new DescribeSession(id, in.i8());
            case WireNumbers.LIST_SESSIONS -> new ListSessions(id);
            case WireNumbers.OPEN_WATCH -> new OpenWatch(id, ValueCodec.readSpec(in), null, in.hasMore() && in.flag());
            case WireNumbers.CANCEL_WATCH -> new CancelWatch(id);
            case WireNumbers.DESCRIBE_GROUP -> new DescribeGroup(id);
            case WireNumbers.TRANSFER_LEADER -> new TransferLeader(id, in.i8());
            case WireNumbers.ADD_REPLICA ->
                new AddReplica(
                        id,
                        ValueCodec.readLevels(List.of(ValueCodec.readAddress(in)), in)
                                .get(0));
            case WireNumbers.PROMOTE_REPLICA -> new PromoteReplica(id, in.i8());
            case WireNumbers.REMOVE_REPLICA -> new RemoveReplica(id, in.i8());
            case WireNumbers.RESEAT -> new Reseat(id, in.i8(), in.i8(), in.i8());
            case WireNumbers.DESCRIBE_AUTOPILOT -> new DescribeAutopilot(id);
            case WireNumbers.DECOMMISSION -> new Decommission(id);
            case WireNumbers.COPY_STATE -> new CopyState(id, in.i8(), in.i8());
            case WireNumbers.RECOVER -> {
                int step = in.u1();
                in.check(step < STEPS.size(), "unknown step of a recovery, probably of a newer release");
                yield new Recover(id, STEPS.get(step), in.i8());
            }
            case WireNumbers.AS_USER -> {
                Caller caller = new Caller(in.text(), in.text(), in.text());
                int inner = in.u1();
                in.check(inner != WireNumbers.AS_USER, "a request has two users");
                yield new AsUser(caller, read(inner, in));
            }
            default -> throw in.malformed("unknown kind of request: " + kind);
        };
    }

    private static int kindOfRare(Request request) {
        if (request instanceof OpenSession) {
            return WireNumbers.OPEN_SESSION;
        }
        if (request instanceof CloseSession) {
            return WireNumbers.CLOSE_SESSION;
        }
        if (request instanceof DescribeSession) {
            return WireNumbers.DESCRIBE_SESSION;
        }
        if (request instanceof ListSessions) {
            return WireNumbers.LIST_SESSIONS;
        }
        if (request instanceof OpenWatch) {
            return WireNumbers.OPEN_WATCH;
        }
        if (request instanceof CancelWatch) {
            return WireNumbers.CANCEL_WATCH;
        }
        if (request instanceof DescribeGroup) {
            return WireNumbers.DESCRIBE_GROUP;
        }
        if (request instanceof TransferLeader) {
            return WireNumbers.TRANSFER_LEADER;
        }
        if (request instanceof AddReplica) {
            return WireNumbers.ADD_REPLICA;
        }
        if (request instanceof PromoteReplica) {
            return WireNumbers.PROMOTE_REPLICA;
        }
        if (request instanceof RemoveReplica) {
            return WireNumbers.REMOVE_REPLICA;
        }
        if (request instanceof AsUser) {
            return WireNumbers.AS_USER;
        }
        if (request instanceof Recover) {
            return WireNumbers.RECOVER;
        }
        if (request instanceof CopyState) {
            return WireNumbers.COPY_STATE;
        }
        if (request instanceof Decommission) {
            return WireNumbers.DECOMMISSION;
        }
        return request instanceof Reseat ? WireNumbers.RESEAT : WireNumbers.DESCRIBE_AUTOPILOT;
    }

    private static void writeRare(Request request, PacketWriter out) {
        if (request instanceof OpenSession open) {
            out.i8(open.session());
            out.i8(open.ttlMillis());
            out.flag(open.lease());
            if (open.owner() != null) {
                out.i8(open.owner().process());
                out.flag(open.owner().endsOnCrash());
            } else if (open.creation() != 0) {
                out.i8(0);
                out.i8(open.creation());
            }
        } else if (request instanceof CloseSession close) {
            out.i8(close.session());
        } else if (request instanceof DescribeSession describe) {
            out.i8(describe.session());
        } else if (request instanceof OpenWatch open) {
            ValueCodec.write(open.spec(), out);
            if (open.sharesProgress()) {
                out.flag(true);
            }
        } else if (request instanceof TransferLeader transfer) {
            out.i8(transfer.replica());
        } else if (request instanceof AddReplica add) {
            ValueCodec.write(add.replica(), out);
            ValueCodec.writeLevels(List.of(add.replica()), out);
        } else if (request instanceof PromoteReplica promote) {
            out.i8(promote.replica());
        } else if (request instanceof RemoveReplica remove) {
            out.i8(remove.replica());
        } else if (request instanceof Reseat reseat) {
            out.i8(reseat.promote());
            out.i8(reseat.demote());
            out.i8(reseat.remove());
        } else if (request instanceof CopyState copy) {
            out.i8(copy.index());
            out.i8(copy.offset());
        } else if (request instanceof Recover recover) {
            out.u1(STEPS.indexOf(recover.step()));
            out.i8(recover.cluster());
        } else if (request instanceof AsUser as) {
            out.text(as.caller().name());
            out.text(as.caller().token());
            out.text(as.caller().host());
            out.u1(kindOf(as.request()));
            write(as.request(), out);
        }
    }

    private static Command readCommand(long id, PacketReader in) {
        long session = in.i8();
        long sequence = in.i8();
        long acked = in.i8();
        return new Command(id, session, sequence, acked < 0 ? ~acked : acked, in.bytes(), acked < 0);
    }

    /** A request ends with an owner, or with 0 in the place of its process and a creation. */
    private static OpenSession readOpening(long id, PacketReader in) {
        OpenSession open = new OpenSession(id, in.i8(), in.i8(), in.flag());
        if (!in.hasMore(SessionOwner.BYTES)) {
            return open;
        }
        long process = in.i8();
        if (process != 0) {
            return open.ownedBy(new SessionOwner(process, in.flag()));
        }
        long creation = open.lease() && in.hasMore(Long.BYTES) ? in.i8() : 0;
        return new OpenSession(id, open.session(), open.ttlMillis(), open.lease(), null, creation);
    }
}
