/*
 * SCSI reservations (docs/safety.md; KeyProof, KeyRegistration and Unfencing): two nodes that fence each other on two LUNs.
 *
 * Checked: a guest of a proven node can write to no LUN, and a new reservation cuts off no guest of a node that stayed online. The nodes are
 * alike, so only the guest of TARGET and its proof are modelled. PEER is always empty, which allows it every step.
 *
 * Each command to a LUN is one step, and may be delayed without limit or fail. Time stops no guest. A LUN may lose its reservation, with or
 * without its keys; an added LUN is one that has lost both.
 *
 * Assumed: the log and the leases are correct (log.pml, lease.pml), so a denied node gets no lease and commits no proof. A LUN keeps a
 * reservation from its reading for a proof until the node is admitted again.
 *
 * Known-bad:  -DRESERVATION_IGNORED      a missing key is a proof
 *             -DRESERVATION_READ_FIRST   the reservation is read before the keys
 *             -DONE_LUN_SUFFICES         only the first LUN is read
 *             -DERROR_IS_NO_KEY          a failed reading counts as a missing key
 *             -DFENCE_REGISTERS          a node registers its own key before it removes another
 *             -DREGISTERED_WITH_GUESTS   a node registers while it has a guest
 *             -DSTART_IGNORED            a node registers while a start is under way
 *             -DOLD_LEASE_SUFFICES       a start needs no lease from after the registration
 *             -DRESERVED_AT_ONCE         a reservation waits for no other key
 *             -DONLY_GUESTS_COUNT        it waits only for a node that has a guest
 * Witness:    -DWITNESS=1 a node is proven while its guest lives; -DWITNESS=2 a lost reservation is restored under a guest
 */
#define LUNS 2
#define LOSSES 2

#define TARGET 0
#define PEER 1
#define KEY(node, lun) key[(node) * LUNS + (lun)]
#define CAN_WRITE(lun) (!reserved[lun] || KEY(TARGET, lun))

#define NONE 0
#define STARTING 1
#define RUNNING 2

bit key[2 * LUNS] = 1;
bit reserved[LUNS] = 1;
byte losses;

/* of TARGET */
bit denied;
bit proven;
byte guest;                   /* RUNNING includes its pending writes */
bit registering;
bit leased = 1;               /* it has a lease that it requested after its last registration */
bit undisturbed;              /* neither denied nor preempted since PEER decided to reserve */

bit fencing;                  /* PEER's attempt belongs to the current denial */
byte relied;                  /* how many LUNs it has accepted for a proof */

#if defined(REGISTERED_WITH_GUESTS)
#define IS_EMPTY (guest != STARTING)
#elif defined(START_IGNORED)
#define IS_EMPTY (guest != RUNNING)
#else
#define IS_EMPTY (guest == NONE)
#endif

#if defined(RESERVED_AT_ONCE)
#define SPARES_TARGET(lun) true
#elif defined(ONLY_GUESTS_COUNT)
#define SPARES_TARGET(lun) (KEY(TARGET, lun) || denied || guest == NONE)
#else
#define SPARES_TARGET(lun) (KEY(TARGET, lun) || denied)
#endif

#ifdef OLD_LEASE_SUFFICES
#define MAY_START true
#else
#define MAY_START leased
#endif

#ifdef RESERVATION_IGNORED
#define READS_RESERVED(lun) true
#else
#define READS_RESERVED(lun) reserved[lun]
#endif

#ifdef ERROR_IS_NO_KEY
#define READS_NO_KEY(lun) true
#else
#define READS_NO_KEY(lun) !KEY(TARGET, lun)
#endif

/* The CRM, the voters and the guest. A proven node returns only empty; a denial without a proof may be lifted. */
active proctype cluster() {
end:
    do
    :: d_step { !denied -> denied = 1; undisturbed = 0 }
    :: d_step { denied && (!proven || guest == NONE) -> denied = 0; proven = 0; fencing = 0; relied = 0 }
    :: d_step { !denied && !registering && !leased -> leased = 1 }
    :: d_step { guest == NONE && !registering && MAY_START -> guest = STARTING }
    :: d_step { guest == STARTING -> guest = RUNNING }
    :: d_step { guest == RUNNING -> guest = NONE }
    :: d_step { proven && guest == RUNNING ->
#if WITNESS == 1
        assert(false);
#endif
        assert(!CAN_WRITE(0) && !CAN_WRITE(1)) }
    od
}

/* TARGET may not know of its denial, so none of its steps depends on that. */
active proctype targetRegisters() {
end:
    do
    :: d_step { IS_EMPTY -> registering = 1; leased = 0 };
        if
        :: d_step { KEY(TARGET, 0) = 1; registering = 0 }
        :: d_step { KEY(TARGET, 1) = 1; registering = 0 }
        fi
    od
}

/* The array accepts a reservation and a preemption from any registered node, also from a CRM that was deposed long ago. */
#ifdef FENCE_REGISTERS
#define TARGET_FENCES(lun) :: d_step { KEY(TARGET, lun) = 1; KEY(PEER, lun) = 0 }
#else
#define TARGET_FENCES(lun) :: d_step { KEY(TARGET, lun) -> KEY(PEER, lun) = 0 }
#endif

#define COMMANDS(lun) \
    TARGET_FENCES(lun) \
    :: d_step { KEY(TARGET, lun) -> reserved[lun] = 1 } \
    :: d_step { KEY(PEER, lun) -> KEY(TARGET, lun) = 0; undisturbed = 0 } \
    :: d_step { losses < LOSSES && relied <= lun -> losses++; reserved[lun] = 0 } \
    :: d_step { losses < LOSSES && relied <= lun -> losses++; reserved[lun] = 0; KEY(TARGET, lun) = 0; KEY(PEER, lun) = 0 }

active proctype array() {
end:
    do
    COMMANDS(0)
    COMMANDS(1)
    od
}

inline reserve(lun) {
    d_step { KEY(PEER, lun) && !reserved[lun] && SPARES_TARGET(lun) -> undisturbed = !denied };
    d_step {
        if
        :: KEY(PEER, lun) && !reserved[lun] ->
            reserved[lun] = 1;
#if WITNESS == 2
            assert(!(undisturbed && guest == RUNNING));
#endif
            assert(!(undisturbed && guest == RUNNING) || CAN_WRITE(lun))
        :: else
        fi;
        undisturbed = 0
    }
}

active proctype peerReserves() {
end:
    do
    :: KEY(PEER, 0) = 1
    :: KEY(PEER, 1) = 1
    :: reserve(0)
    :: reserve(1)
    od
}

inline read(lun) {
#ifdef RESERVATION_READ_FIRST
    if :: READS_RESERVED(lun) :: goto done fi;
    if :: d_step { READS_NO_KEY(lun) -> relied = fencing * (lun + 1) } :: goto done fi
#else
    if :: READS_NO_KEY(lun) :: goto done fi;
    if :: d_step { READS_RESERVED(lun) -> relied = fencing * (lun + 1) } :: goto done fi
#endif
}

active proctype peerProves() {
end:
    do
    :: d_step { denied && !proven -> fencing = 1 };
        read(0);
#ifndef ONE_LUN_SUFFICES
        read(1);
#endif
        proven = fencing;
done:
        atomic { fencing = 0; relied = proven * LUNS }
    od
}
