package io.murmuration.lab.detectors;

/** The detectors that are compared. */
public enum Detector {
    /** The product. It is never tuned. */
    MURMURATION("Murmuration"),
    /** Its time-out is the shortest suspicion. */
    MEMBERLIST("memberlist"),
    /** Its time-out is the acceptable pause of heartbeats. */
    AKKA("Akka");

    private final String title;

    Detector(String title) {
        this.title = title;
    }

    /** Returns the name for people. */
    public String title() {
        return title;
    }

    /** Returns the default time-out in seconds, or NaN if there is none. */
    double defaultTimeout(int nodes) {
        return switch (this) {
            case MURMURATION -> Double.NaN;
            case MEMBERLIST -> MemberlistModel.defaultTimeout(nodes);
            case AKKA -> AkkaModel.DEFAULT_TIMEOUT;
        };
    }

    Cluster cluster(Cluster.Site site, double timeoutSeconds) {
        return switch (this) {
            case MURMURATION -> new MurmurationCluster(site);
            case MEMBERLIST -> new MemberlistModel(site, timeoutSeconds);
            case AKKA -> new AkkaModel(site, timeoutSeconds);
        };
    }
}
