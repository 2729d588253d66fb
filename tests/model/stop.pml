/*
 * The orderly stop of a daemon: the lease-free mark of one boot, the release of its watchdog, and the arming afterwards.
 *
 * Time is a proof only for a boot without the mark (lease.pml). So whenever the log has no mark, the boot must obey its
 * lease, and its watchdog must be armed. Rules and reports stay in the network for ever: they may be lost, late or repeated.
 *
 * Known-bad variants:
 *   ARMED_AFTER_RELEASE   a daemon that has decided to release its watchdog still follows an arming
 *   ARMED_BEFORE_RESUME   the next daemon confirms an arming before it has armed the watchdog
 * WITNESS=1: a boot is armed again after its watchdog was released.
 */
#ifndef MAX
#define MAX 5              /* log entries */
#endif
#define S 2                /* sessions */

byte applied;              /* the newest committed index */
byte mark;                 /* NodeRecord.LeaseFreeSince; 0 none */
byte open;                 /* the committed session */
bit stopped;               /* DaemonState.Stopped */

byte disarms[S];           /* the rules that were sent to a session: a bit per index */
byte arms[S];
byte confirmed[S];         /* the values of ArmedAt that it has reported while it obeyed its lease */

bit up = 1;
byte session;
byte leaseFree;            /* in the lease file */
byte armedAt;              /* in the process */
bit staysFree;             /* LeaseGuard.StayLeaseFree */
bit resumed = 1;           /* this daemon has armed the watchdog */
bit released;
#ifdef WITNESS
bit wasReleased;
#endif

#define HAS(set, i) (((set) >> (i)) & 1)
#define ARMING (applied > mark -> applied : mark + 1)

#ifdef ARMED_AFTER_RELEASE
#define MAY_ARM resumed
#elif defined(ARMED_BEFORE_RESUME)
#define MAY_ARM (!staysFree)
#else
#define MAY_ARM (resumed && !staysFree)
#endif

inline check() {
    assert(mark > 0 || (leaseFree == 0 && !released));
#ifdef WITNESS
    wasReleased = wasReleased || released;
    assert(!(mark == 0 && wasReleased));
#endif
}

#define INDEX(i) \
    :: d_step { up && HAS(disarms[session], i) && i >= armedAt && leaseFree < i -> leaseFree = i; check() } \
    :: d_step { up && HAS(arms[session], i) && leaseFree <= i && MAY_ARM -> \
        leaseFree = 0; \
        armedAt = (i > armedAt -> i : armedAt); \
        confirmed[session] = confirmed[session] | (1 << armedAt) \
       } \
    :: d_step { applied < MAX && mark > 0 && !stopped && i > mark && HAS(confirmed[open], i) -> applied++; mark = 0; check() }

active proctype world() {
end:
    do
    /* StopDaemon, of this daemon or of another one that costs quorum */
    :: d_step { applied < MAX && !stopped -> applied++; mark = applied; stopped = 1 }
    :: d_step { applied < MAX && !stopped -> applied++; mark = applied }
    :: d_step { applied < MAX && open < session -> applied++; open = session; stopped = 0 }
    :: d_step { applied < MAX -> applied++ }
    /* Disarming.Unacknowledged. What the CRM takes for quorum may change at any moment. */
    :: d_step { mark > 0 -> disarms[open] = disarms[open] | (1 << mark) }
    :: d_step { mark > 0 && !stopped -> arms[open] = arms[open] | (1 << ARMING) }
    INDEX(1) INDEX(2) INDEX(3) INDEX(4) INDEX(5) INDEX(6)
    /* the daemon exits, or crashes */
    :: d_step { up && leaseFree > 0 -> staysFree = 1 }
    :: d_step { up && staysFree -> released = 1; check() }
    :: d_step { up -> up = 0; armedAt = 0; staysFree = 0; resumed = 0 }
    :: d_step { !up && session < S - 1 -> up = 1; session++ }
    :: d_step { up && !resumed && !staysFree -> resumed = 1; released = 0 }
    od
}
