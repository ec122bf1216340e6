// Leases: no read is stale, and no two clients trust the same exclusive lock.
//
// Three replicas elect leaders, which crash, are cut off, are suspended or hand over. Without LOCK, a client reads. With LOCK, it holds
// a lock and sends keep-alives. A second client gets that lock when the session expires, and trusts it at once. The log is taken from
// log.pml, and has two commands: StartEpoch, which also stands for a write, and ExpireSessions. With FOLLOW, the client reads at a follower,
// and the call is that follower's question for the position.
//
// search lock:   LOCK=1 N1=11 N2=12
// search read:   LOCK=0 N1=11 N2=12
// search follow: LOCK=0 FOLLOW=1 N1=11 N2=12
// search rivals: LOCK=0 N1=11 N2=12 N3=13
// search return: LOCK=0 N1=11 N2=12 N3=21
// search again:  LOCK=0 N1=11 N2=12 N3=22

#define REPLICAS 3
#ifndef FOLLOW
#define FOLLOW 0
#endif
#include "common.h"

// Each rule, the search that fails without it, and the mutant that takes it out of the Java code.
mtype = {
    KeepLease,        // read: an acceptor breaks the lease it granted
    KeepOwnLease,     // read: a candidate breaks the lease that its own acceptor granted
    KeepFromOutdated, // again: a leader that former voters elected takes over a lease
    NeverShorten,     // read: a later grant shortens a lease
    RecoverLease,     // read: an acceptor forgets at a restart the lease it granted
    RecoverHolder,    // again: a restart gives the lease to the proposer of a learned entry
    GrantWhenDurable, // read: grants a lease before its promise is durable
    LeaderDrift,      // read: a leader overestimates its lease
    GrantedLength,    // read: a leader relies on a longer lease than it was granted
    CountFromRound,   // read: a leader counts a lease from a later time than its round
    DistrustClock,    // read: a leader trusts a clock that stood still
    GiveUpToResign,   // read: a leader that hands over goes on leading
    EndThatLease,     // return: a late resignation ends the lease of a later leader
    EpochFirst,       // read: serves before its epoch has begun
    ReadWhenCurrent,  // read: answers reads without a lease
    ConfirmLater,     // read: a round from before a read confirms it
    TellWhenCurrent,  // follow: a leader tells its position without knowing that it leads
    AskAfterRead,     // follow: a read joins an earlier question
    ApplyFirst,       // follow: a follower reads before it has applied the position
    RenewWhenCurrent, // lock: accepts keep-alives without knowing that it leads
    ReplyWhenCurrent, // lock: answers a waiting keep-alive without knowing that it leads
    RenewAtReply,     // lock: renews half of the lease
    EndingIsFinal,    // lock: renews a session whose end is proposed
    FullFirstLease,   // lock: a new leader gives sessions half of their leases
    ExpireInEpoch,    // lock: an expiry takes effect in a later epoch
    ClientDrift,      // lock: a client does not allow for drift
    CountFromSend,    // lock: a client counts its lease from the answer
    NoRule
}
mtype = { Follower, Candidate, Outdated, Elected, Serving }
mtype = { Idle, Sending, Arrived, Parked, Released }

// Time passes in ticks, and any number of steps fit between two. Each timer holds the milliseconds that are left on its clock.
// Clocks always do their worst: a lease runs fast for the one who grants it, and slowly for the one who relies on it.
#define DRIFT_PERCENT 16
#define FAST 50
#define SLOW 42
#define LEASE_MS 100
#define SESSION_MS 100
#define CALL_TICKS 3
#define believed(ms, rule) (RULE(rule) -> (ms) * (100 - DRIFT_PERCENT) / 100 : (ms))
#define less(ms, passed) max((ms) - (passed), 0)

typedef Replica {
    mtype role = Follower;
    byte promised, given, leaseHolder, leaseRest; // Acceptor. `given` is the promise on its disk

    // Rounds. The leader answers each round itself, so one follower makes a majority.
    byte roundAge;                    // of the last Heartbeat
    byte answerRest, grantedRest;     // the best lease that is on its way, and the best that has arrived
    bool hasQuorum;                   // the Accepted for StartEpoch is on its way

    byte sessionRest; bool isEnding   // Leases
}
Replica replicas[REPLICAS];

// What was sent under one number. It stays for ever, so it arrives at any time, any number of times, or never.
typedef Sent { bool prepares, promises, heartbeats, knowsAllBefore, resigns, expires }
Sent network[NUMBERS];

