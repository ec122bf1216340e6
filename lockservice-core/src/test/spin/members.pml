// Members: nothing chosen is lost while voters are added and removed, or one returns wiped.
//
// The voters are a value in the log, and decide the slots after it. A search names the first voters, V1, and two other sets. A leader
// may propose any of them at any time. A replica that is no voter is a learner, or an observer if OBSERVERS names it. Both accept
// values, and keep what they have promised when they lose or get the vote. With WIPE, r3 may lose its disk. It returns as r4:
// the same id with another incarnation. Disks are durable at once here, phase 1 is one step, and a new command waits for the one before.
// log.pml has those details.
//
// search replace: V1=123 V2=1234 V3=124 OBSERVERS=0 WIPE=0 N1=11 N2=12
// search retire:  V1=123 V2=1234 V3=234 OBSERVERS=0 WIPE=0 N1=11 N2=14
// search wipe:    V1=123 V2=12 V3=124 OBSERVERS=0 WIPE=1 N1=11 N2=12
// search roles:   V1=123 V2=23 V3=234 OBSERVERS=14 WIPE=0 N1=11 N2=12

#define REPLICAS 4
#define SLOTS 3
#include "common.h"

// Each rule, the search that fails without it, and the mutant that takes it out of the Java code.
mtype = {
    OnlyVoters,      // replace: a learner's vote counts
    NoObservers,     // roles: an observer's vote counts
    SameIncarnation, // wipe: a replica votes after it lost its data
    OneAtATime,      // replace: two voters change at once
    Barrier,         // replace: later slots are decided before a change of members is
    PreparedForNew,  // replace: a leader goes on with the promises of the old voters
    KnownToNew,      // replace: the members change before the new voters have the log
    NoRule
}
mtype = { Follower, Elected, Proposing }

// A value is a set of voters, or a command. The command 112 was first proposed under the number 12.
#define digit(d) (1 << ((d) % 10) >> 1)
#define setOf(ids) (digit(ids) | digit(ids / 10) | digit(ids / 100) | digit(ids / 1000))
#define isChange(value) ((value) < 100)

// Paxos.receive and Configuration.isQuorum: only voters count, and only with the data that the configuration names.
#define isMajority(voters, set) (2 * size((voters) & (set)) > size(voters))
#define senders(set) (!RULE(SameIncarnation) && has(set, 4) -> (set) | only(3) : (set))
#define counted (RULE(NoObservers) -> me.voters : me.voters | setOf(OBSERVERS))
#define isQuorum(set) (RULE(OnlyVoters) -> 2 * size(counted & senders(set)) > size(me.voters) : 2 * size(set) > size(me.voters))

// Arrays count slots from 0. So value[chosenSlot] is the first one after the chosen prefix.
typedef Replica {
    mtype role = Follower;
    byte promised, chosenSlot;
    byte voters = setOf(V1);         // Membership: the last configuration in the chosen prefix
    byte value[SLOTS], under[SLOTS]; // what it has accepted, and under which number

    byte promisedSlot, lastSlot, highest[SLOTS]; // Proposer
    byte nextSlot, barrierSlot, votes[SLOTS]     // Leader, where barrierSlot is openReconfigurationSlot
}
Replica replicas[REPLICAS];

// Who has promised a number, and each Accept under it. That arrives at any time, any number of times, or never.
typedef Sent { byte promisers; byte value[SLOTS] }
Sent network[NUMBERS];

byte running = (WIPE -> setOf(123) : setOf(1234));
byte chosen[SLOTS]; // the first value that any replica took for chosen
hidden byte s, r, best, found, latest;

#define those(test) (test(0) | test(1) << 1 | test(2) << 2 | test(3) << 3)

// Learner.choose
inline choose() {
    s = me.chosenSlot;
    printf("r%d chooses slot %d\n", self, s + 1);
    IF(!chosen[s], chosen[s] = me.value[s]);
    assert(me.value[s] == chosen[s]);
    IF(isChange(me.value[s]), me.voters = me.value[s]);
    me.under[s] = 0;
    me.chosenSlot++
}

