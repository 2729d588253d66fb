/*
 * The storage heartbeat: one boot with a proving watchdog, one voter that writes denials, and two storages.
 * Safety: once a proof is committed, the boot runs no guest until it is admitted again.
 *
 * The log is a sequence of committed states (log.pml). A position counts its entries. A lease is a deadline that is
 * only granted while the boot is online (lease.pml). The watchdog ends the guest when the last deadline has passed.
 * Reads, writes and permits take any time.
 *
 * With DISK, area 0 is on a disk of its own, which cannot create or delete an area atomically. A second creator's
 * header may land at any time, and formatting erases the label and then each block. Both change the area's id.
 *
 * With HOLD, the last deadline freezes the guest and filters its writes instead. A write stays in flight until the
 * filter is lifted, also after a kill. What was alive or in flight at a proof must never act again.
 */
#define TTL 2
#ifndef MAX
#define MAX 3
#endif
#define BIT(a) (1 << (a))
#define COPY(a, c) area[2 * (a) + (c)]

/* The committed state. Terms are a set of areas. */
byte position, deniedAt, terms = 1;
bool proven;

/* The voter's slot in each area has two copies. Each holds the position of a denial, or 0. */
byte area[4], durableFor[2], sinceGrant;
bool lateWrite = true;

/* Whether area 0 has another id than the one in the terms, and whether it is being formatted. */
bool otherId, formatting;

/* The boot. */
bool runs = true, reading;
byte permit, permitTerms = 1, wish = 1, deadline = TTL, lease = TTL, denial, ended;
byte readAge, readAreas;

#ifdef HOLD
bool holds, inFlight, outdated;
#ifdef NO_FILTER
#define FILTERS false
#else
#define FILTERS holds
#endif
#define EXPIRE holds = holds || (!deadline && (runs || inFlight))
#define MAY_RETURN (!proven || !(runs || holds))
#define MAY_START (!holds)
#ifdef ENDED_WITH_WRITES
#define IS_DRAINED true
#else
#define IS_DRAINED (!inFlight)
#endif
#define PROVE proven = true; outdated = runs || inFlight
#define KILL runs = false; outdated = outdated && inFlight
#define VIOLATED ((proven || outdated) && ((runs && !holds) || (inFlight && !FILTERS)))
#else
#define EXPIRE runs = runs && deadline
#define MAY_RETURN true
#define MAY_START true
#define IS_DRAINED true
#define PROVE proven = true
#define KILL runs = false
#define VIOLATED (proven && runs)
#endif

#ifdef OLD_TERMS_UNTIL_COMMITTED
#define REQUIRED permitTerms
#elif defined NEW_TERMS_BEFORE_COMMITTED
#define REQUIRED wish
#else
#define REQUIRED (permitTerms | wish)
#endif

#ifdef ONE_COPY
#define DURABLE(a) (deniedAt && COPY(a, 0) >= deniedAt)
#elif defined EARLIER_DENIAL_COUNTS
#define DURABLE(a) (deniedAt && COPY(a, 0) && COPY(a, 1))
#else
#define DURABLE(a) (deniedAt && COPY(a, 0) >= deniedAt && COPY(a, 1) >= deniedAt)
#endif

#ifdef ANY_AREA_EXTENDS
#define ALL_READ (readAreas & REQUIRED)
#else
#define ALL_READ ((readAreas & REQUIRED) == REQUIRED)
#endif

#ifdef EARLIER_END_COUNTS
#define HAS_ENDED ended
#else
#define HAS_ENDED (ended >= deniedAt)
#endif

#define EXPIRED(a) ((terms & BIT(a)) && durableFor[a] > TTL)
#define UP(x, limit) x = (x < (limit) -> x + 1 : x)
#define DOWN(x) x = (x -> x - 1 : 0)
#define RAISE(x, to) x = ((to) > x -> (to) : x)

inline read(a) {
  if
  :: COPY(a, 0) > permit || COPY(a, 1) > permit -> RAISE(denial, COPY(a, 0)); RAISE(denial, COPY(a, 1))
  :: else -> readAreas = readAreas | (a == 0 && otherId -> 0 : BIT(a))
  fi
}

