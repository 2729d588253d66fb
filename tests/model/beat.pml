/*
 * The self-fence bound from the last heartbeat: one boot, one voter, and one area of the boot's terms. freeze.pml has
 * several areas and their ids. Safety: once a proof is committed, the boot runs no guest until it is admitted again.
 *
 * No read is atomic: it takes the blocks in any order, while writes land and time passes. A write may fail, be torn,
 * or land after later ones. It lands at most once.
 *
 * The daemon and the feeder extend independently, so one writer stands for both, and picks a block for each write.
 * Numbers never repeat, so a block is described by how it compares with what the voter last read there.
 *
 * To keep the searches small, each run adds one feature to a slot of one block and a denial of one copy: FEEDER_BLOCK,
 * TWO_COPIES of which one may be erased, an UPGRADE from programs that extend on a read alone, or a readmission (MAX).
 */
#define TTL 2
#ifndef MAX
#define MAX 1
#endif
#define DAEMON 0
#define FEEDER 1
#ifdef FEEDER_BLOCK
#define BLOCKS 3
#else
#define BLOCKS 1
#endif
#ifdef TWO_COPIES
#define COPIES 3
#else
#define COPIES 1
#endif
#ifndef UPGRADE
#define UPGRADE 0
#endif
#define SAME 0
#define NEW 1
#define TORN 2
#define BIT(a) (1 << (a))
#define UP(x, limit) x = (x < (limit) -> x + 1 : x)
#define DOWN(x) x = (x -> x - 1 : 0)
#define RAISE(x, to) x = ((to) > x -> (to) : x)

/* The committed state. writesFirst is part of the boot's terms. */
byte position, deniedAt, sinceGrant;
bool writesFirst = !UPGRADE, proven;

/* The area: the boot's blocks, and the voter's two copies with the position of a denial. */
byte block[2], copy[2];
bool lateDenialWrite = (COPIES == 3);

/* The boot. A daemon or feeder of 0.5.0 extends on a read alone. */
mtype = { idle, writing, landed, reading };
mtype phase = idle;
bool runs = true, hasOldProgram = UPGRADE;
byte age, copiesRead, permit, deadline = TTL;

/* The voter. Its read covers the boot's blocks (bits 0 and 1) and its own copies (bits 2 and 3). */
bool scanning, sawChange, missedDenial, beganDurable, durable, checked;
byte scanned, quietFor, durableFor;

#ifdef FEEDER_BLOCK_IGNORED
#define IS_CHANGE(b) (b == DAEMON && block[b] != SAME)
#elif defined TORN_IS_NO_CHANGE
#define IS_CHANGE(b) (block[b] == NEW)
#else
#define IS_CHANGE(b) (block[b] != SAME)
#endif

#ifdef TERMS_IGNORED
#define MAY_SHORTEN true
#else
#define MAY_SHORTEN writesFirst
#endif

#ifdef GRANTS_IGNORED
#define LEASE_IS_OVER true
#else
#define LEASE_IS_OVER (sinceGrant == TTL)
#endif

#define END_ROUND phase = idle; age = 0; copiesRead = 0

inline scanBlock(b) {
  sawChange = sawChange || IS_CHANGE(b);
  block[b] = (block[b] == TORN -> TORN : SAME);
  scanned = scanned | BIT(b)
}

inline scanCopy(c) {
#ifdef ONE_COPY
  missedDenial = missedDenial || (c == 0 && (!deniedAt || copy[c] < deniedAt));
#else
  missedDenial = missedDenial || !deniedAt || copy[c] < deniedAt;
#endif
  scanned = scanned | BIT(2 + c)
}

inline readCopy(c) {
  if
  :: copy[c] > permit -> END_ROUND
  :: else -> copiesRead = copiesRead | BIT(c)
  fi
}