byte epoch;     // the number of the last StartEpoch in the log
bool isExpired; // the log has given the lock to the second client
byte trustRest; // for how long the first client still trusts it

// The client's current call.
mtype call = Idle;
byte callee, mustSee;
byte sentTicks, waitedTicks, askedTicks; // since it was sent, while it was parked, and since ReadIndex has it
bool isAsked, isConfirmed;               // a round was sent since ReadIndex has it, and a follower has answered that round

// FollowerReads. The follower is any replica that learns the log. `inFlight` is a Position, and `isLater` says that its question came after the read.
mtype = { NoRead, Waiting, Positioned }
mtype reading = NoRead;
byte readMustSee, position, applied, inFlight;
bool isLater;
hidden byte r;

inline endCall() {
    call = Idle; callee = 0; mustSee = 0; sentTicks = 0; waitedTicks = 0; askedTicks = 0; isAsked = false; isConfirmed = false
}

// Leadership.giveUp. Nothing outlives a term.
inline giveUp() {
    me.role = Follower; me.roundAge = 0; me.answerRest = 0; me.grantedRest = 0; me.hasQuorum = false;
    me.sessionRest = 0; me.isEnding = false;
    IF(callee == self, endCall())
}

// Acceptor.mayPromiseTo, promise and grantLeaseTo. A leader needs no lease from its own acceptor, because it gives up when that promises.
#define willing (me.leaseRest == 0 || me.leaseHolder == from)
inline promise(isDurable) {
    IF(number > me.promised, giveUp(); me.promised = number);
    IF(isDurable, me.given = number)
}
inline grant(leader, ms) {
    me.leaseRest = (me.leaseHolder == leader && RULE(NeverShorten) -> max(me.leaseRest, ms) : ms);
    me.leaseHolder = leader
}

// Leadership.campaign. Prepare leaves before this promise is durable, so a crash lets the replica issue the number again.
inline campaign() {
    printf("r%d campaigns with %d\n", self, number);
    REACH(sent.promises, NumberIsIssuedAgainAfterAPromise);
    promise(false);
    me.role = Candidate;
    sent.prepares = true
}

// Acceptor.prepare
#define mayPromise (number >= me.promised && (number == me.given || willing || !RULE(KeepLease)))
inline prepare() {
    printf("r%d promises %d\n", self, number);
    promise(true);
    IF(proposer.given < number || isActive(proposer) && proposer.role == Candidate, sent.promises = true)
}

// Leadership.leadIfPrepared. A candidate that has missed two changes of members can win with the promises of former voters alone.
// It is then Outdated: it sends heartbeats, but gives up before it knows all that was chosen. members.pml shows both.
inline lead() {
    me.role = (sent.promises -> Elected : Outdated);
    printf("r%d leads with %d\n", self, number);
    IF(!sent.promises, printf("only former voters have elected it\n"));
    sent.heartbeats = true;
    sent.knowsAllBefore = sent.promises;
    sent.promises = false
}

// Leader.sendHeartbeats
#define leads(it) (it.role == Elected || it.role == Serving)
#define isQuestion (call == Arrived || call == Released)
inline beat() {
    printf("r%d sends a round\n", self);
    me.roundAge = 0;
    IF(callee == self && isQuestion, isAsked = true)
}

// Acceptor.heartbeat and Rounds.countedNanos. An Accept grants a lease in the same way.
#define mayAdopt (self != from && sent.heartbeats && number >= me.promised && (willing || sent.knowsAllBefore || !RULE(KeepFromOutdated)))
#define counted(ms) believed((RULE(GrantedLength) -> ms : LEASE_MS), LeaderDrift)
inline heartbeat(ms) {
    printf("r%d grants %d ms to %d\n", self, ms, number);
    promise(RULE(GrantWhenDurable));
    grant(from, ms);
    IF(isActive(proposer) && leads(proposer),
        proposer.answerRest = max(proposer.answerRest, counted(ms) - proposer.roundAge);
        IF(callee == from && isAsked, isConfirmed = true))
}

// Rounds.answered
inline answered() {
    printf("r%d counts a lease of %d ms\n", self, me.answerRest);
    me.grantedRest = me.answerRest
}

// Leadership.resign, and Acceptor.endLease at the others. The successor may then campaign at once.
inline resign() {
    printf("r%d resigns\n", self);
    IF(RULE(GiveUpToResign), giveUp());
    sent.resigns = true
}
inline endLease() {
    printf("r%d hears that %d has resigned\n", self, number);
    REACH(me.leaseRest == LEASE_MS && epoch == number, HandOverEndsAFreshLease);
    me.leaseHolder = 0; me.leaseRest = 0
}

