package io.murmuration.management.internal.node;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.job.JobHistory;
import io.murmuration.consensus.job.JobState;
import io.murmuration.management.internal.http.Metric;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** The metrics of jobs, from the history that the store keeps of each. */
final class JobMetrics {

    private record Job(String name, JobHistory history) {

        /** Prometheus has a label {@code job} of its own. */
        Map<String, String> label() {
            return Map.of("name", name);
        }

        boolean hasSucceeded() {
            return !history.succeeded().equals(JobState.NEVER);
        }
    }

    private JobMetrics() {}

    static CompletionStage<List<Metric>> read(Kv kv, ReadMode mode) {
        Op.Range first = new Op.Range(KeyRange.prefix(JobHistory.ALL), 0, WorkMetrics.MOST, false, false, false);
        return kv.find(first, mode)
                .thenApply(found ->
                        metrics(found.entries(), found.count() - found.entries().size(), Instant.now()));
    }

    /**
     * @param histories entries of the store
     * @param cut number of jobs that are left out
     */
    static List<Metric> metrics(List<KeyValue> histories, long cut, Instant now) {
        List<Job> jobs = histories.stream()
                .map(each -> new Job(JobHistory.nameOf(each.key()), JobHistory.of(each.value())))
                .toList();
        return List.of(
                WorkMetrics.gauge(
                        "murmuration_job_last_success_timestamp_seconds",
                        "When a run of the job last succeeded, by name; missing if none has",
                        jobs.stream().filter(Job::hasSucceeded).toList(),
                        Job::label,
                        job -> job.history().succeeded().toEpochMilli() / 1e3),
                WorkMetrics.gauge(
                        "murmuration_job_failures",
                        "Runs of the job that have failed since its last success, by name",
                        jobs,
                        Job::label,
                        job -> job.history().failures()),
                WorkMetrics.gauge(
                        "murmuration_job_overdue_seconds",
                        "For how long a run has been overdue, by name: it has not succeeded, and the next is due",
                        jobs,
                        Job::label,
                        job -> job.history().overdue(now).toMillis() / 1e3),
                Metric.gauge(
                        "murmuration_jobs_left_out",
                        "Jobs without metrics, as there are more than " + WorkMetrics.MOST,
                        cut));
    }
}
