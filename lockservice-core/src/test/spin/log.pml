// The log: no slot gets two values.
//
// Three replicas run both phases. Messages are lost, repeated and reordered. Any replica may crash at any time, and then loses what
// is not durable. There are no leases and no probes here, so any replica may campaign at any time.
//
// search pipeline: SLOTS=2 N1=11 N2=12
// search rivals:   SLOTS=1 N1=11 N2=12 N3=13
// search return:   SLOTS=1 N1=11 N2=12 N3=21
// search again:    SLOTS=1 N1=11 N2=21 N3=22

#define REPLICAS 3
#include "common.h"

// Each rule, the search that fails without it, and the mutant that takes it out of the Java code.
mtype = {
    Majority,            // rivals: a minority is enough
    RejectLower,         // rivals: accepts under a lower number
    PromiseWhenDurable,  // rivals: promises before it is durable
    AcceptedWhenDurable, // rivals: says accepted before it is durable
    OwnVoteWhenDurable,  // rivals: a leader counts its own vote before it is durable
    LeadWhenDurable,     // rivals: leads before its own promise is durable
    RecoverPromise,      // rivals: forgets its promise at a restart
    PromiseOfThisNumber, // return: counts a promise of another number
    VoteOfThisNumber,    // again: counts a vote for another number
    LearnFirst,          // rivals: a leader proposes before it has learned what is chosen
    ProposeAccepted,     // rivals: a candidate ignores accepted values
    ProposeHighest,      // rivals: a candidate takes the value with the lowest number
    ChosenUnderNumber,   // rivals: treats a value as chosen that it accepted under another number
    NoRule
}
mtype = { Follower, Candidate, Elected, Proposing }

// The entry 2112 is the value 12, accepted under the number 21. 0 is no entry. A new value is named after its first number.
#define entryOf(n, value) ((n) * 100 + (value))
#define numberOf(entry) ((entry) / 100)
#define valueOf(entry) ((entry) % 100)
#define isQuorum(count) ((count) >= REPLICAS / 2 + RULE(Majority))

// Arrays count slots from 0. So log[chosenSlot] is the first entry after the chosen prefix.
typedef Replica {
    mtype role = Follower;
    byte promised, durablyPromised, chosenSlot;
    short log[SLOTS], journal[SLOTS];

    // The Promise that will reach this candidate first. With its own, that is a majority.
    byte promiseOf;        // its number, 0 if there is no Promise
    byte promiseHeldBy;    // the acceptor, while the answer waits in its Outbox
    byte promisedSlot;     // the acceptor's chosen prefix
    short highest[SLOTS];  // its entries after that prefix. The election adds the candidate's own

    byte nextSlot;
    byte votes[SLOTS];     // who has sent Accepted to this leader
    byte heldVotes[SLOTS]; // whose Accepted waits in its Outbox
}
Replica replicas[REPLICAS];

// What was sent under one number. It stays for ever, so it arrives at any time, any number of times, or never.
typedef Sent { bool prepares; byte value[SLOTS]; byte chosenSlot }
Sent network[NUMBERS];

short chosen[SLOTS]; // the first entry that any replica took for chosen
hidden byte s, r, proposed;

// Learner.choose
inline choose() {
    printf("r%d chooses %d in slot %d\n", self, valueOf(me.log[me.chosenSlot]), me.chosenSlot + 1);
    IF(!chosen[me.chosenSlot], chosen[me.chosenSlot] = me.log[me.chosenSlot]);
    assert(valueOf(me.log[me.chosenSlot]) == valueOf(chosen[me.chosenSlot]));
    me.chosenSlot++
}

// A replica may issue a number again until that number is durable. So a Promise can outlive a crash of its candidate, and count for the
// next campaign. The model drops a Promise once it can no longer count.
#define mayCount(replica, n) (replica.durablyPromised < n || replica.role == Candidate && replica.promised == n)
inline dropPromise(replica) {
    replica.promiseOf = 0; replica.promiseHeldBy = 0; replica.promisedSlot = 0;
    for (s : 0 .. SLOTS - 1) { replica.highest[s] = 0 }
}

// Leadership.giveUp. Votes for the old number will be ignored, so the model drops them now.
inline giveUp() {
    me.role = Follower;
    IF(!me.promiseOf || RULE(PromiseOfThisNumber) && !mayCount(me, me.promiseOf), dropPromise(me));
    IF(RULE(VoteOfThisNumber), for (s : 0 .. SLOTS - 1) { me.votes[s] = 0; me.heldVotes[s] = 0 });
    me.nextSlot = 0
}

