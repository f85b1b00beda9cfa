package io.murmuration.consensus.queue;

import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.QueueItem;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.command.RequiredRights;
import io.murmuration.consensus.command.StoreCommand;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.Growth;
import io.murmuration.consensus.machine.Reserve;

/** Executes a {@link QueueCommand} in the store. */
public record QueueStoreCommand(QueueCommand command, QueueTable queues) implements StoreCommand {

    public QueueStoreCommand(Input in, QueueTable queues) {
        this(QueueMessages.read(in), queues);
    }

    @Override
    public int level() {
        if (command instanceof QueueCommand.MoveDead) {
            return FeatureLevel.DEAD_ITEMS;
        } else if (command instanceof QueueCommand.Put put && put.hasCapacityBytes()) {
            return FeatureLevel.QUEUE_BYTES;
        }
        return command instanceof QueueCommand.Resize ? FeatureLevel.BEGUN_ITEMS : FeatureLevel.RECIPES;
    }

    @Override
    public RequiredRights needs() {
        RequiredRights needs = new RequiredRights("use queue").write(KeyRange.prefix(QueueKey.queue(command.queue())));
        return switch (command) {
            case QueueCommand.Subscribe subscribe -> needs.session(subscribe.session());
            case QueueCommand.Settle settle -> needs.session(settle.session());
            case QueueCommand.Resize resize -> needs.session(resize.session());
            case QueueCommand.Unsubscribe gone -> needs.session(gone.session());
            default -> needs;
        };
    }

    @Override
    public Growth growth(boolean overfull) {
        int keyBytes = QueueKey.queue(command.queue()).size() + 1 + 3 * Long.BYTES * 2;
        if (command instanceof QueueCommand.Put put) {
            long bytes = 0;
            for (QueueItem item : put.items()) {
                bytes += Growth.ofKey(keyBytes, 16 + item.content().size(), true);
            }
            // These items are deleted soon, and the producer may be the consumer of a backlog.
            return Growth.of(bytes, queues.keepsUp(put.queue()) ? Reserve.WORK : Reserve.NONE);
        }
        return command instanceof QueueCommand.Subscribe
                ? Growth.of(Growth.ofKey(keyBytes, 512, true), Reserve.CONSUMERS)
                : Growth.NONE;
    }

    @Override
    public void apply(Applied at, Output answer) {
        QueueMessages.write(queues.run(at, command), answer);
    }
}
