/* What the three models share. The script `check` sets MISTAKE and GOAL. */

#ifndef MISTAKE
#define MISTAKE none
#endif
#ifndef GOAL
#define GOAL none
#endif

/* Whether this run has the mistake. To read the correct rules, take it as false. */
#define PLANTED(mistake) (MISTAKE == mistake)

#define MIN(a, b) ((a) < (b) -> (a) : (b))
#define MAX(a, b) ((a) > (b) -> (a) : (b))

/* Each node is a process, and `me` is its number. A set of nodes has one bit for each. */
#define me _pid
#define ONLY(node) (1 << (node))
#define HAS(set, node) (((set) >> (node)) & 1)

#define WHEN(condition, action) if :: (condition) -> action :: else fi

/* The assertion goes through a variable, so that Spin reports it by that name. */
inline guarantee(name, condition) {
  name = (condition);
  assert(name)
}

/* Fails in the run that looks for this goal, which shows that the model gets here. */
bool goalNotReached = true;
inline reach(goal, condition) {
  guarantee(goalNotReached, !(GOAL == goal && (condition)))
}

/* The variable of loops. It is 0 between steps, so that it adds no states. */
byte i;
