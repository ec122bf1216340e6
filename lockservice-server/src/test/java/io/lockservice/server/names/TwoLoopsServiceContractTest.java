package io.lockservice.server.names;

import io.lockservice.server.contract.ContractTest;

/** The same contract holds if clients have an event loop of their own. */
@ContractTest.TwoLoops
final class TwoLoopsServiceContractTest extends ServiceContractTest {}
