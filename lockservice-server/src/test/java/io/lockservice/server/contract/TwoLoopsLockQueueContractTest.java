package io.lockservice.server.contract;

/** The same contract holds if clients have an event loop of their own. */
@ContractTest.TwoLoops
final class TwoLoopsLockQueueContractTest extends LockQueueContractTest {}
