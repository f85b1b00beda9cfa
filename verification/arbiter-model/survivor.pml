/* The survivor of two voters takes its group over, within Raft's terms, logs and configurations.
 *
 * As in the product, a configuration takes effect when it is applied, a leader sends entries before
 * its own write is durable, and a restart may forget how far the log was committed. A message and
 * its answer are one step, and a replica applies what it knows to be committed at once. Every entry
 * counts as a client's write. No step ever has to happen, so any node may be lost or cut off, and
 * no rule here depends on a clock or on the mode. */

mtype:Case = {
  none,

  /* Mistakes, each with the guarantee that it breaks. */
  noSwap,                /* oneLeader: a sealed voter takes over without the arbiter */
  lastTermNotChecked,    /* oneLeader: a voter swaps although its log ends before the recorded term */
  configurationNotFirst, /* oneLeader: the term of a take-over begins with an ordinary entry */
  takeOverAfterVoting,   /* oneLeader: the grant still counts after a vote for another */
  sealOutlivesProcess,   /* oneLeader: a restart takes its stored vote for a seal */
  onlyAppliedChecked,    /* oneLeader: configurations later in the log need not require the survivor */
  twoVotersDirectly,     /* noLoss: a change to two voters uses no joint configuration */
  takeOverWhileJoint,    /* noLoss: a joint configuration of two voters counts as two voters */

  /* Goals. */
  takeOverCommits,       /* goal: a survivor commits alone */
  takeOverAfterChange,   /* goal: it does so after the group has changed to two voters */
  takeOverInTurn,        /* goal: the other returns, becomes a voter, and takes over in its turn */
  takeOverAfterRestart,  /* goal: the recorded survivor restarts, and still takes over */
  raftAfterSeal,         /* goal: Raft elects a leader although a survivor is recorded */
  lateSwap               /* goal: a swap lands after its sender has left the seal */
}

#include "common.pml"

/* The guarantees. */
bool noLoss = true;    /* A new leader has each committed entry, and none is ever replaced. */
bool oneLeader = true; /* A term has one leader, once. */

/* The bounds. More nodes leave room for fewer entries and terms. */
#define NODES 3
#define ROOM 5
byte nodes, lastIndex, lastTerm;
byte changesLeft; /* how often leaders may still begin a change of the voters */

/* An entry is a number. An ordinary one has only a term. A configuration has voters, and a joint
 * one also outgoing voters. */
#define ENTRY(term, voters, outgoing) ((term) | (voters) << 3 | (outgoing) << 6)
#define TAKE_OVER (1 << 9)
#define TERM(entry) ((entry) & 7)
#define VOTERS(entry) ((entry) >> 3 & 7)
#define OUTGOING(entry) ((entry) >> 6 & 7)

#define SIZE(set) (HAS(set, 0) + HAS(set, 1) + HAS(set, 2))
#define IS_MAJORITY(set, voters) (2 * SIZE((set) & (voters)) > SIZE(voters))
#define IS_QUORUM(set, entry) (IS_MAJORITY(set, VOTERS(entry)) \
                               && (!OUTGOING(entry) || IS_MAJORITY(set, OUTGOING(entry))))
#define IS_VOTER(entry) HAS(VOTERS(entry) | OUTGOING(entry), me)
#define NEEDS_ME(entry) (!IS_QUORUM(7 & ~ONLY(me), entry))

/* A sealed replica has voted for itself in its term. A granted one is also in the record. */
mtype:Role = { follower, sealed, granted, leader }

typedef Node {
  byte term = 1;
  mtype:Role role = follower;
  short log[ROOM]; /* entry 0 is the first configuration */
  byte last;       /* index */
  byte applied;    /* index */
}
Node node[NODES];
#define my node[me]
#define LAST_TERM(n) TERM(node[n].log[node[n].last])

/* The record. */
byte survivor = NODES; /* none yet */
byte survivorTerm;

/* The swap that lands next, whatever becomes of its sender. Others against the same version are
 * refused, which is as if they were not sent. */
byte swapper;
byte swapTerm; /* 0: none */