active proctype world() {
  do
  /* Time passes. durableFor is 0 until the voter has read its denial back. */
  :: d_step {
       DOWN(deadline); DOWN(lease); UP(sinceGrant, TTL); UP(readAge, reading * TTL);
       UP(durableFor[0], (durableFor[0] -> TTL + 1 : 0)); UP(durableFor[1], (durableFor[1] -> TTL + 1 : 0));
       EXPIRE
     }

  /* The CRM. */
  :: d_step { !deniedAt && position < MAX -> position++; deniedAt = position }
  :: d_step {
       deniedAt && position < MAX && MAY_RETURN ->
       position++; deniedAt = 0; proven = false; durableFor[0] = 0; durableFor[1] = 0
     }
  :: d_step { !deniedAt && terms != wish -> terms = wish; sinceGrant = 0 }
  :: d_step { deniedAt && sinceGrant == TTL && (EXPIRED(0) || EXPIRED(1)) -> PROVE }
  :: d_step { deniedAt && HAS_ENDED -> PROVE }

  /* The voter. One write of its previous daemon may still arrive. */
  :: COPY(0, 0) = deniedAt
  :: COPY(0, 1) = deniedAt
  :: d_step { COPY(1, 0) = deniedAt; COPY(1, 1) = deniedAt }
  :: d_step { lateWrite -> lateWrite = false; COPY(0, 0) = 0 }
  :: d_step { DURABLE(0) && !otherId -> RAISE(durableFor[0], 1) }
  :: d_step { DURABLE(1) -> RAISE(durableFor[1], 1) }

#ifdef DISK
  /* The voter's timer runs on until it reads the area again. */
  :: otherId = true
#ifdef FORMAT_KEEPS_ID
  :: formatting = true
#else
  :: d_step { otherId = true; formatting = true }
#endif
  :: d_step { formatting -> COPY(0, 0) = 0 }
  :: d_step { formatting -> COPY(0, 1) = 0 }
  :: d_step { otherId -> durableFor[0] = 0 }
#endif

  /* The boot. */
  :: d_step { !deniedAt -> permit = position; permitTerms = terms; denial = 0 }
  :: d_step { !deniedAt && !denial -> lease = TTL; deadline = TTL; sinceGrant = 0 }
  :: d_step { lease && MAY_START -> runs = true }
  /* The terms follow its guests' storages: they change, or widen and then narrow. One proposal is open at a time. */
  :: d_step { wish == 1 -> wish = 2 }
  :: d_step { wish == 1 -> wish = 3 }
  :: d_step { wish == 3 && permitTerms == 3 -> wish = 2 }
  :: d_step { reading = true; readAge = 0; readAreas = 0 }
  :: d_step { reading -> read(0) }
  :: d_step { reading -> read(1) }
  :: d_step {
       reading && !denial && ALL_READ ->
#ifdef EXTENDED_FROM_END_OF_READ
       readAge = 0;
#endif
       RAISE(deadline, TTL - readAge); reading = false; readAge = 0; readAreas = 0
     }
#ifdef ENDED_WITH_A_LEASE
  :: d_step { denial -> KILL; ended = denial }
#else
  :: d_step { denial && !lease && IS_DRAINED -> KILL; ended = denial }
#endif

#ifdef HOLD
  :: d_step { runs && !holds -> inFlight = true }
  :: d_step { inFlight && (!FILTERS || !runs) -> inFlight = false; outdated = outdated && runs }
  :: d_step { holds && runs -> KILL }
  :: d_step { holds && (lease || !(runs || inFlight)) -> holds = false }
#endif

  :: assert(!VIOLATED)
#if WITNESS == 1
  :: assert(!(runs && !lease && deadline == TTL))
#elif WITNESS == 2
  :: assert(!(proven && !ended))
#elif WITNESS == 3
  :: assert(!(proven && runs && inFlight))
#endif
  od
}
