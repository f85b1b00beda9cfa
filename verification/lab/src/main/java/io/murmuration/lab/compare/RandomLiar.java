package io.murmuration.lab.compare;

import io.murmuration.lab.algorithms.Pbft.Commit;
import io.murmuration.lab.algorithms.Pbft.Forward;
import io.murmuration.lab.algorithms.Pbft.NewView;
import io.murmuration.lab.algorithms.Pbft.PrePrepare;
import io.murmuration.lab.algorithms.Pbft.Prepare;
import io.murmuration.lab.algorithms.Pbft.Prepared;
import io.murmuration.lab.algorithms.Pbft.ViewChange;
import io.murmuration.lab.model.Client.Reply;
import io.murmuration.lab.model.Client.Request;
import io.murmuration.lab.model.Liar;
import io.murmuration.lab.model.Message;
import io.murmuration.lab.model.Network;
import io.murmuration.lab.model.Replica;
import io.murmuration.lab.model.Stamped;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The liars of PBFT in runs with random faults. As primary they give different replicas different
 * requests; they confirm whatever a replica believes, hide what they have prepared, make up proofs
 * from the stamps that they have, ask for other views, forge requests, and give clients wrong
 * results.
 */
final class RandomLiar implements Liar {

    private static final int MAX_HEARD = 200;

    private final Network network;
    private final int n;
    private final SplittableRandom random;
    private final List<Stamped> heard = new ArrayList<>();

    /** One in so many messages is changed: some liars are blatant, others stay in office. */
    private final int rarity;

    RandomLiar(Network network, int n, SplittableRandom random) {
        this.network = network;
        this.n = n;
        this.random = random;
        rarity = 2 + random.nextInt(4);
    }

    @Override
    public @Nullable Message instead(int to, Message honest) {
        if (random.nextInt(rarity) > 0 && !(honest instanceof ViewChange)) {
            return honest;
        } else if (honest instanceof PrePrepare told) {
            int sequence = random.nextBoolean() ? told.sequence() : anyNumberNear(told.sequence());
            return new PrePrepare(told.view(), sequence, anyRequest());
        } else if (honest instanceof ViewChange told) {
            return random.nextInt(4) == 0 ? told : new ViewChange(told.view(), madeUpProofs());
        } else if (honest instanceof NewView told) {
            return new NewView(
                    told.view(), Collections.nCopies(n, told.viewChanges().get(0)));
        } else if (honest instanceof Reply told) {
            return new Reply(told.request(), told.slot() + 1, told.value());
        }
        return null;
    }

    @Override
    public void hear(Stamped in, BiConsumer<Integer, Message> send) {
        if (heard.size() == MAX_HEARD) {
            heard.remove(random.nextInt(MAX_HEARD));
        }
        heard.add(in);
        if (in.message() instanceof PrePrepare own && !network.isHonest(in.from()) && random.nextInt(3) == 0) {
            // A lying primary gets its own stamp on another request, for later proofs.
            send.accept(in.from(), new PrePrepare(own.view(), own.sequence(), anyRequest()));
        }
        if (!network.isHonest(in.from()) || random.nextInt(rarity) == 0) {
            return;
        }
        if (random.nextInt(16) == 0) {
            Message nonsense = nonsense(in);
            IntStream.range(0, n).forEach(to -> send.accept(to, nonsense));
        } else if (in.message() instanceof Prepare believed) {
            send.accept(in.from(), believed);
            send.accept(in.from(), new Commit(believed.view(), believed.sequence(), believed.digest()));
        } else if (in.message() instanceof PrePrepare offered) {
            send.accept(random.nextInt(n), new PrePrepare(offered.view(), offered.sequence(), anyRequest()));
        } else if (in.message() instanceof ViewChange change) {
            send.accept(random.nextInt(n), new ViewChange(change.view() + random.nextInt(3), madeUpProofs()));
        } else if (in.message() instanceof Request request) {
            send.accept(in.from(), new Reply(request.value(), 0, request.value()));
        }
    }

    /**
     * Returns a request that no client has made, or a message with numbers or proofs out of place.
     */
    private Message nonsense(Stamped in) {
        int view = anyNumberNear((int) network.node(in.from()).term());
        int sequence = anyNumberNear(random.nextInt(20));
        List<Stamped> viewChanges = heard.stream()
                .filter(each -> each.message() instanceof ViewChange)
                .toList();
        return switch (random.nextInt(7)) {
            case 0 -> new Request("forged");
            case 1 -> new Forward(Objects.requireNonNullElse(anyRequest(), in));
            case 2 -> new PrePrepare(view, sequence, random.nextBoolean() ? in : anyRequest());
            case 3 -> new Prepare(view, sequence, Replica.NO_OP);
            case 4 -> new Commit(view, sequence, Replica.NO_OP);
            case 5 -> new ViewChange(view, madeUpProofs());
            default -> new NewView(view, viewChanges);
        };
    }

    private int anyNumberNear(int usual) {
        int[] others = {-1, usual - 1, usual + 1, usual + n, Integer.MIN_VALUE, Integer.MAX_VALUE};
        return random.nextBoolean() ? usual : others[random.nextInt(others.length)];
    }

    /** Returns none, or pre-prepares that have only one prepare each, perhaps many times. */
    private List<Prepared> madeUpProofs() {
        List<Prepared> proofs = new ArrayList<>();
        int copies = random.nextBoolean() ? n : 1;
        for (Stamped each : random.nextBoolean() ? heard : List.<Stamped>of()) {
            if (each.message() instanceof PrePrepare offered && random.nextBoolean()) {
                Prepare matching = new Prepare(offered.view(), offered.sequence(), offered.digest());
                heard.stream()
                        .filter(prepare -> prepare.message().equals(matching))
                        .findFirst()
                        .ifPresent(prepare -> proofs.add(new Prepared(each, Collections.nCopies(copies, prepare))));
            }
        }
        return proofs;
    }

    private @Nullable Stamped anyRequest() {
        List<Stamped> all =
                heard.stream().filter(each -> each.message() instanceof Request).toList();
        return all.isEmpty() ? null : all.get(random.nextInt(all.size()));
    }
}
