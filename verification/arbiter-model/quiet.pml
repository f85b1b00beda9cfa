/* No second holder after a claim: how the quiet time is recorded, raised and lowered.
 *
 * The model has one lock, as the kinds of grants do not affect each other. It takes from record.pml
 * that a cluster serves no more after a claim, and lets a claim happen at any moment. */

mtype:Case = {
  none,

  /* Mistakes, each with the guarantee that it breaks. */
  noQuietTime,         /* oneHolder: a successor grants at once */
  quietLostAtClose,    /* oneHolder: the final backup lacks what is left of the quiet time */
  grantBeforeRaise,    /* oneHolder: a grant does not wait for the swap that raises the time */
  trustARead,          /* oneHolder: a leader grants under a time that it has only read */
  trustWhileLowering,  /* oneHolder: a leader grants under the old time until its swap is done */
  trustAcrossTerms,    /* oneHolder: a leader trusts a swap of one of its earlier terms */
  deposedLeaderLowers, /* oneHolder: a leader writes although the record has a later term */
  lowerUnderProposal,  /* oneHolder: a grant that is not applied yet does not count */
  lowerBeforeApplying, /* oneHolder: a new leader lowers before it has applied the log */
  lowerWhileQuiet,     /* oneHolder: what is left of the quiet time does not count */
  claimDropsTime,      /* oneHolder: a claim does not copy the recorded time */

  /* Goals. */
  grantAfterRaise,     /* goal: the longest TTL is granted */
  grantAfterQuiet,     /* goal: a successor grants the lock that a former cluster had granted */
  timeFalls,           /* goal: the recorded time falls from the longest TTL to nothing */
  theLimit             /* goal: without a lease, an unrecorded grant gets a second holder */
}

#include "common.pml"

/* The guarantee: no grant while a former cluster's holder relies on the lock, but for the limit. */
bool oneHolder = true;

#define NODES 2
#define TERMS 3 /* of each cluster */
#define LONG 2  /* ticks: the longest TTL plus delay */

bool hasLease = true; /* the mode */

/* The record. */
byte recordedTime;
byte recordedTerm; /* of the leader that wrote the time */

/* The present cluster. Its log and state are the same on all replicas. */
byte term;
byte proposedTtl; /* of a grant that is in the log, but not applied */
byte grantedTtl;  /* of the holder in the state */
byte quietLeft;

typedef Node {
  byte leads;    /* the term in which it believes that it leads; 0: none */
  bool caughtUp; /* it has applied an entry of that term */
  byte oldNeed;  /* once it is deposed: the TTL in its state, which no longer changes */
  byte trusted;  /* the time under which it grants */

  /* Its last swap. That may land after the node has crashed or given up. */
  bool underWay;
  bool awaited;
  byte swapTime;
  byte swapTerm;
}
Node node[NODES];
#define my node[me]

/* The clients: for how many more ticks they rely on the lock. */
byte holderLeft;       /* of the present cluster */
byte formerLeft;       /* of former clusters */
bool unrecorded;       /* the present grant followed a failed call, and is not recorded yet */
byte unrecordedLeft;   /* of former clusters, with such a grant: the limit */
bool hadFormerHolder;  /* for a goal */

#define IS_LEADER (my.leads && my.leads == term)
#define SERVES (IS_LEADER && my.caughtUp)
#define IS_FREE (!proposedTtl && !grantedTtl && !quietLeft)
#define STATE_NEED (PLANTED(lowerUnderProposal) -> grantedTtl : MAX(grantedTtl, proposedTtl))

/* The least time that a leader may record: for its holders, its proposals, and former holders. */
#define NEED MAX((SERVES -> STATE_NEED : my.oldNeed), (PLANTED(lowerWhileQuiet) -> 0 : quietLeft))

#define MAY_RECORD(time) (my.leads && !my.awaited && time >= NEED \
                          && (my.caughtUp || PLANTED(lowerBeforeApplying)) \
                          && (my.leads >= recordedTerm || PLANTED(deposedLeaderLowers)))

/* The leader has read the record, and swaps. It trusts a lower time from now on, as the swap may
 * land at any moment. */
inline record(time) {
  printf("n%d sends a swap with the time %d\n", me, time);
  my.underWay = true;
  my.awaited = true;
  my.swapTime = time;
  my.swapTerm = my.leads;
  WHEN(!PLANTED(trustWhileLowering), my.trusted = MIN(my.trusted, time))
}

#define MAY_GRANT(ttl) (SERVES && IS_FREE && (ttl <= my.trusted || PLANTED(grantBeforeRaise) \
                                              || ttl <= recordedTime && PLANTED(trustARead)))

inline propose(ttl) {
  printf("n%d proposes a grant with the TTL %d\n", me, ttl);
  proposedTtl = ttl
}

inline applyGrant() {
  printf("the lock is granted\n");
  guarantee(oneHolder, formerLeft == 0);
  reach(grantAfterRaise, proposedTtl == LONG && !unrecorded);
  reach(grantAfterQuiet, hadFormerHolder && !unrecorded);
  reach(theLimit, unrecordedLeft > 0);
  grantedTtl = proposedTtl;
  holderLeft = proposedTtl;
  proposedTtl = 0
}