/* What only the guarantees look at. */
short committed[ROOM];
byte lastCommitted;
byte ledTerms = ONLY(1);

/* Variables within a step. They are 0 between steps. */
short configuration;
byte set, index;
bool holds;

inline endStep() { configuration = 0; set = 0; index = 0; holds = false; i = 0 }

/* Finds the configuration in force: the last applied one, or that of this leader's take-over. */
inline findConfiguration() {
  for (i : 0 .. my.last) {
    WHEN(VOTERS(my.log[i]) && i <= my.applied ||
         my.log[i] & TAKE_OVER && TERM(my.log[i]) == my.term && my.role == leader,
         configuration = my.log[i])
  }
}

inline append(entry) {
  my.last++;
  my.log[my.last] = entry
}

inline truncate(n, keep) {
  for (i : keep + 1 .. ROOM - 1) { node[n].log[i] = 0 }
  node[n].last = keep
}

/* A replica that takes part in ordinary Raft leaves its seal, and its grant is void. */
inline follow(n) {
  node[n].term = my.term;
  WHEN(node[n].role != granted || !PLANTED(takeOverAfterVoting), node[n].role = follower)
}

inline lead() {
  guarantee(oneLeader, !HAS(ledTerms, my.term));
  guarantee(noLoss, my.log[lastCommitted] == committed[lastCommitted]);
  ledTerms = ledTerms | ONLY(my.term);
  my.role = leader
}

#define HAS_ROOM (my.last < lastIndex)
#define WOULD_VOTE(n) (node[n].term <= my.term && (LAST_TERM(n) < LAST_TERM(me) \
                       || LAST_TERM(n) == LAST_TERM(me) && node[n].last <= my.last))
#define NEXT ((me + 1) % nodes)
#define PREVIOUS ((me + nodes - 1) % nodes)

/* Raft: this node campaigns in the next term, and gets the votes of these nodes. */
inline elect(electors) {
  findConfiguration();
  holds = IS_QUORUM(electors, configuration) && IS_VOTER(configuration);
  for (i : 0 .. nodes - 1) { holds = holds && (!HAS(electors, i) || WOULD_VOTE(i)) }
  if
  :: holds ->
     my.term++;
     printf("n%d is elected in term %d\n", me, my.term);
     for (i : 0 .. nodes - 1) { WHEN(HAS(electors, i), follow(i)) }
     lead();
     append(ENTRY(my.term, 0, 0));
     reach(raftAfterSeal, survivorTerm && !HAS(ledTerms, survivorTerm))
  :: else
  fi;
  endStep()
}

/* Raft: the leader sends the next entry that n lacks, if any, and how far the log is committed. */
inline replicate(n) {
  follow(n);
  do
  :: index < my.last && TERM(node[n].log[index + 1]) == TERM(my.log[index + 1]) -> index++
  :: else -> break
  od;
  if
  :: index < my.last ->
     index++;
     truncate(n, index);
     node[n].log[index] = my.log[index]
  :: else
  fi;
  node[n].applied = MAX(node[n].applied, MIN(my.applied, index));
  printf("n%d has the log of n%d up to %d, applied to %d\n", n, me, index, node[n].applied);
  endStep()
}

/* Raft: the leader commits up to an entry of its term that a quorum has. */
#define MAY_COMMIT(upTo) (my.role == leader && upTo > my.applied && TERM(my.log[upTo]) == my.term)
inline commit(upTo) {
  findConfiguration();
  for (i : 0 .. nodes - 1) {
    WHEN(node[i].term == my.term && node[i].log[upTo] == my.log[upTo], set = set | ONLY(i))
  }
  if
  :: IS_QUORUM(set, configuration) ->
     printf("n%d commits up to %d\n", me, upTo);
     for (i : 0 .. upTo) {
       guarantee(noLoss, i > lastCommitted || committed[i] == my.log[i]);
       committed[i] = my.log[i];
       WHEN(my.log[i] & TAKE_OVER, index = index | VOTERS(my.log[i]))
     }
     lastCommitted = MAX(lastCommitted, upTo);
     my.applied = upTo;
     reach(takeOverCommits, index);
     reach(takeOverAfterChange, index && SIZE(VOTERS(my.log[0])) != 2);
     reach(takeOverInTurn, SIZE(index) == 2);
     /* A leader that is removed steps down. */
     findConfiguration();
     WHEN(!IS_VOTER(configuration), my.role = follower)
  :: else
  fi;
  endStep()
}