// Each chosen command was stored by a majority of the latest voters. So it survives the loss of a minority, and of all who have left.
#define stores(i) (replicas[i].value[s] == chosen[s])
inline nothingIsLost() {
    latest = setOf(V1);
    for (s : 0 .. SLOTS - 1) { IF(chosen[s] && isChange(chosen[s]), latest = chosen[s]) }
    for (s : 0 .. SLOTS - 1) { found = those(stores); assert(isChange(chosen[s]) || isMajority(latest, found)) }
}

// leases.pml relies on this: if the later leader knows all that was chosen before it, then each majority that could give the earlier
// one a lease has a voter that has promised the later number. To be elected is not enough, because the voters may have changed twice.
#define earlier replicas[replicaId(N1) - 1]
#define later replicas[replicaId(N2) - 1]
inline noLeaseIsOverlooked() {
    IF(earlier.role == Proposing && later.role != Follower && isMajority(earlier.voters, ~network[1].promisers),
        REACH(true, ElectedByFormerVoters);
        assert(later.chosenSlot < later.lastSlot || !isMajority(later.voters, network[1].promisers)))
}

// Leadership.giveUp
inline giveUp(it) {
    IF(it.role != Follower && it.promised == N1, network[0].promisers = 0); // nothing reads them again
    it.role = Follower; it.promisedSlot = 0; it.lastSlot = 0; it.nextSlot = 0; it.barrierSlot = 0;
    for (s : 0 .. SLOTS - 1) { it.highest[s] = 0; it.votes[s] = 0 }
}

// Phase 1, with the voters that the candidate knows. They may be out of date.
#define wouldPromise(i) (replicas[i].promised < number)
#define mayElect(set) (has(set, self) && !(set & ~(running & those(wouldPromise))) && isQuorum(set))
inline elect(set) {
    sent.promisers = senders(set) & me.voters;
    for (r : 0 .. REPLICAS - 1) {
        IF(has(set, r + 1), printf("r%d promises %d\n", r + 1, number); giveUp(replicas[r]); replicas[r].promised = number)
    }
    for (s : me.chosenSlot .. SLOTS - 1) {
        best = 0;
        for (r : 0 .. REPLICAS - 1) {
            IF(has(set, r + 1) && replicas[r].value[s],
                me.lastSlot = s + 1;
                IF(replicas[r].chosenSlot > s, me.promisedSlot = s + 1);
                IF(replicas[r].under[s] > best, best = replicas[r].under[s]; me.highest[s] = replicas[r].value[s]))
        }
        IF(me.promisedSlot > s, me.highest[s] = 0)
    }
    me.role = Elected
}

// Leader.reconfigured: may this leader go on with the voters that it knows now?
#define mayContinue(isOwn) (has(me.voters, self) && (isOwn || isMajority(me.voters, sent.promisers) || !RULE(PreparedForNew)))

// Leader.caughtUpTo and proposeQueuedCommands
#define next max(me.nextSlot, me.chosenSlot)
#define isCaughtUp (iAm(Elected) && me.chosenSlot >= me.promisedSlot && mayContinue(false))
#define mayOpen ((iAm(Proposing) || isCaughtUp) && next < SLOTS && !me.barrierSlot)

// Configuration.canBecome and Leader.isLogKnownToMajorityOf
#define knowsAll(i) (replicas[i].chosenSlot >= next)
#define canBecome(wanted) (wanted != me.voters && (size(wanted ^ me.voters) == 1 || !RULE(OneAtATime)))
inline reconfigure(ids) {
    latest = setOf(ids);
    found = those(knowsAll);
    IF(canBecome(latest) && (isMajority(latest, found) || !RULE(KnownToNew)), printf("r%d wants the voters %d\n", self, ids); open(latest))
}

