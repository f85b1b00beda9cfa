/* Which cluster may serve: permits, claims, the close, and a missing record.
 *
 * Each option of a `do` is one step, and no step ever has to happen. So a node may pause, or fail
 * to reach the others or the arbiter, for any time. Raft is left out: every running voter may act
 * as a leader, which covers deposed leaders and the leaders of other groups. */

mtype:Case = {
  none,

  /* Mistakes, each with the guarantee that it breaks. */
  noPermit,             /* oneCluster: with a lease, a leader serves without a permit */
  overdueReadNotTried,  /* oneCluster: without a lease, it does so before it has tried a read */
  noWait,               /* oneCluster: a claimant does not wait */
  waitAcrossVersions,   /* oneCluster: a new version does not restart the wait */
  permitFromSwapAnswer, /* oneCluster: a permit counts from the answer of the swap */
  permitFromRead,       /* oneCluster: a read that finds another version gives a permit */
  permitIfFailed,       /* oneCluster: with a lease, a failed call gives a permit */
  missingIsNone,        /* oneCluster: a running cluster creates a missing record again */
  missingIfNeverSeen,   /* oneCluster: a node that has not seen the record itself creates it */
  waitFallsAtOnce,      /* oneCluster: a shorter wait counts before the longer permits have ended */
  startBeforeClaim,     /* onlyClaimed: a restart starts a log that is noted as unclaimed */
  backupBeforeStop,     /* noLoss: the last voter serves after its final backup */
  sealNotOnDisk,        /* noLoss: a restart forgets the seal, and the close lands late */
  closeBesideVoter,     /* noLoss: a voter closes that is not the last */

  /* Goals. */
  servesAfterLease,     /* goal: a successor serves after the lease has expired */
  servesWithoutLease,   /* goal: a successor serves after the wait, without a lease */
  servesAfterClose,     /* goal: a successor of a closed cluster serves */
  lateClaim,            /* goal: a claim lands after its sender has crashed or given up */
  shorterWait,          /* goal: the wait falls */
  theLimit              /* goal: without a lease, a former instance that cannot read serves on */
}

#include "common.pml"

/* The guarantees. */
bool oneCluster = true;  /* Only the record's cluster serves, apart from the limit. */
bool onlyClaimed = true; /* A cluster serves only after its claim has landed. */
bool noLoss = true;      /* The backup with which a cluster was closed has all its writes. */

#define NODES 2
#define LONG 2 /* ticks: the wait of a claimant, which is the lease if there is one */
#define SHORT 1

bool hasLease; /* the mode */

/* Clusters and versions have no numbers here. A node has only their relation to the record, which
 * a swap updates, and which the node learns by a read. So any number of claims may follow. */
mtype:Cluster = { noCluster, notClaimed, current, closed, superseded }
mtype:Seen = { noVersion, oldVersion, thisVersion }
mtype:Stage = { running, backedUp, sealed }
mtype = { renew, announceShorter, shorten, closeCluster, claim, claimForDroppedLog }

/* The record. */
mtype:Cluster record = noCluster; /* or current, or closed */
byte claimWait = LONG;            /* for how long a claimant watches one version */
byte permitTime = LONG;           /* less than the wait only while that is being shortened */
byte sinceAnnouncement;           /* ticks since then; no node counts more */

typedef Node {
  /* On its disk. */
  mtype:Cluster cluster = noCluster; /* of its replica */
  bool isVoter;
  mtype:Cluster built = noCluster;   /* a log that is noted as unclaimed; the replica is stopped */
  mtype:Stage stage = running;       /* of a close; only `sealed` outlives the process */

  /* In its process. */
  mtype:Seen seen = noVersion; /* by its last call that saw a version */
  byte watched;                /* ticks since the first answer with this version */
  byte permit;                 /* ticks left */

  /* Its last swap, while that can land or its answer is awaited. It outlives the process. */
  mtype swap;
  bool landed;
  bool awaited;
  byte swapPermit; /* ticks left of a permit that began when it was sent */
}
Node node[NODES];
#define my node[me]
#define other node[1 - me]

/* What only the guarantees and goals look at. */
bool servedAfterBackup; /* the current cluster has served after the backup for its close */
mtype:Cluster predecessor = noCluster; /* the record before the last claim; only for goals */

#define IS_RUNNING (my.cluster != noCluster && my.built == noCluster \
                    && (my.stage == running || my.stage == backedUp && PLANTED(backupBeforeStop)))
#define LEADS (IS_RUNNING && my.isVoter)
#define HAS_PERMIT (my.permit > 0 || (hasLease -> PLANTED(noPermit) : PLANTED(overdueReadNotTried)))