active proctype world() {
  do
  /* Time passes. The watchdog ends the guest when the last deadline has passed. */
  :: d_step {
       DOWN(deadline); UP(sinceGrant, TTL); UP(quietFor, TTL); UP(durableFor, durable * TTL);
       UP(age, (phase != idle) * TTL); runs = runs && deadline
     }

  /* The CRM. A new denial, or none, stops the voter's timer. */
  :: d_step { !deniedAt && position < MAX -> position++; deniedAt = position }
  :: d_step {
       deniedAt && position < MAX ->
       position++; deniedAt = 0; proven = false; durable = false; durableFor = 0; beganDurable = false;
       missedDenial = scanning;
#ifndef EARLIER_CHECK_COUNTS
       checked = false
#endif
     }
  :: d_step {
       !deniedAt && !writesFirst && !hasOldProgram -> writesFirst = true;
#ifndef NEW_TERMS_COUNT_AT_ONCE
       sinceGrant = 0
#endif
     }
  :: d_step { deniedAt && LEASE_IS_OVER && durable && durableFor == TTL -> proven = true }
  :: d_step {
       deniedAt && LEASE_IS_OVER && MAY_SHORTEN && checked && quietFor == TTL -> proven = true;
#if WITNESS == 1
       assert(durableFor > 0)
#endif
     }

  /* The voter. One write of its previous daemon may still arrive. */
  :: copy[0] = deniedAt
  :: d_step { COPIES == 3 -> copy[1] = deniedAt }
  :: d_step { lateDenialWrite -> lateDenialWrite = false; copy[0] = 0 }
  :: d_step { !scanning -> scanning = true; beganDurable = durable }
  :: d_step { scanning && !(scanned & BIT(0)) -> scanBlock(DAEMON) }
  :: d_step { scanning && (BLOCKS & ~scanned & BIT(1)) -> scanBlock(FEEDER) }
  :: d_step { scanning && !(scanned & BIT(2)) -> scanCopy(0) }
  :: d_step { scanning && COPIES == 3 && !(scanned & BIT(3)) -> scanCopy(1) }
  :: d_step {
       scanned == BLOCKS + 4 * COPIES ->
       durable = !missedDenial; durableFor = durable * durableFor;
#ifdef CHECKED_BY_THE_SAME_READ
       checked = durable;
#else
       checked = durable && beganDurable;
#endif
       quietFor = (sawChange -> 0 : quietFor);
       scanning = false; scanned = 0; sawChange = false; missedDenial = false; beganDurable = false
     }

  /* The boot. */
  :: d_step { !deniedAt -> permit = position; deadline = TTL; sinceGrant = 0; runs = true }
  :: d_step { hasOldProgram && phase == idle -> hasOldProgram = false }
  :: d_step { phase == idle && hasOldProgram -> phase = reading }
  :: d_step { phase == idle -> phase = writing }
  :: d_step { phase == writing -> block[DAEMON] = NEW; phase = landed }
  :: d_step { phase == writing && BLOCKS == 3 -> block[FEEDER] = NEW; phase = landed }
  :: d_step {
       phase == landed -> phase = reading;
#ifdef EXTENDED_FROM_THE_READ
       age = 0
#endif
     }
#ifdef FAILED_WRITE_EXTENDS
  :: d_step { phase == writing -> phase = reading }
#endif
  :: d_step { phase == reading -> readCopy(0) }
  :: d_step { phase == reading && COPIES == 3 -> readCopy(1) }
#ifdef READ_BEFORE_THE_WRITE
  :: d_step { phase == writing -> readCopy(0) }
#endif
  :: d_step { phase == reading && copiesRead == COPIES -> RAISE(deadline, TTL - age); END_ROUND }
  /* A call fails. Such a write, or one in progress, may show at any time, whole or in part. */
  :: d_step { END_ROUND }
  :: block[DAEMON] = NEW
  :: block[DAEMON] = TORN
  :: d_step { BLOCKS == 3 -> block[FEEDER] = NEW }
  :: d_step { BLOCKS == 3 -> block[FEEDER] = TORN }
#ifdef WRITE_LANDS_TWICE
  :: block[DAEMON] = SAME
#endif

  :: assert(!(proven && runs))
#if WITNESS == 2
  :: assert(!(writesFirst && runs && sinceGrant == TTL && deadline == TTL))
#endif
  od
}