// Paxos.recover and Acceptor.finishRecovery. The journal may have an entry that was learned from a peer, under any leader's number.
inline crash(learned) {
    printf("r%d crashes and restarts\n", self);
    giveUp();
    me.promised = max(me.given, learned); me.leaseHolder = 0; me.leaseRest = 0;
    IF(!RULE(RecoverHolder), me.given = me.promised);
    IF(me.given && replicaId(me.given) != self && RULE(RecoverLease), grant(replicaId(me.given), LEASE_MS))
}

// A follower accepts StartEpoch, which is then chosen. The leader's state will have all that is before it in the log.
inline startEpoch() {
    printf("r%d accepts the StartEpoch of %d\n", self, number);
    promise(true);
    epoch = number;
    proposer.hasQuorum = true;
    proposer.isEnding = isExpired
}

// LeaderTerm.applied and SessionExpiry.takeOver
inline takeOver() {
    printf("r%d serves\n", self);
    REACH(trustRest > 0 && number == N2, LockOutlivesItsLeader);
    me.role = Serving;
    me.hasQuorum = false;
    IF(LOCK && !me.isEnding, me.sessionRest = (RULE(FullFirstLease) -> SESSION_MS : SESSION_MS / 2))
}

// Leases.takeExpired. A later leader may find the command and complete it, so it can reach the log at any time.
inline takeExpired() {
    printf("r%d proposes ExpireSessions\n", self);
    me.isEnding = RULE(EndingIsFinal);
    sent.expires = true
}
inline expire() {
    printf("the ExpireSessions of %d gives the lock to the second client\n", number);
    REACH(replicas[0].role == Serving && !replicas[0].isEnding, LockMovesBehindOldLeader);
    isExpired = true;
    assert(trustRest == 0)
}

// LeaderTerm.admit and ReadIndex.whenCurrent
#define isCurrent(rule) (me.grantedRest > 0 && askedTicks == 0 || isConfirmed || !RULE(rule))
inline admit() {
    printf("r%d gets the call\n", self);
    REACH(me.role == Serving && epoch > number, CallReachesReplacedLeader);
    call = Arrived;
    callee = self;
    isConfirmed = !RULE(ConfirmLater) && me.role == Serving
}

// LeaderTerm.answerRead. The answer must have each write that was chosen before the call was sent.
inline answerRead() {
    printf("r%d answers the read\n", self);
    REACH(!isConfirmed && number == N3, ThirdLeaderReadsAlone);
    REACH(me.grantedRest == 0, ReadIsConfirmedWithoutLease);
    assert((me.role == Serving -> number : 0) >= mustSee);
    endCall()
}

// ClientCalls.tellPosition, and FollowerReads.add, answered and next
inline tellPosition() {
    printf("r%d tells its position\n", self);
    inFlight = number;
    endCall()
}
inline readArrives() {
    printf("the follower gets a read\n");
    reading = Waiting; readMustSee = epoch; isLater = false
}
inline positionArrives() {
    printf("the follower gets the position %d\n", inFlight);
    IF(reading == Waiting && (isLater || !RULE(AskAfterRead)), reading = Positioned; position = inFlight);
    inFlight = 0
}
inline readHere() {
    printf("the follower answers the read\n");
    REACH(applied < epoch, FollowerReadsBehindTheLog);
    assert(applied >= readMustSee);
    reading = NoRead; readMustSee = 0; position = 0
}

// KeepAlives.arrived parks a keep-alive, or answers it at once. Both use the time at which ReadIndex got it.
inline renew(ms) {
    me.sessionRest = max(me.sessionRest, ms - askedTicks * FAST)
}
inline park() {
    printf("r%d parks the keep-alive\n", self);
    renew(SESSION_MS);
    call = Parked; waitedTicks = askedTicks; askedTicks = 0; isAsked = false; isConfirmed = false
}

// KeepAlives.answer, and Lease.endNanos in the client
inline keptAlive() {
    renew((RULE(RenewAtReply) -> SESSION_MS : SESSION_MS / 2));
    trustRest = max(trustRest, believed(waitedTicks * FAST + SESSION_MS, ClientDrift) - RULE(CountFromSend) * sentTicks * SLOW);
    printf("r%d answers the keep-alive, and the client trusts its lock for %d ms\n", self, trustRest);
    REACH(waitedTicks > 0 && trustRest > SLOW, WaitingKeepAliveRenews);
    assert(trustRest == 0 || !isExpired);
    endCall()
}

