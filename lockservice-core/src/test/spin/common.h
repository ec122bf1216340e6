// What all models share. README.md says how to read them.

// A variant sets WITHOUT to the one rule that it breaks.
#ifndef WITHOUT
#define WITHOUT NoRule
#endif
#define RULE(name) (WITHOUT != name)

// One indivisible step. It may happen whenever its condition holds, but it never has to.
#define STEP(condition, action) d_step { condition -> action; skip }
#define IF(condition, action) if :: condition -> action :: else fi

// A situation that some search must reach. A model in which nothing happens would be safe too.
#define REACH(condition, name) IF(condition, c_code { static int isTold; if (!isTold) isTold = printf("reached %s\n", #name); })

#define min(a, b) ((a) < (b) -> (a) : (b))
#define max(a, b) ((a) > (b) -> (a) : (b))

// A set of replicas has one bit for each.
#define only(id) (1 << ((id) - 1))
#define has(set, id) (((set) & only(id)) != 0)
#define size(set) (has(set, 1) + has(set, 2) + has(set, 3) + has(set, 4))

// A search names two or three proposal numbers. 21 is the number with sequence 2 of replica 1.
#ifdef N3
#define NUMBERS 3
#else
#define NUMBERS 2
#define N3 0
#endif
#define numberAt(index) ((index) == 0 -> N1 : ((index) == 1 -> N2 : N3))
#define replicaId(n) ((n) % 10)

// Each process stands for one replica, `self`, and one proposal number, `number`. It has no state of its own.
// So a step in a model means: for any replica and any number.
#define PROCESSES (REPLICAS * NUMBERS)
#define self (_pid % REPLICAS + 1)
#define number numberAt(_pid / REPLICAS)
#define from replicaId(number)
#define me replicas[self - 1]
#define proposer replicas[from - 1]
#define sent network[_pid / REPLICAS]
#define isActive(replica) (replica.role != Follower && replica.promised == number)
#define iAm(wanted) (me.role == wanted && me.promised == number)

// These mark steps that do not depend on the number, or on the replica either. One process is enough for them.
#define PER_REPLICA (_pid < REPLICAS)
#define PER_CELL (_pid == 0)