// Acceptor.promise
inline promise() {
    IF(number > me.promised, giveUp(); me.promised = number)
}

// Leadership.campaign. Prepare leaves before this promise is durable.
inline campaign() {
    printf("r%d campaigns with %d\n", self, number);
    REACH(me.promiseOf == number, NumberIsIssuedAgainAfterAPromise);
    promise();
    me.role = Candidate;
    sent.prepares = true
}

// Acceptor.prepare. A promise has no entries for the slots that the acceptor knows to be chosen.
inline prepare() {
    printf("r%d promises %d\n", self, number);
    promise();
    IF(mayCount(proposer, number) && proposer.role != Elected && proposer.role != Proposing,
        proposer.promiseOf = number;
        proposer.promiseHeldBy = (RULE(PromiseWhenDurable) -> self : 0);
        proposer.promisedSlot = me.chosenSlot;
        for (s : 0 .. SLOTS - 1) { proposer.highest[s] = (s < me.chosenSlot -> 0 : me.log[s]) })
}

// Leadership.leadIfPrepared and Proposer.consider
#define hasPromise (me.promiseOf == number || me.promiseOf && !RULE(PromiseOfThisNumber))
#define isPrepared ((me.durablyPromised == number || !RULE(LeadWhenDurable)) && !me.promiseHeldBy && isQuorum(1 + hasPromise))
inline lead() {
    printf("r%d is elected with %d\n", self, number);
    for (s : me.chosenSlot .. SLOTS - 1) {
        REACH(me.log[s] && me.highest[s] && valueOf(me.log[s]) != valueOf(me.highest[s]), PromisesDisagree);
        IF(me.log[s] && (!me.highest[s] || (me.log[s] > me.highest[s]) == RULE(ProposeHighest)), me.highest[s] = me.log[s])
    }
    me.promiseOf = 0;
    me.role = Elected
}

// Leader.caughtUpTo, Proposer.valueFor and Leader.openSlot. Accept leaves before the leader's own entry is durable.
#define isCaughtUp (me.chosenSlot >= me.promisedSlot || !RULE(LearnFirst))
#define next max(me.nextSlot, me.chosenSlot)
inline open() {
    s = next;
    proposed = (me.highest[s] && RULE(ProposeAccepted) -> valueOf(me.highest[s]) : number);
    assert(!sent.value[s] || sent.value[s] == proposed); // one number has one value for a slot
    sent.value[s] = proposed;
    printf("r%d proposes %d for slot %d under %d\n", self, sent.value[s], s + 1, number);
    REACH(s > me.chosenSlot && me.highest[s] && sent.value[s - 1] == number, GapIsFilled);
    REACH(chosen[s] && numberOf(chosen[s]) < number, ChosenValueIsProposedAgain);
    me.log[s] = entryOf(number, sent.value[s]);
    vote(s, RULE(OwnVoteWhenDurable));
    me.role = Proposing;
    me.nextSlot = s + 1;
    me.promisedSlot = 0;
    for (s : 0 .. me.nextSlot - 1) { me.highest[s] = 0 }
}

// Accepted goes to the leader alone, which counts it if the slot is still open.
inline vote(slot, whenDurable) {
    IF(isActive(proposer) && slot >= proposer.chosenSlot && !has(proposer.votes[slot], self),
        if
        :: whenDurable -> proposer.heldVotes[slot] = proposer.heldVotes[slot] | only(self)
        :: else -> proposer.votes[slot] = proposer.votes[slot] | only(self)
        fi)
}

// Acceptor.accept and storeEntry. A chosen entry may have left the memory, and then the acceptor acknowledges any value for its slot.
#define mayAccept(slot) (self != from && sent.value[slot] && (number >= me.promised || !RULE(RejectLower)))
inline accept(slot) {
    printf("r%d accepts %d for slot %d under %d\n", self, sent.value[slot], slot + 1, number);
    promise();
    IF(slot >= me.chosenSlot, me.log[slot] = entryOf(number, sent.value[slot]));
    vote(slot, RULE(AcceptedWhenDurable))
}

