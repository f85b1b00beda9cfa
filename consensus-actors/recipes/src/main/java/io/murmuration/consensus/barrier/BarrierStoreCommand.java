package io.murmuration.consensus.barrier;

import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.command.RequiredRights;
import io.murmuration.consensus.command.StoreCommand;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.Growth;
import io.murmuration.consensus.machine.KeyStore;
import io.murmuration.consensus.machine.Reserve;

/** Executes a {@link BarrierCommand} in the store. */
public record BarrierStoreCommand(BarrierCommand command, int sizeBytes, KeyStore keys) implements StoreCommand {

    public BarrierStoreCommand(Input in, KeyStore keys) {
        this(BarrierMessages.read(in), in.size(), keys);
    }

    @Override
    public int level() {
        return FeatureLevel.RECIPES;
    }

    @Override
    public RequiredRights needs() {
        if (command instanceof BarrierCommand.Arrive arrive) {
            return new RequiredRights("arrive").session(arrive.session()).write(Party.all(arrive.name()));
        } else if (command instanceof BarrierCommand.Leave leave) {
            return new RequiredRights("leave").session(leave.session()).write(Party.all(leave.name()));
        }
        RequiredRights needs = new RequiredRights("count down").write(KeyRange.prefix(LatchState.key(command.name())));
        if (command instanceof BarrierCommand.Count count) {
            return needs.session(count.session());
        }
        return command instanceof BarrierCommand.Promise promise ? needs.session(promise.session()) : needs;
    }

    @Override
    public Growth growth(boolean overfull) {
        long key = Growth.ofKey(2L * sizeBytes, 0, true);
        if (command instanceof BarrierCommand.Count) {
            return keys.get(LatchState.key(command.name())) == null ? Growth.of(key, Reserve.BARRIERS) : Growth.NONE;
        } else if (command instanceof BarrierCommand.Promise) {
            return Growth.of(2 * key, Reserve.BARRIERS);
        }
        return command instanceof BarrierCommand.Arrive ? Growth.of(key, Reserve.BARRIERS) : Growth.NONE;
    }

    @Override
    public void apply(Applied at, Output answer) {
        BarrierMessages.write(run(), answer);
    }

    private BarrierCommand.Answer run() {
        return switch (command) {
            case BarrierCommand.Arrive arrive -> new BarrierTable(keys).arrive(arrive);
            case BarrierCommand.Leave leave -> new BarrierTable(keys).leave(leave);
            case BarrierCommand.Count count -> new LatchTable(keys).count(count);
            case BarrierCommand.Promise promise -> new LatchTable(keys).promise(promise);
            case BarrierCommand.Reset reset -> new LatchTable(keys).reset(reset);
        };
    }
}