/* Raft: the leader changes the voters, one change at a time, once it has committed in its term.
 * A joint configuration is left next. Each change to two voters goes through one: otherwise the
 * configuration before could commit later entries without the survivor. A change to one voter is
 * tried only among two nodes. */
#define MAY_CHANGE(voters) (my.role == leader && HAS_ROOM && voters < ONLY(nodes) \
                            && (nodes == 2 || SIZE(voters) > 1) \
                            && TERM(my.log[my.applied]) == my.term)
inline change(voters) {
  findConfiguration();
  if
  :: OUTGOING(configuration) -> holds = (voters == VOTERS(configuration))
  :: else -> holds = (voters != VOTERS(configuration) && changesLeft > 0)
  fi;
  for (i : my.applied + 1 .. my.last) { holds = holds && !VOTERS(my.log[i]) }
  WHEN(!OUTGOING(configuration) && (SIZE(voters ^ VOTERS(configuration)) > 1 ||
                                    SIZE(voters) == 2 && !PLANTED(twoVotersDirectly)),
       set = VOTERS(configuration));
  WHEN(holds && !OUTGOING(configuration), changesLeft--);
  WHEN(holds,
       append(ENTRY(my.term, voters, set));
       printf("n%d appends the voters %d, outgoing %d (a bit for each node)\n", me, voters, set));
  endStep()
}

/* Raft: a restart keeps term and vote. The commit index falls back as far as it can: each change
 * of the voters was stored together with the commit of the configuration before. */
inline restart() {
  for (i : 0 .. my.last) {
    WHEN(VOTERS(my.log[i]) && !(my.log[i] & TAKE_OVER), set = index);
    WHEN(VOTERS(my.log[i]), index = i)
  }
  my.applied = MIN(my.applied, set);
  printf("n%d restarts with its log up to %d, applied to %d\n", me, my.last, my.applied);
  /* The seal is only in memory. A stored vote may be that of a leader whose entries others have. */
  holds = PLANTED(sealOutlivesProcess) && my.role != follower && LAST_TERM(me) < my.term;
  my.role = (holds -> sealed : follower);
  endStep()
}