// Leader.countVote. The next Accept or Heartbeat has the new prefix.
inline chooseNext() {
    REACH(me.journal[me.chosenSlot] != me.log[me.chosenSlot], ChosenBeforeOwnSync);
    REACH(me.chosenSlot == 1 && valueOf(me.log[0]) != valueOf(me.log[me.chosenSlot]), TwoLeadersFillTheLog);
    me.votes[me.chosenSlot] = 0;
    me.heldVotes[me.chosenSlot] = 0;
    choose();
    sent.chosenSlot = me.chosenSlot
}

// Learner.chosenUpTo
#define mayLearn (me.role != Proposing && me.chosenSlot < SLOTS)
#define mine me.log[me.chosenSlot]
#define isReported (sent.chosenSlot > me.chosenSlot && mine && (numberOf(mine) == number || !RULE(ChosenUnderNumber)))

// Learner.learn and store: ChosenEntries from a peer.
#define peer(i) replicas[(self - 1 + i) % REPLICAS]
inline learn(entry) {
    printf("r%d asks a peer\n", self);
    REACH(mine && valueOf(mine) != valueOf(entry), LearnedValueReplacesAnother);
    IF(valueOf(mine) != valueOf(entry), mine = entry);
    choose()
}

// Outbox.release after a sync, or the loss of the Outbox in a crash.
inline emptyOutbox(isSent) {
    for (r : 0 .. REPLICAS - 1) {
        IF(replicas[r].promiseHeldBy == self,
            replicas[r].promiseHeldBy = 0;
            IF(!isSent, dropPromise(replicas[r])));
        for (s : 0 .. SLOTS - 1) {
            IF(isSent, replicas[r].votes[s] = replicas[r].votes[s] | (replicas[r].heldVotes[s] & only(self)));
            replicas[r].heldVotes[s] = replicas[r].heldVotes[s] & ~only(self)
        }
    }
}

inline sync() {
    printf("r%d syncs\n", self);
    me.durablyPromised = me.promised;
    IF(me.promiseOf && RULE(PromiseOfThisNumber) && !mayCount(me, me.promiseOf), dropPromise(me));
    for (s : 0 .. SLOTS - 1) { me.journal[s] = me.log[s] }
    emptyOutbox(true)
}

// Paxos.recover. The journal notes the chosen prefix only now and then, so a restart may shorten it.
inline crash(recordedSlot) {
    printf("r%d crashes and restarts\n", self);
    giveUp();
    emptyOutbox(false);
    me.chosenSlot = recordedSlot;
    me.promised = (RULE(RecoverPromise) -> me.durablyPromised : 0);
    for (s : 0 .. SLOTS - 1) {
        IF(me.log[s] != me.journal[s], me.chosenSlot = min(me.chosenSlot, s); me.log[s] = me.journal[s]);
        me.promised = max(me.promised, numberOf(me.log[s]))
    }
}

active [PROCESSES] proctype step() {
    do
    :: STEP(self == from && number > me.promised, campaign())
    :: STEP(self != from && sent.prepares && number >= me.promised, prepare())
    :: STEP(iAm(Candidate) && isPrepared, lead())
    :: STEP((iAm(Elected) && isCaughtUp || iAm(Proposing)) && next < SLOTS, open())
    :: STEP(mayAccept(0), accept(0))
    :: STEP(SLOTS > 1 && mayAccept(SLOTS - 1), accept(SLOTS - 1))
    :: STEP(iAm(Proposing) && me.chosenSlot < me.nextSlot && isQuorum(size(me.votes[me.chosenSlot])), chooseNext())
    :: STEP(mayLearn && isReported, choose())
    :: STEP(PER_REPLICA && mayLearn && peer(1).chosenSlot > me.chosenSlot, learn(peer(1).log[me.chosenSlot]))
    :: STEP(PER_REPLICA && mayLearn && peer(2).chosenSlot > me.chosenSlot, learn(peer(2).log[me.chosenSlot]))
    :: STEP(PER_REPLICA && mayLearn && chosen[me.chosenSlot], learn(chosen[me.chosenSlot])) // its sender may have crashed since
    :: STEP(isActive(me), printf("r%d gives up\n", self); giveUp())
    :: STEP(PER_REPLICA, sync())
    :: STEP(PER_REPLICA, crash(me.chosenSlot))
    :: STEP(PER_REPLICA && me.chosenSlot > 0, crash(me.chosenSlot - 1))
    od
}