inline forgetSwap(n) {
  node[n].underWay = false;
  node[n].awaited = false;
  node[n].swapTime = 0;
  node[n].swapTerm = 0
}

inline giveUp(n) {
  node[n].awaited = false;
  WHEN(!node[n].underWay, forgetSwap(n))
}

inline stopLeading(n) {
  giveUp(n);
  node[n].leads = 0;
  node[n].caughtUp = false;
  node[n].oldNeed = 0;
  WHEN(!PLANTED(trustAcrossTerms), node[n].trusted = 0)
}

/* A claim keeps the recorded time, and begins the terms anew. */
inline beginCluster() {
  WHEN(PLANTED(claimDropsTime), recordedTime = 0);
  recordedTerm = 0;
  term = 0;
  proposedTtl = 0;
  grantedTtl = 0;
  for (i : 0 .. NODES - 1) { stopLeading(i); forgetSwap(i); node[i].trusted = 0 }
  i = 0;
  if
  :: unrecorded -> unrecordedLeft = MAX(unrecordedLeft, holderLeft)
  :: else -> formerLeft = MAX(formerLeft, holderLeft)
  fi;
  hadFormerHolder = (GOAL == grantAfterQuiet && formerLeft > 0);
  holderLeft = 0;
  unrecorded = false
}

active [NODES] proctype instance() {
  do
  /* The node is elected. The former leader does not notice. */
  :: d_step { term < TERMS ->
       printf("n%d is elected\n", me);
       WHEN(term && node[1 - me].leads == term && node[1 - me].caughtUp,
            node[1 - me].oldNeed = STATE_NEED);
       stopLeading(me);
       term++;
       my.leads = term }

  /* It applies an entry of its term. A proposal of its predecessor is applied before, or lost. */
  :: d_step { IS_LEADER && !my.caughtUp ->
       printf("n%d has applied the log\n", me);
       WHEN(proposedTtl, applyGrant());
       my.caughtUp = true }
  :: d_step { IS_LEADER && !my.caughtUp && proposedTtl ->
       printf("the proposal is lost\n");
       proposedTtl = 0;
       unrecorded = false }

  /* Raise or lower the time. */
  :: d_step { MAY_RECORD(0) -> record(0) }
  :: d_step { MAY_RECORD(1) -> record(1) }
  :: d_step { MAY_RECORD(LONG) -> record(LONG) }

  /* The arbiter takes the swap, however late. The other swap under way is refused. */
  :: d_step { my.underWay ->
       printf("the swap of n%d lands\n", me);
       reach(timeFalls, recordedTime == LONG && my.swapTime == 0);
       recordedTime = my.swapTime;
       recordedTerm = my.swapTerm;
       my.underWay = false;
       WHEN(!my.awaited, forgetSwap(me));
       WHEN(node[1 - me].underWay, forgetSwap(1 - me)) }

  /* The answer "done" arrives. No earlier swap can land now, and no earlier leader writes. */
  :: d_step { my.awaited && !my.underWay ->
       printf("n%d learns that its swap is done\n", me);
       my.trusted = my.swapTime;
       WHEN(SERVES && my.trusted >= STATE_NEED, unrecorded = false);
       forgetSwap(me) }
  :: d_step { my.awaited -> printf("n%d gives its swap up\n", me); giveUp(me) }

  /* Grant, under a time that this leader has recorded in this term. */
  :: d_step { MAY_GRANT(1) -> propose(1) }
  :: d_step { MAY_GRANT(LONG) -> propose(LONG) }
  :: d_step { SERVES && proposedTtl -> applyGrant() }

  /* The limit: without a lease, a grant goes ahead when the call to record it has failed. */
  :: d_step { !hasLease && SERVES && IS_FREE && my.trusted < LONG ->
       printf("n%d cannot reach the arbiter\n", me);
       propose(LONG);
       unrecorded = true }

  /* The holder renews its session. It releases the lock, or its session expires. */
  :: d_step { SERVES && grantedTtl -> printf("the holder renews\n"); holderLeft = grantedTtl }
  :: d_step { SERVES && grantedTtl ->
       printf("the holder leaves\n");
       grantedTtl = 0;
       holderLeft = 0;
       unrecorded = false }

  :: d_step { my.leads -> printf("n%d restarts\n", me); stopLeading(me); my.trusted = 0 }

  /* Close, and claim from the final backup. That has the holder, and the rest of the quiet time. */
  :: d_step { SERVES ->
       printf("n%d closes the cluster, and a successor claims\n", me);
       quietLeft = MAX(grantedTtl, (PLANTED(quietLostAtClose) -> 0 : quietLeft));
       beginCluster() }
  od
}

active proctype world() {
  do
  :: d_step { hasLease -> printf("the cluster has no lease\n"); hasLease = false }

  /* A claim that may lose writes knows no holder. It is quiet for the recorded time. */
  :: d_step { true ->
       printf("the cluster is lost, and a successor claims\n");
       quietLeft = (PLANTED(noQuietTime) -> 0 : recordedTime);
       beginCluster() }

  :: d_step { true ->
       printf("tick\n");
       WHEN(quietLeft > 0, quietLeft--);
       WHEN(holderLeft > 0, holderLeft--);
       WHEN(formerLeft > 0, formerLeft--);
       WHEN(unrecordedLeft > 0, unrecordedLeft--) }
  od
}
