// Package count lets the tests of a fleet see how much load the retries add.
package count

import "sync/atomic"

// Calls and Attempts are those of all clients in this process. Polls and keep-alives are calls too.
var Calls, Attempts atomic.Int64