/* A refused swap changes nothing, which is as if it was not sent. So a node sends one only against
 * the present version, and only if it is the next to land. */
#define MAY_SWAP (my.seen == thisVersion && !my.awaited && (!other.swap || other.landed))
#define MAY_RENEW (MAY_SWAP && LEADS && my.cluster == current)

/* The grounds of a claim: no record, a closed one, or the wait. Seeds and persons may be wrong, so
 * the model asks neither. */
#define MAY_CLAIM (MAY_SWAP && (record != current || my.watched >= claimWait || PLANTED(noWait)))

/* The node acknowledges a write, answers a read, or renews a session. */
inline serve(isExcused) {
  printf("n%d serves\n", me);
  guarantee(onlyClaimed, my.cluster != notClaimed);
  guarantee(noLoss, my.cluster != closed);
  guarantee(oneCluster, my.cluster == current || isExcused);
  for (i : 0 .. NODES - 1) {
    WHEN(my.cluster == current && (node[i].cluster == current && node[i].stage != running ||
                                   node[i].swap == closeCluster && !node[i].landed),
         servedAfterBackup = true)
  }
  i = 0
}

inline send(kind) {
  printf("n%d sends the swap %e\n", me, kind);
  my.swap = kind;
  my.awaited = true;
  my.swapPermit = (kind == closeCluster -> 0 : (kind == announceShorter -> SHORT : permitTime))
}

/* The node no longer waits for the answer. A swap that is under way may still land. */
inline giveUp() {
  my.awaited = false;
  my.swapPermit = 0;
  WHEN(my.landed, my.swap = 0; my.landed = false)
}

inline endProcess() {
  giveUp();
  my.seen = noVersion;
  my.watched = 0;
  my.permit = 0
}

inline dropBuiltLog() {
  my.built = noCluster;
  WHEN(my.swap == claim, my.swap = claimForDroppedLog)
}

/* The vote and the permit are for one cluster, and go with its files. */
inline replaceFiles(newCluster, votes) {
  my.cluster = newCluster;
  my.isVoter = votes;
  my.stage = running;
  my.permit = 0;
  dropBuiltLog()
}

