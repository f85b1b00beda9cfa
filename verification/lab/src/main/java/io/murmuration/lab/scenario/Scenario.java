package io.murmuration.lab.scenario;

/**
 * A scripted run that answers a question about the cluster. The expected answer is yes. Stateless.
 */
public interface Scenario {

    /** Returns its name, in lower case with hyphens. */
    String name();

    /** Returns its question, in one line. */
    String question();

    /** Runs it. The same seed and effort give the same result on any machine. */
    ScenarioResult run(ScenarioOptions options);
}