active [NODES] proctype replica() {
  me < nodes;
  do
  /* Seal. The applied configuration has two voters and is not joint, and each one from there to
   * the end of the log needs this replica. It raises its term, and votes for itself. */
  :: d_step { my.term < lastTerm && HAS_ROOM ->
       findConfiguration();
       holds = SIZE(VOTERS(configuration) | OUTGOING(configuration)) == 2 &&
               NEEDS_ME(configuration) &&
               (!OUTGOING(configuration) || PLANTED(takeOverWhileJoint));
       for (i : my.applied + 1 .. my.last) {
         holds = holds && (!VOTERS(my.log[i]) || NEEDS_ME(my.log[i]) || PLANTED(onlyAppliedChecked))
       }
       WHEN(holds, my.term++; my.role = sealed; printf("n%d seals in term %d\n", me, my.term));
       endStep() }

  /* Swap. A replica whose log ends before the recorded term may have been replaced in that term. */
  :: d_step { my.role == sealed && !swapTerm &&
              (LAST_TERM(me) >= survivorTerm || survivor == me || PLANTED(lastTermNotChecked)) ->
       printf("n%d reads the record, and sends a swap\n", me);
       swapper = me;
       swapTerm = my.term }

  /* The arbiter takes the swap, however late. */
  :: d_step { swapTerm && swapper == me ->
       printf("the record names n%d in term %d\n", me, swapTerm);
       reach(lateSwap, my.role == follower);
       reach(takeOverAfterRestart, survivor == me && LAST_TERM(me) < survivorTerm &&
                                   HAS(ledTerms, survivorTerm) && my.role == sealed);
       survivor = me;
       survivorTerm = swapTerm;
       WHEN(my.role == sealed && my.term == swapTerm, my.role = granted);
       swapper = 0;
       swapTerm = 0 }

  /* Take over. The first entry of the term makes this replica the only voter. So the other learns
   * that it is no voter before its last term lets it swap. */
  :: d_step { (my.role == granted || my.role == sealed && PLANTED(noSwap)) && HAS_ROOM ->
       printf("n%d takes over in term %d\n", me, my.term);
       lead();
       WHEN(PLANTED(configurationNotFirst) && my.last + 1 < lastIndex,
            append(ENTRY(my.term, 0, 0)));
       append(ENTRY(my.term, ONLY(me), 0) | TAKE_OVER);
       endStep() }

  /* The rest is ordinary Raft. */
  :: d_step { my.term < lastTerm && HAS_ROOM -> elect(ONLY(me)) }
  :: d_step { my.term < lastTerm && HAS_ROOM -> elect(ONLY(me) | ONLY(NEXT)) }
  :: d_step { my.term < lastTerm && HAS_ROOM -> elect(ONLY(me) | ONLY(PREVIOUS)) }
  :: d_step { my.term < lastTerm && HAS_ROOM && nodes == 3 -> elect(7) }
  :: d_step { my.term < lastTerm ->
       findConfiguration();
       WHEN(IS_VOTER(configuration),
            my.term++; my.role = follower;
            printf("n%d campaigns in vain in term %d\n", me, my.term));
       endStep() }

  /* A second ordinary entry in a row of the same term would show nothing new. */
  :: d_step { my.role == leader && HAS_ROOM && VOTERS(my.log[my.last]) ->
       printf("n%d appends a write\n", me);
       append(ENTRY(my.term, 0, 0)) }
  :: d_step { my.role == leader && node[NEXT].term <= my.term -> replicate(NEXT) }
  :: d_step { my.role == leader && node[PREVIOUS].term <= my.term -> replicate(PREVIOUS) }

  :: d_step { MAY_COMMIT(1) -> commit(1) }
  :: d_step { MAY_COMMIT(2) -> commit(2) }
  :: d_step { MAY_COMMIT(3) -> commit(3) }
  :: d_step { MAY_COMMIT(4) -> commit(4) }

  /* The set of n0 and n2 is left out: the set of n1 and n2 also drops one of two voters. */
  :: d_step { MAY_CHANGE(1) -> change(1) }
  :: d_step { MAY_CHANGE(2) -> change(2) }
  :: d_step { MAY_CHANGE(3) -> change(3) }
  :: d_step { MAY_CHANGE(6) -> change(6) }
  :: d_step { MAY_CHANGE(7) -> change(7) }

  /* A crash. A leader may lose its entries that are not committed, although others have them. */
  :: d_step { true -> restart() }
  :: d_step { my.role == leader ->
       do
       :: my.last > my.applied && LAST_TERM(me) == my.term -> truncate(me, my.last - 1)
       :: else -> break
       od;
       restart() }
  od
}

/* At first, n0 leads these voters in term 1. The other nodes are learners. */
inline begin(nodeCount, voters, indexBound, termBound, changes) {
  printf("n0 leads the voters %d among %d nodes\n", voters, nodeCount);
  nodes = nodeCount;
  lastIndex = indexBound;
  lastTerm = termBound;
  changesLeft = changes;
  committed[0] = ENTRY(1, voters, 0);
  for (i : 0 .. nodes - 1) { node[i].log[0] = committed[0] }
  node[0].role = leader;
  endStep()
}

active proctype start() {
  if
  :: d_step { begin(2, 3, 3, 4, 0) }
  :: d_step { begin(2, 3, 4, 3, 1) }
  :: d_step { begin(2, 1, 4, 4, 1) }
  :: d_step { begin(3, 3, 3, 2, 1) }
  :: d_step { begin(3, 7, 3, 2, 1) }
  fi
}
