package io.murmuration.lab.stack;

/**
 * A message to the worker.
 *
 * @param number is unique
 * @param afterFaults whether it was sent after the end of all faults
 */
record WorkerMessage(WorkerWorkload sender, long number, boolean afterFaults) {

    @Override
    public String toString() {
        return "message " + number;
    }
}