// One tick. The clock of a suspended leader stands still, and Rounds.distrustClock then drops its leases and rounds.
#define each replicas[r - 1]
inline tick(suspended) {
    printf("time passes\n");
    for (r : 1 .. REPLICAS) {
        if
        :: r == suspended ->
            printf("r%d was suspended\n", r);
            IF(RULE(DistrustClock), each.grantedRest = 0; each.answerRest = 0; each.roundAge = 0)
        :: else ->
            each.grantedRest = less(each.grantedRest, SLOW);
            IF(RULE(CountFromRound), each.answerRest = less(each.answerRest, SLOW));
            IF(leads(each) && each.roundAge < counted(LEASE_MS), each.roundAge = each.roundAge + SLOW)
        fi;
        each.sessionRest = less(each.sessionRest, FAST);
        each.leaseRest = less(each.leaseRest, FAST);
        IF(each.leaseRest == 0, each.leaseHolder = 0)
    }
    trustRest = less(trustRest, SLOW);
    IF(LOCK && call != Idle, sentTicks++; waitedTicks = waitedTicks + (call == Parked); askedTicks = askedTicks + isQuestion);
    IF(sentTicks == CALL_TICKS, endCall())
}

#define hasCall(state) (call == state && callee == self && isActive(me) && !me.isEnding)
active [PROCESSES] proctype step() {
    do
    :: STEP(self == from && number > me.promised && (willing || !RULE(KeepOwnLease)), campaign())
    :: STEP(self != from && sent.prepares && mayPromise, prepare())
    :: STEP(iAm(Candidate) && me.given < number, printf("r%d syncs its promise\n", self); me.given = number)
    :: STEP(iAm(Candidate) && me.given == number, lead())
    :: STEP(PER_REPLICA && leads(me), beat())
    :: STEP(mayAdopt, heartbeat(LEASE_MS))
    :: STEP(mayAdopt, heartbeat(LEASE_MS / 2))
    :: STEP(PER_REPLICA && me.answerRest > me.grantedRest, answered())
    :: STEP(isActive(me) && me.role != Candidate, resign())
    :: STEP(sent.resigns && me.leaseRest > 0 && (number == me.given || !RULE(EndThatLease)), endLease())
    :: STEP(PER_REPLICA, crash(0))
    :: STEP(sent.heartbeats && number > me.promised, printf("r%d learns an entry of %d\n", self, number); crash(number))

    :: STEP(mayAdopt && isActive(proposer) && proposer.role == Elected && epoch < number, startEpoch())
    :: STEP(iAm(Elected) && me.hasQuorum, takeOver())
    :: STEP(LOCK && iAm(Serving) && me.sessionRest == 0 && !me.isEnding, takeExpired())
    :: STEP(self == from && sent.expires && !isExpired && (epoch == number || !RULE(ExpireInEpoch)), expire())

    :: STEP(PER_CELL && !FOLLOW && call == Idle, printf("the client sends a call\n"); call = Sending; mustSee = (LOCK -> 0 : epoch))
    :: STEP(call == Sending && (iAm(Serving) || iAm(Elected) && !RULE(EpochFirst)), admit())
    :: STEP(!LOCK && !FOLLOW && hasCall(Arrived) && isCurrent(ReadWhenCurrent), answerRead())
    :: STEP(LOCK && hasCall(Arrived) && isCurrent(RenewWhenCurrent), keptAlive())
    :: STEP(LOCK && hasCall(Arrived) && isCurrent(RenewWhenCurrent), park())
    :: STEP(hasCall(Parked), printf("r%d releases the keep-alive\n", self); call = Released)
    :: STEP(hasCall(Released) && isCurrent(ReplyWhenCurrent), keptAlive())

    :: STEP(PER_CELL && FOLLOW && reading == NoRead, readArrives())
    :: STEP(PER_CELL && FOLLOW && call == Idle && !inFlight, printf("the follower asks\n"); call = Sending; isLater = true)
    :: STEP(FOLLOW && hasCall(Arrived) && isCurrent(TellWhenCurrent), tellPosition())
    :: STEP(PER_CELL && inFlight, positionArrives())
    :: STEP(PER_CELL && FOLLOW && applied < epoch, printf("the follower applies the log\n"); applied = epoch)
    :: STEP(PER_CELL && reading == Positioned && (applied >= position || !RULE(ApplyFirst)), readHere())

    :: STEP(PER_CELL, tick(0))
    :: STEP(PER_REPLICA && leads(me), tick(self))
    od
}
