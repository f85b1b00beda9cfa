package io.murmuration.etcd.internal.lease;

import io.murmuration.consensus.exchange.Response.SessionState;
import io.murmuration.etcd.internal.call.EtcdCall;
import io.murmuration.etcd.internal.call.Headers;
import io.murmuration.etcd.internal.call.Stream;
import io.murmuration.etcd.internal.proto.LeaseKeepAliveRequest;
import io.murmuration.etcd.internal.proto.LeaseKeepAliveResponse;
import io.murmuration.etcd.internal.proto.ResponseHeader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * One stream of keep-alives. Those that come while the leader is asked go to it together, and all
 * are answered in their order.
 */
final class KeepAlives implements Stream<LeaseKeepAliveRequest> {

    /** While so many wait, the stream is not read. */
    private static final int WAITING_MOST = 1_024;

    private final EtcdCall call;
    private final Headers headers;
    private final List<Long> waiting = new ArrayList<>();
    private boolean asking;
    private boolean ended;

    KeepAlives(EtcdCall call, Headers headers) {
        this.call = call;
        this.headers = headers;
        call.onDrain(this::proceed);
    }

    @Override
    public void request(LeaseKeepAliveRequest request) {
        waiting.add(request.getID());
        proceed();
    }

    @Override
    public void requestsEnded() {
        ended = true;
        proceed();
    }

    private void proceed() {
        if (!asking && waiting.isEmpty() && ended) {
            call.end();
        } else if (!asking && !waiting.isEmpty() && !call.isFull()) {
            asking = true;
            List<Long> ids = List.copyOf(waiting);
            waiting.clear();
            // The revision is read first: the lease was alive at it, if it is renewed afterwards.
            call.then(
                    headers.nearest()
                            .thenCompose(header -> call.coordination()
                                    .leases()
                                    .keepAlive(ids)
                                    .thenApply(renewed -> new Renewal(header, ids, renewed))),
                    this::answer);
        }
        call.reading(waiting.size() < WAITING_MOST);
    }

    private record Renewal(ResponseHeader header, List<Long> ids, List<SessionState> renewed) {}

    private void answer(Renewal renewal) {
        Map<Long, Long> ttls = new HashMap<>();
        renewal.renewed().forEach(lease -> ttls.put(lease.session(), LeaseService.grantedSeconds(lease)));
        for (long id : renewal.ids()) {
            call.send(LeaseKeepAliveResponse.newBuilder()
                    .setHeader(renewal.header())
                    .setID(id)
                    .setTTL(ttls.getOrDefault(id, 0L))
                    .build());
        }
        asking = false;
        proceed();
    }
}