active [NODES] proctype instance() {
  do
  /* Serve. A leader needs a permit. */
  :: d_step { LEADS && HAS_PERMIT ->
       serve(false);
       reach(servesAfterLease, hasLease && predecessor == current);
       reach(servesWithoutLease, !hasLease && predecessor == current);
       reach(servesAfterClose, predecessor == closed) }

  /* The limit: without a lease, a leader also serves when its call has failed. */
  :: d_step { LEADS && (!hasLease || PLANTED(permitIfFailed)) ->
       printf("n%d cannot read the record\n", me);
       serve(!hasLease);
       reach(theLimit, my.cluster == superseded) }

  /* Read. It takes no time here: a slow read gives a later claim. */
  :: d_step { !my.awaited ->
       printf("n%d reads the record\n", me);
       if
       /* The record names the log that this node has built: its claim has landed. */
       :: my.built == current -> replaceFiles(current, true)
       /* The cluster of this node is closed or has a successor: it sets its files aside. */
       :: my.built == noCluster && my.cluster != current -> replaceFiles(noCluster, false)
       :: else
       fi;
       my.seen = thisVersion }

  /* A read finds a version that is outdated, or that a failover undoes. It allows no swap. */
  :: d_step { !my.awaited ->
       printf("n%d reads a stale record\n", me);
       WHEN(my.cluster != noCluster && my.seen != noVersion && PLANTED(permitFromRead),
            my.permit = permitTime);
       my.seen = oldVersion;
       my.watched = 0 }

  /* The record seems to be missing, as the folder is not mounted. Each node of a claimed cluster
   * knows that there is one, and takes this as a failed call. Anything else is a mistake. */
  :: d_step { LEADS && (PLANTED(missingIsNone) ||
                        PLANTED(missingIfNeverSeen) && my.seen == noVersion) ->
       printf("n%d finds no record, and creates one that nobody else sees\n", me);
       my.permit = LONG }

  /* Renew. */
  :: d_step { MAY_RENEW -> send(renew) }

  /* Shorten the wait in two swaps. Between them, the longer permits end. */
  :: d_step { MAY_RENEW && hasLease && permitTime == LONG -> send(announceShorter) }
  :: d_step { MAY_RENEW && permitTime < claimWait &&
              (sinceAnnouncement >= claimWait || PLANTED(waitFallsAtOnce)) -> send(shorten) }

  /* Close. The last voter stops and puts a backup, notes the seal on its disk, and swaps. */
  :: d_step { LEADS && my.stage == running &&
              (other.cluster != my.cluster || !other.isVoter || PLANTED(closeBesideVoter)) ->
       printf("n%d stops, and puts a backup\n", me);
       my.stage = backedUp }
  :: d_step { my.stage == backedUp ->
       printf("n%d notes that it is sealed\n", me);
       my.stage = sealed }
  :: d_step { my.stage == sealed && MAY_SWAP && my.cluster == current -> send(closeCluster) }

  /* Claim. The node stops its replica, builds the log of a new cluster, and only then swaps. */
  :: d_step { MAY_CLAIM && my.built == noCluster ->
       printf("n%d builds the log of a new cluster\n", me);
       my.built = notClaimed }
  :: d_step { MAY_CLAIM && my.built == notClaimed -> send(claim) }
  :: d_step { my.built != noCluster && !my.awaited ->
       printf("n%d drops that log, and returns to its former files\n", me);
       dropBuiltLog() }

  /* The arbiter takes the swap, however late. */
  :: d_step { my.swap && !my.landed ->
       printf("the swap %e of n%d lands\n", my.swap, me);
       if
       :: my.swap == renew
       :: my.swap == announceShorter -> permitTime = SHORT
       :: my.swap == shorten -> claimWait = SHORT; sinceAnnouncement = 0; reach(shorterWait, true)
       :: my.swap == closeCluster ->
          guarantee(noLoss, !servedAfterBackup);
          record = closed;
          for (i : 0 .. NODES - 1) { WHEN(node[i].cluster == current, node[i].cluster = closed) }
       :: my.swap == claim || my.swap == claimForDroppedLog ->
          WHEN(GOAL != none, predecessor = record);
          record = current;
          servedAfterBackup = false;
          for (i : 0 .. NODES - 1) {
            WHEN(node[i].cluster == current, node[i].cluster = superseded);
            WHEN(node[i].built == current, node[i].built = superseded)
          }
          WHEN(my.swap == claim, my.built = current);
          reach(lateClaim, !my.awaited)
       fi;
       for (i : 0 .. NODES - 1) {
         WHEN(node[i].seen == thisVersion, node[i].seen = oldVersion);
         WHEN(!PLANTED(waitAcrossVersions), node[i].watched = 0)
       }
       i = 0;
       my.landed = true;
       WHEN(!my.awaited, giveUp()) }

  /* The answer "done" arrives. The permit counts from when the swap was sent. */
  :: d_step { my.landed ->
       printf("n%d learns that its swap is done\n", me);
       WHEN(my.swap == claim, replaceFiles(my.built, true));
       WHEN(my.swap != closeCluster && PLANTED(permitFromSwapAnswer), my.swapPermit = permitTime);
       my.permit = MAX(my.permit, my.swapPermit);
       giveUp() }

  /* The answer is "refused" or "unknown", or none comes. Only a read tells what has happened. */
  :: d_step { my.awaited -> printf("n%d gives its swap up\n", me); giveUp() }

  /* An empty node joins the other's cluster as a learner, which needs no arbiter. */
  :: d_step { my.cluster == noCluster && my.built == noCluster && other.cluster != noCluster ->
       printf("n%d joins n%d\n", me, 1 - me);
       replaceFiles(other.cluster, false) }

  /* A voter promotes or demotes the other node. It also demotes it by a take-over. */
  :: d_step { LEADS && other.cluster == my.cluster ->
       other.isVoter = !other.isVoter;
       printf("n%d gives n%d %d votes\n", me, 1 - me, other.isVoter) }

  /* The process crashes, and restarts with its files. */
  :: d_step { true ->
       printf("n%d restarts\n", me);
       endProcess();
       WHEN(my.stage == backedUp || PLANTED(sealNotOnDisk), my.stage = running);
       WHEN(my.built != noCluster && PLANTED(startBeforeClaim), replaceFiles(my.built, true)) }

  /* The machine is lost, and an empty instance takes its place. */
  :: d_step { true ->
       printf("n%d is replaced by an empty instance\n", me);
       endProcess();
       replaceFiles(noCluster, false) }
  od
}

active proctype clock() {
  do
  /* The mode is chosen before the first claim. */
  :: d_step { record == noCluster && !hasLease -> printf("there is a lease\n"); hasLease = true }

  /* All clocks run equally fast. The product's permits end 5 % earlier, for those that do not. */
  :: d_step { true ->
       printf("tick\n");
       for (i : 0 .. NODES - 1) {
         WHEN(node[i].permit > 0, node[i].permit--);
         WHEN(node[i].swapPermit > 0, node[i].swapPermit--);
         WHEN(node[i].seen == thisVersion && node[i].watched < claimWait, node[i].watched++)
       }
       WHEN(permitTime < claimWait && sinceAnnouncement < LONG, sinceAnnouncement++);
       i = 0 }
  od
}