// Leader.openSlot. Nothing is proposed after a change until it is chosen.
inline open(proposal) {
    s = next;
    sent.value[s] = proposal;
    printf("r%d proposes %d for slot %d under %d\n", self, sent.value[s], s + 1, number);
    me.value[s] = sent.value[s]; me.under[s] = number; me.votes[s] = only(self);
    IF(isChange(sent.value[s]) && RULE(Barrier), me.barrierSlot = s + 1);
    me.role = Proposing; me.nextSlot = s + 1; me.promisedSlot = 0;
    for (s : 0 .. me.nextSlot - 1) { me.highest[s] = 0 }
}

// Acceptor.accept. An acceptor does not ask who is a member.
#define mayAccept(slot) (has(running, self) && self != from && sent.value[slot] && number >= me.promised)
inline accept(slot) {
    printf("r%d accepts slot %d under %d\n", self, slot + 1, number);
    IF(number > me.promised, giveUp(me); me.promised = number);
    IF(slot >= me.chosenSlot, me.value[slot] = sent.value[slot]; me.under[slot] = number);
    IF(isActive(proposer) && slot >= proposer.chosenSlot, proposer.votes[slot] = proposer.votes[slot] | only(self))
}

// Leader.countVote and Leadership.settleConfiguration
inline chooseNext() {
    REACH(WIPE && me.voters == setOf(V3) && me.votes[me.chosenSlot] == (only(self) | only(4)), WipedReplicaDecidesAgain);
    REACH(self == 4 && !has(me.voters, 1), NewcomerSucceedsRemovedLeader);
    me.votes[me.chosenSlot] = 0;
    choose();
    IF(isChange(me.value[s]),
        REACH(OBSERVERS && me.voters == setOf(V1), DemotedLeaderVotesAgain);
        REACH(OBSERVERS && me.voters == setOf(V3), ObserverIsPromoted);
        REACH(me.chosenSlot <= me.lastSlot, InheritedChangeIsChosen);
        REACH(!isChange(chosen[0]) && me.voters == setOf(V3), CommandOutlivesTwoChanges);
        me.barrierSlot = 0;
        IF(!mayContinue(me.chosenSlot > me.lastSlot), printf("r%d gives up\n", self); giveUp(me)))
}

// Learner.learn, from any peer
inline learn() {
    me.value[me.chosenSlot] = chosen[me.chosenSlot];
    choose()
}

// r3 takes no more steps. What it has sent may still arrive.
inline wipe() {
    printf("r3 loses its disk and returns as r4\n");
    giveUp(replicas[2]);
    running = setOf(124)
}

byte asked;
#define mayReconfigure (mayOpen && next == me.chosenSlot && next >= me.lastSlot)
active [PROCESSES] proctype step() {
    do
    :: atomic {
            self == from && number > me.promised && has(me.voters, self) -> select(asked : 1 .. 15);
            d_step { IF(mayElect(asked) && (!(asked & ~me.voters) || !RULE(SameIncarnation)), elect(asked)); asked = 0 }
        }
    :: STEP(mayOpen && me.highest[next], found = me.highest[next]; open(found))
    :: STEP(mayOpen && !me.highest[next] && (next == me.chosenSlot || isChange(me.value[next - 1])), open(100 + number))
    :: STEP(mayReconfigure, reconfigure(V1))
    :: STEP(mayReconfigure, reconfigure(V2))
    :: STEP(mayReconfigure, reconfigure(V3))
    :: STEP(mayAccept(0), accept(0))
    :: STEP(mayAccept(1), accept(1))
    :: STEP(mayAccept(2), accept(2))
    :: STEP(iAm(Proposing) && me.chosenSlot < me.nextSlot && isQuorum(me.votes[me.chosenSlot]), chooseNext())
    :: STEP(PER_REPLICA && has(running, self) && me.role != Proposing && me.chosenSlot < SLOTS && chosen[me.chosenSlot], learn())
    :: STEP(PER_CELL && !has(running, 4), wipe())
    :: STEP(PER_CELL, nothingIsLost(); noLeaseIsOverlooked())
    od
}
