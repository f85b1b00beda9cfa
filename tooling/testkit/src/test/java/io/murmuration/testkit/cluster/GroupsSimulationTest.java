package io.murmuration.testkit.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Instances start, stop, crash and are cut off as a seed says, and run the group of an application
 * early, late or never. While no disk is lost, no acknowledged write may be, and the group must
 * answer at each instance that runs it.
 */
@Tag("cluster")
@Tag("simulations")
class GroupsSimulationTest {

    private static final String VOLUMES = "expect = 3\ninitial-members = [node-1, node-2, node-3]";

    @TempDir
    private Path folder;

    static LongStream seeds() {
        return SeedRange.oneFor(10);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aGroupKeepsEachAcknowledgedWrite(long seed) {
        play(seed, transientInstances(), false, GroupRun::play);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aWriteThatIsLostWithDisksIsReportedByTheNextCluster(long seed) {
        play(seed, transientInstances(), false, run -> run.loseDisks(folder));
    }

    private String transientInstances() {
        return "transient = on\nexpect = 1\nbackup.every = 10 s\narbiter.url = \"" + folder + "\"";
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void soDoesOneOnVolumes(long seed) {
        play(seed, VOLUMES, true, GroupRun::play);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aClusterShrinksToOneNodeAndNoDecommissionCostsItsMajority(long seed) {
        play(seed, VOLUMES, true, GroupRun::shrink);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void theOnlyLogOfAGroupReachesTheInstanceThatWaitsForIt(long seed) {
        play(seed, VOLUMES, true, GroupRun::giveIdleLog);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aReadErrorCostsNoWriteIfItPassesAndDoesNotStopAClaimIfItLasts(long seed) {
        play(seed, withQuickClaims(), false, GroupRun::failReads);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aGroupGoesOnAtTheOneOfTwoInstancesThatHasTheStore(long seed) {
        play(seed, withQuickClaims(), false, GroupRun::splitTwo);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aGroupOutlivesTheFirstInstanceAsSoonAsTheStoreDoes(long seed) {
        play(seed, withQuickClaims(), false, GroupRun::loseFirst);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aClaimantThatCannotReadItsLogsKeepsThemThroughTwoOutages(long seed) {
        play(seed, withQuickClaims(), false, GroupRun::failClaims);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aFullStoreKeepsNoGroupFromTheInstancesThatRunIt(long seed) {
        play(seed, VOLUMES + "\nstore.quota = 1 MiB", true, GroupRun::moveAround);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aGroupHasOneHistoryWhateverInterruptsTheCopyOfItsLog(long seed) {
        play(seed, VOLUMES + "\nstore.quota = 1 MiB", true, GroupRun::interruptCopy);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aClaimThatCannotWinAnyMoreWaitsForNoLog(long seed) {
        play(seed, withQuickClaims(), false, GroupRun::overtakeClaim);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void anInstanceThatStopsHandsItsGroupOverBesideAFullStore(long seed) {
        play(seed, withQuickClaims() + "\nstore.quota = 1 MiB", false, GroupRun::stopBesideFullStore);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void theStoreOutlivesAWinnerThatIsLostRightAfterItsClaim(long seed) {
        play(seed, withQuickClaims(), false, GroupRun::loseWinner);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aClaimantThatLosesToItsOwnClusterKeepsItsLogs(long seed) {
        play(seed, withQuickClaims(), false, run -> run.loseSwap(folder));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void theFinalBackupHasAGroupForWhichTheStoreHadNoRoom(long seed) {
        play(seed, withQuickClaims() + "\nstore.quota = 1 MiB", false, GroupRun::stopAllBesideFullStore);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aDamagedLogOfTheStoreCostsNoLogOfAGroup(long seed) {
        boolean hasVolumes = seed % 2 == 0;
        play(seed, hasVolumes ? VOLUMES : withQuickClaims(), hasVolumes, GroupRun::damageStore);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void norDoesItAtAnInstanceWhoseReplicaIsNoLongerNeeded(long seed) {
        play(seed, withQuickClaims() + "\nautopilot.voters = 1", false, GroupRun::damageSpare);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aClaimWaitsForTheLogOfAMemberThatRestarts(long seed) {
        play(seed, withQuickClaims(), false, GroupRun::restartSlowly);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aClaimAlsoWaitsForOneThatCrashesAsItIsAsked(long seed) {
        play(seed, withQuickClaims(), false, GroupRun::restartInFetch);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aGroupAnswersWhicheverInstanceRunsIt(long seed) {
        play(seed, withQuickClaims() + "\nautopilot.voters = 1", false, GroupRun::runAnywhere);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aVoterThatRestartsBringsTheMajorityBack(long seed) {
        play(seed, withQuickClaims(), false, GroupRun::restartVoterSlowly);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aGroupThatOnlyClientsRunGetsItsVoters(long seed) {
        play(seed, withQuickClaims(), false, GroupRun::loseCanaries);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aClaimHasTheWritesOfVotersWhoseDisksTakeNoMore(long seed) {
        play(seed, withQuickClaims(), false, ClaimRun::fillDisks);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void itAlsoHasThemIfTheseVotersCannotWriteToTheArbiter(long seed) throws IOException {
        Path link = Files.createSymbolicLink(folder.resolve("link"), Files.createDirectory(folder.resolve("real")));
        play(seed, withQuickClaims() + "\narbiter.url = \"" + link + "\"", false, run -> run.fillDisksAndBreak(link));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void andIfNoNodeCanWriteABackup(long seed) {
        play(seed, withFillableArbiter(), false, run -> run.fillDisksAndArbiter(folder));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aClaimHasTheStoreOfALogThatWasSetAside(long seed) {
        play(seed, withFillableArbiter(), false, run -> run.loseWinnerBesideFullArbiter(folder));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void anOnlyVoterWithAFullDiskLetsAnotherInstanceClaim(long seed) {
        play(seed, withQuickClaims() + "\nautopilot.voters = 1", false, ClaimRun::fillOnlyDisk);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void anOnlyVoterThatCanWriteNoSnapshotGivesNewInstancesTheirReplicas(long seed) {
        play(seed, transientInstances(), false, ClaimRun::growBesideFullDisk);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aGroupWhoseOnlyVoterHasAFullDiskGoesOnElsewhere(long seed) {
        play(seed, transientInstances(), false, ClaimRun::fillDiskOfLoneGroup);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aLogThatNoInstanceTakesWhileItsOwnStopsContinuesFromTheArbiter(long seed) {
        String settings = withFillableArbiter() + "\nbackup.every = 10 s\nstore.quota = 1 MiB";
        play(seed, settings, false, run -> run.stopWithoutTaker(folder));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void soDoesOneWhoseClusterEndsMeanwhile(long seed) {
        String settings = withQuickClaims() + "\nautopilot.voters = 1\nstore.quota = 1 MiB";
        play(seed, settings, false, ClaimRun::stopAllWithoutTaker);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aGroupWhoseVotersStopAwayFromTheStoreContinuesUnlessTheyHaveStartedAgain(long seed) {
        play(seed, transientInstances(), false, run -> run.stopAwayFromStore(folder));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void soDoesOneWhoseVoterHasBarelyMetTheStore(long seed) {
        play(seed, transientInstances(), false, run -> run.stopHavingBarelyMetStore(folder));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void soDoesOneWhoseVoterHasJoinedLateAndAwayFromTheStore(long seed) {
        play(seed, transientInstances(), false, ClaimRun::stopLateJoinerAwayFromStore);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void soDoesOneThatOnlyClientsRun(long seed) {
        play(seed, transientInstances(), false, ClaimRun::stopBesideClients);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aFailoverOfTheArbiterAsAllInstancesStopCostsNoWrite(long seed) {
        play(
                seed,
                withFillableArbiter() + "\nbackup.every = 1 hour",
                false,
                run -> run.stopInFailover(folder, seed % 2 == 0));
    }

    @Test
    void aVoterThatTheStoreHasForgottenContinuesItsGroupWhenItStartsAgain() {
        play(1, transientInstances(), false, ClaimRun::restartForgottenJoiner);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aCopyOfItsDirectoryDoesNotStandInForAVoter(long seed) {
        play(seed, transientInstances(), false, ClaimRun::stopCopyOfVoter);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void soDoesOneWhoseRemainingVoterHasTheLongestLog(long seed) {
        play(seed, transientInstances(), false, ClaimRun::stopMostAwayFromStore);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void manyLogsShareTheSearchOfABackup(long seed) {
        play(seed, withFillableArbiter(), false, run -> run.takeManyFromBackup(folder));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void theTakerOfManyLogsWaitsOnceForAnInstanceThatHasFallenSilent(long seed) {
        String settings = withQuickClaims() + "\nautopilot.voters = 1\nstore.quota = 1 MiB";
        play(seed, settings, false, ClaimRun::fallSilentWhileLogsAreCopied);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void withoutOneItPilesNoBackupsUpAndGoesOnWhenThereIsRoom(long seed) {
        play(seed, transientInstances(), false, run -> run.fillAndFreeOnlyDisk(folder));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aSurvivorThatIsLostLateGetsTheWholeWait(long seed) {
        play(seed, transientInstances() + "\nbackup.every = 1 hour", false, ClaimRun::loseSurvivorLate);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aNodeThatStopsInItsClaimLeavesTheGroupsThatDidNotRun(long seed) {
        play(seed, withQuickClaims(), false, ClaimRun::stopInClaim);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aClaimWaitsForADeadLearnerThatTheSeedsStillList(long seed) {
        play(seed, transientInstances() + "\nbackup.every = 1 hour", false, ClaimRun::returnLate);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aGroupOutlivesARollbackBesideAFullStore(long seed) {
        play(seed, withQuickClaims() + "\nstore.quota = 1 MiB", false, GroupRun::rollBack);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aNewInstanceWaitsUntilAReturningLearnerCanAnswer(long seed) {
        play(seed, transientInstances() + "\nbackup.every = 1 hour", false, ClaimRun::returnToNewcomer);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aClaimHasTheStoreOfAVoterThatStillWaitsForItsOwnTurn(long seed) {
        play(seed, transientInstances() + "\nbackup.every = 1 hour", false, ClaimRun::returnInTurn);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aClaimantWhoseDiskFailsLeavesItsStateToTheNext(long seed) {
        play(seed, withQuickClaims(), false, ClaimRun::failInClaim);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void thatStateHasTheEntriesThatAGroupHasNotApplied(long seed) {
        play(seed, withQuickClaims(), false, ClaimRun::failBeforeApplying);
    }

    private String withQuickClaims() {
        return transientInstances() + "\nbackup.every = 1 hour\narbiter.wait-for-voters = 5 s";
    }

    private String withFillableArbiter() {
        return withQuickClaims() + "\narbiter.url = \"" + FillableArbiter.SCHEME + folder + "\"";
    }

    private static void play(long seed, String settings, boolean hasVolumes, ThrowingConsumer<ClaimRun> script) {
        try (Platform platform = new Platform(settings)) {
            ClaimRun run = new ClaimRun(platform, new SplittableRandom(seed), hasVolumes);
            try {
                script.accept(run);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + " after " + run.story + ": " + e.getMessage(), e);
            }
        }
    }
}
