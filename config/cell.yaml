# The configuration of a cell. Give every replica the same file. To change a file while the cell runs, see "Changing a
# setting" in docs/running/maintenance.md. Start a replica with
#
#   lockservice-server --config cell.yaml --replica ID --data DIR
#
# Only `cell` and `replicas` are required. Every other key has its default here, so you can leave it out. But
# `dns.staleTtlMs` is on here, and leave out `logPercent` only together with `logBytes`. If a key is unknown or a value is not allowed,
# the replica does not start and prints one line that names the key and what is allowed. To get that line without a start:
#
#   lockservice-server check --config cell.yaml
#
# Names that end in Ms are durations in milliseconds, and names that end in Bytes are sizes in bytes. Numbers are decimal, with
# or without quotes. The two numbers in brackets are the smallest and the largest value that is allowed.
# docs/reference/configuration.md is generated from the comments below.

# The name of the cell, which can never be changed. The names of its files and locks start with /ls/<cell>. Allowed are 1 to
# 255 bytes without a slash, or 1 to 63 letters, digits and hyphens if a replica has a `dns` port. Required.
cell: local

# The first members of the cell. A new cell starts to serve once all of them run. After that, members are added and removed
# with `lockctl members`, and a replica uses this list only to find the others and to tell them its own address. Required.
#   id      [1 to 255] The number of the replica, different for each. Required.
#   host    The host name or IP address at which clients and other replicas reach this replica. Not 0.0.0.0, which belongs in
#           `listen`. Host names are looked up again for each new connection. Required.
#   listen  The address on which the replica listens, for example 0.0.0.0 for all. Default: the same as `host`.
#   bus     The port for the other replicas. Keep it private, or use `tls`. Required.
#   http    The port of the HTTP API. Required.
#   dns     The port of the DNS server, for UDP and TCP. Default: none, and the replica has no DNS server.
#   zookeeper  The port for programs written for ZooKeeper. It has TLS if `tls.http` is true. Default: none, and the replica has no such port.
#   zookeeperPlain  A port without TLS beside a port `zookeeper` with TLS, so that programs can move to TLS one by one. It needs
#           `zookeeper.plainPrincipal`. Default: none.
#   priority  [0 to 100] The replica with the highest priority takes over as the leader once it has been healthy for 30 times
#           `paxos.leaseMs`. That also undoes a `lockctl transfer` to a lower priority. Each replica reads only its own priority.
#           Default: 0.
#   observer  With `true`, the replica has the whole state and serves clients, but has no vote. A new cell waits for it too. It joins
#           when it runs and the leader's file lists it. Only `lockctl members` changes the role of a member. Default: false.
replicas:
  - {id: 1, host: 127.0.0.1, bus: 7401, http: 7301, dns: 7351}
  - {id: 2, host: 127.0.0.1, bus: 7402, http: 7302, dns: 7352}
  - {id: 3, host: 127.0.0.1, bus: 7403, http: 7303, dns: 7353}

# TLS with certificates for both sides of each connection between replicas, and optionally for clients. The files are in PEM
# format, and a replica reads them again when they change. Relative paths start at the directory of this file. {id} stands for the
# id of the replica, so that all replicas can have the same file. The default paths are those of `lockctl certs`.
# Without this section there is no TLS, which is only safe on a private network. See docs/running/certificates.md.
#   certificate  The certificate of the replica. With `http: true` its common name must be replica-{id}. That name has no special
#                rights as a client. The certificate needs the replica's hosts as alternative names. An extended key usage must have
#                both serverAuth and clientAuth. Intermediate certificates follow it in the file.
#                Default: certs/replica-{id}.pem.
#   key          The replica's key, without a passphrase: RSA, RSA-PSS, EC, Ed25519 or Ed448. Connections use TLS 1.2 or newer, and
#                clients cannot renegotiate it. Default: certs/replica-{id}.key.
#   authority    The certificate of the CA that signs for all replicas, and for clients if `http` is true. A replica accepts
#                no other certificates. Default: certs/authority.pem.
#   withdrawn    Revoked certificates, as `lockctl certs --revoke` writes them, or revocation lists (CRLs). A file
#                that is named here must exist. Default: withdrawn.txt beside the CA's certificate, if it exists. The signature and
#                dates of a CRL are not checked.
#   http         true: the HTTP port speaks HTTPS. false: only the connections between replicas use TLS. Default: false.
#   engine       jdk or boringssl. BoringSSL is faster, but each replica and client then needs a key of the kind RSA, P-256 or P-384.
#                See docs/running/certificates.md. Default: jdk.
#   ciphers      compatible or forward-secret, for all ports. With forward-secret, TLS 1.2 needs ECDHE with AES-GCM or ChaCha20. With
#                compatible and an RSA key, a client may also choose CBC, or a cipher without forward secrecy. Default: compatible.
#
# tls:
#   certificate: certs/replica-{id}.pem
#   key: certs/replica-{id}.key
#   authority: certs/authority.pem
#   withdrawn: certs/withdrawn.txt
#   http: true
#   engine: jdk
#   ciphers: forward-secret

# Who may use the cell. docs/running/security.md shows how to set it up. Clients can authenticate with a token, or with a certificate
# if `tls.http` is true. If neither is set up, a replica listens at 127.0.0.1 only, whatever `listen` says.
#   mode       open: everybody who reaches a port may do everything, even without credentials. Only for a private network, or while you
#              give each client its credentials. Default: none, and callers without credentials are refused.
#   operators  The principals that administer the cell: they change its members, move leadership, take backups, and release locks by force.
#              Default: operator.
#   tokens     A file with a line for each token: the principal and the hash of the token, as `lockctl token PRINCIPAL` prints it.
#              Changes take effect within seconds, without a restart. A relative path starts at the directory of this file. Default: none.
#   jwt        An issuer of JSON Web Tokens, or a list of them; see docs/running/tokens.md. A token must have `exp`, and a `kid` must
#              be a string. Default: none.
#   jwt.keys   The public keys of the issuer: the HTTPS address of a JWKS, or a file with a JWKS, or with keys or certificates in PEM
#              format. Changes of a file take effect within seconds.
#              The dates of certificates do not matter. Unless its `alg` names one algorithm, an
#              RSA key of 2,048 bits or more allows RS256 to RS512 and PS256 to PS512. P-256, P-384 and P-521 allow ES256, ES384 and
#              ES512, by the curve. Ed25519 and Ed448 allow EdDSA, also under the curve's name. Other keys, and keys for encryption,
#              are ignored and logged. Default: the address that OpenID Connect discovery finds at `issuer`.
#   jwt.issuer    The value that the claim `iss` must have. Required. Only an entry with `keys` and `tokenFile` may leave it out,
#                 and then takes the `iss` of that token.
#   jwt.audience  The value that the claim `aud` must have or contain. Required.
#   jwt.leewayMs  [0 to 3600000] How much the clocks of the issuer and the replica may differ. Default: 60000.
#   jwt.claim     The claim that names the caller: a string at the top level of the token. With `email`, the claim `email_verified` must
#                 be true or missing. Default: sub.
#   jwt.prefix    What comes before that name in the principal, such as 'ci:'. It has up to 32 letters, digits, dots, hyphens and
#                 underscores, and then a colon. Each issuer needs its own, and one may have ''. The whole principal has at most 128
#                 characters. Default: none for a single issuer without `claim`, and otherwise required.
#   jwt.require   Further claims at the top level of the token, each with its allowed value or a list of them. A token must have all
#                 these claims. Values must match exactly. If a claim is a list, one of its items must match. Default: none.
#   jwt.authority  A PEM file with the CAs of the servers from which keys are fetched. Default: the CAs that Java trusts.
#   jwt.tokenFile  A file with a bearer token for those servers. Each fetch reads both files again. If discovery names another server,
#                 that one gets the token only if `authority` is set. Default: none.
#   jwt.refreshMs  [3000 to 86400000] How often the keys are fetched. A key that the issuer has removed counts until then.
#                 Default: 300000.
#
# security:
#   mode: open
#   operators: [operator]
#   tokens: tokens.txt
#   jwt:
#     keys: jwks.json
#     issuer: https://login.example
#     audience: lockservice

# The threads of a replica.
vertx:
  # [1 to 64] Has no effect: consensus, HTTP and DNS share one event loop. A value above 1 gets a warning in the log.
  eventLoops: 1

# The port of the HTTP API.
http:
  # [1 to 1000000] Largest number of open connections. A reserve of further ones serves only health checks, operators, DELETE
  # requests and keep-alives. With HTTPS, as many again may be in their TLS handshake. Except for an operator, a connection from the
  # reserve serves one request, and a keep-alive on it does not wait.
  # A small heap or a low limit on open files lowers this number: see docs/reference/limits.md.
  maxConnections: 10000
  # [1024 to 8388608] Largest body of a request.
  maxBodyBytes: 1048576
  # Web pages of these origins may read answers and event streams, but not write. An origin is scheme, host and port, such as
  # https://dashboard.example:8443. Write '*' with the quotes for all origins. Default: none.
  allowedOrigins: []
  # Anonymous callers may use these host names, besides localhost, IP addresses and the hosts of the replicas. Add the name of
  # your proxy, or write '*' with the quotes for all. Default: none on loopback; all with `mode: open`. The name host.docker.internal
  # and its equivalents in Podman, minikube and Testcontainers need no entry. Health checks may use any name.
  allowedHosts: []

# The DNS server of each replica that has a `dns` port. See docs/using/dns.md.
dns:
  # Zones besides `<cell>.ls`, such as [consul, sd.example.com], of at most 100 characters each. They have all services, under Consul's
  # forms of names. Default: none.
  zones: []
  # The host names or IP addresses for the NS records of those zones. Resolvers expect them to answer at port 53. A host name must be
  # outside the zones. Default: the hosts of the replicas in this file that have a `dns` port.
  nameServers: []
  # If an instance has a host name in one of these domains, such as [corp.example.com], the replica asks its own resolver and adds the
  # addresses to its answer. dnsmasq and CoreDNS need those addresses. A client with permission to register an instance can then look
  # up any host in these domains. Default: none.
  allowedDomains: []
  # [0 to 86400000] How long resolvers may cache an answer, also the answer that a name does not exist. Rounded down to whole
  # seconds.
  ttlMs: 5000
  # [512 to 65000] Largest reply by UDP, if the query offers that much. Give 1232 if your network drops fragmented datagrams.
  maxUdpBytes: 8192
  # [1000 to 86400000] If the replica's view of the services may be older than this, it refuses to answer, but see staleTtlMs.
  maxStaleMs: 30000
  # [0 to 30000] Above 0, a replica goes on answering after maxStaleMs, also after a restart, and resolvers may cache those answers
  # for this long. Rounded up to whole seconds. The replica then refuses names that it does not know. 0: it refuses all names.
  # Give a new cell 1000. See "Names in an outage" in docs/using/dns.md. Default: 0.
  staleTtlMs: 1000

# The ports for programs written for ZooKeeper. docs/using/zookeeper-security.md shows how to secure them.
zookeeper:
  # The principal of everybody who connects without TLS. It cannot be an operator. Default: none, and such clients are
  # anonymous. A cell with tokens or certificates refuses anonymous callers, unless it has `security.mode: open`.
  # plainPrincipal: legacy
  #
  # A JAAS file whose section `Server` has SASL passwords or names a Kerberos keytab, as for ZooKeeper. Changes take
  # effect within seconds. A relative path starts at the directory of this file, and {id} stands for the id of the
  # replica. Default: none, and SASL logins fail. Only the options user_NAME, keyTab and principal count. An unusable
  # file stops the start, but a running replica keeps the former content, and connections keep their logins. A relative
  # keyTab starts at the directory of the JAAS file. A replica never asks the KDC. It takes the default realm from
  # /etc/krb5.conf or -Djava.security.krb5.conf, or else from its principal. `check --replica ID` tests the file.
  # jaasFile: zookeeper.jaas
  #
  # false: TLS clients without a certificate get plainPrincipal too. A certificate that a client sends still counts.
  requireCertificate: true
  # true: a client must log in by SASL before any other request. Otherwise it gets SessionClosedRequireSaslAuth and is disconnected,
  # on both ports. It can still use the four-letter words, and open sessions that count for its principal's quotas.
  requireSasl: false
  # The logins to which no ACL of a znode applies, such as [sasl:admin, 'digest:super:HASH', 'x509:CN=admin,O=Example']. The ACLs
  # of the cell still apply to them.
  superusers: []
  # With both keys, the Kerberos principal hbase/host1@EXAMPLE.COM of the default realm is sasl:hbase in the ACLs of znodes. A principal
  # of another realm keeps its full name. ZooKeeper has the same keys.
  kerberos:
    # true: the login leaves out the host, which is /host1 in hbase/host1@EXAMPLE.COM.
    removeHostFromPrincipal: false
    # true: the login leaves out the realm, which is @EXAMPLE.COM in hbase/host1@EXAMPLE.COM.
    removeRealmFromPrincipal: false
  # [1000 to 72000000, at most maxSessionTimeoutMs] A client that asks for a shorter session timeout gets this one. An existing
  # session keeps its timeout, even when it reconnects. Default: 4000 as in ZooKeeper, or maxSessionTimeoutMs if that is less.
  minSessionTimeoutMs: 4000
  # [1000 to 72000000] A client that asks for a longer session timeout gets this one. With its usual tickTime, ZooKeeper has 40000.
  # An existing session keeps its timeout.
  maxSessionTimeoutMs: 600000

# The health checks that the cell runs for instances of services. See docs/using/health.md.
checks:
  # The networks to which the cell may send the health checks of instances, such as [10.1.0.0/16, '2001:db8::/32']. Anyone who may
  # register an instance can make the replicas connect there, so leave out networks with other targets, such as 169.254.0.0/16.
  # Without a network, the cell refuses instances with a check. The cell that runs without this file allows 127.0.0.0/8 and ::1.
  allowedNetworks: []

# The files that clients keep in the cell.
files:
  # [1 to 8388608, at most http.maxBodyBytes] Largest content of a file in the cell. A znode can always have 1 MiB.
  maxContentBytes: 262144
  # [100 to 86400000] A file with the lifetime `until-empty` is deleted one to two such periods after its last child. ZooKeeper's
  # containers are such files. With strict ACLs, one stays if its ACLs in the cell are not the inherited ones.
  emptyKeepMs: 30000

# How the replicas elect a leader and agree on the log. For replicas that are far apart, see docs/running/sites.md.
paxos:
  # [100 to 60000] The longest lease of the leader. If the leader fails, another replica takes over only after the lease has ended.
  # While the leader is heard regularly, its lease is usually less than half as long, so that an outage is short. After gaps
  # between its messages it is longer, so that the leader can stay if the network is slow or its machine is busy for a moment.
  leaseMs: 1000
  # [10 to 20000, at most a third of leaseMs] Interval between two heartbeats of the leader, which renew the lease.
  # Default: 150, or a third of leaseMs if that is less.
  heartbeatMs: 150
  # [0 to 20000] Followers learn from the leader's next message that a write is decided, and only then show it to reads and
  # watches. If the leader has nothing else to send, it sends a heartbeat for this, but not within this time after it last told
  # them of a decision. It then looks again after clock.tickMs. If this is heartbeatMs or more, there are no extra heartbeats.
  # The writes of ZooKeeper clients, and other transactions with a turn, are always announced at once.
  announceMs: 2
  # [1 to 60000] Before a replica tries to become the leader, it waits for a random time up to this long. So two replicas rarely try
  # at once.
  electionJitterMs: 150
  # [10 to 60000] A message that was not answered is sent again after this time. Use more than the round trip between replicas.
  retransmitMs: 200
  # [1 to 64] How many slots of the log the leader decides at the same time. A slot holds a batch of commands. While one is
  # open, further commands gather for up to clock.tickMs, or until they fill a batch. Use more slots if round trips are long.
  pipelineSlots: 8
  # [0 to 100] While several clients write, the leader waits up to this long after a slot, so that the next one has more commands.
  # That saves CPU time and syncs. The wait is shorter if slots are decided quickly, and ends at the next clock.tickMs. At low
  # load nothing waits. With 0, writes can be a little faster if cores and disks have time to spare.
  gatherMs: 3
  # [1024 to 4194304] Largest size of the commands in one slot. A single command may be larger.
  batchBytes: 262144
  # [1024 to 4194304] Largest size of the log entries, or of the part of a checkpoint, in one message to a replica that lacks
  # them. A single log entry may be larger. Up to eight messages with log entries are in flight at a time, if they fit into
  # half of bus.windowBytes.
  chunkBytes: 262144
  # [1048576 to 1073741824] Memory limit for recent log entries that a follower lacks. Older entries are read from the journal.
  windowBytes: 33554432
  # [8388608 to 1073741824] Largest size of the commands that wait for a slot. Further commands are refused as overloaded.
  queuedBytes: 33554432

# The clock and the timers of a replica.
clock:
  # [0 to 20] How much the speeds of two machines' clocks may differ, in percent. The leader's lease is shortened by as much. 16
  # is enough for any two clocks that chrony corrects with its default maxslewrate.
  driftPercent: 16
  # [1 to 100, at most paxos.heartbeatMs] How often a busy replica checks what is due, such as timeouts. They may be this
  # late. A replica that has nothing to do wakes up only when something is due.
  tickMs: 10

# How the cell recognises a write that a client sends again.
idempotency:
  # [600000 to 86400000] The cell remembers the result of a request with an Idempotency-Key for at least this time.
  keepMs: 600000

# The journal is a replica's write-ahead log (WAL).
journal:
  # [16777216 to 1073741824] Size of each file of the journal. A file takes this much disk space from the start.
  segmentBytes: 67108864

# A checkpoint is a file with the whole state of the cell. A replica writes one in the background after logBytes of commands,
# or after logPercent of the size of the last checkpoint if that is more. It writes one sooner after `slots` slots, and of a
# small state after 50,000 commands. It keeps two such checkpoints, and the journal since the older one. Between them it
# writes early ones, also when it is idle or stops. After a restart it repeats only the commands after the newest.
# Small values make restarts faster and save disk space. With large values it writes less.
checkpoint:
  # [1048576 to 1099511627776] Size of the commands after which a replica writes a checkpoint, unless logPercent gives a larger size.
  logBytes: 67108864
  # [0 to 10000] The next checkpoint also waits until the commands have this percentage of the size of the last one.
  # With 0, a large state is written so often that this takes much of the CPU time, but the journal stays small.
  # Default: 200, but 0 if the file sets logBytes.
  logPercent: 200
  # [100 to 1000000000000] Number of log slots after which a replica writes a checkpoint, however small their commands are.
  slots: 1000000
  # [0 to 1000000000] A replica that lags fetches a fresh checkpoint from a follower if it lacks this many commands, and one more
  # for each KiB of the state. With 0 it fetches one only if the log of the others is gone, and writes none for them.
  catchUpCommands: 10000
  # [0 to 2592000000] Checkpoints and journal files that the replica no longer needs stay this long in the directory `past`, so that
  # you can get an earlier state back. They go sooner if the disk needs the room. With 0 they go at once.
  pastMs: 3600000

# How the replicas check that they have the same state.
digest:
  # [100 to 1000000000] The replicas compare their states each time the log has grown by this many slots. A replica whose
  # state has diverged from the majority's stops. A small value detects a divergence sooner, but each comparison
  # takes a slot. A diverged replica keeps its own state, and sends it to no other, if it gets none within 20 times paxos.leaseMs
  # after its next start.
  everySlots: 10000

# The graceful shutdown of a replica.
shutdown:
  # [0 to 600000] After SIGTERM, a replica takes at most this long to move its clients to the other replicas. It exits at most 2.5 s
  # later. The default fits the 10 s of `docker stop`. If you raise it, also raise the time after which your service manager kills the
  # process. With 0, the replica closes all connections at once.
  drainMs: 7000

# What a replica does when its disk fills up.
disk:
  # [16777216 to 1099511627776] A disk counts as nearly full if its free space is less than this plus the size of the newest
  # checkpoint. Unless a majority of the voters has enough space, the cell refuses requests that make its state larger: see
  # "Disk full" in docs/running/troubleshooting.md. Twice journal.segmentBytes is a good value. A disk also counts as nearly full if
  # the reserve cannot be written.
  lowBytes: 134217728
  # [16777216 to 1073741824] Size of a file that keeps disk space for the journal. A replica whose disk is full uses it, so that
  # clients can still release locks, delete nodes and close sessions.
  reserveBytes: 16777216

# Scheduled backups. The leader copies its newest checkpoint to `<directory>/<cell>-<revision>-<UTC time>.checkpoint` and verifies
# the copy.
backup:
  # The directory for backups. It must exist on every replica: either on a disk that all of them share, or on each machine's
  # own disk. A relative path starts at the directory of this file. Default: none, and there are no scheduled backups. The cell
  # never creates the directory, so that you notice a disk that is not mounted. A backup leaves at least 64 MiB free. After a
  # failure, the leader logs a warning and retries at growing intervals.
  #
  # directory: /backups
  #
  # [60000 to 2592000000] Time between two backups. It counts from the newest backup in the directory, so a restart does not
  # cause an extra one.
  everyMs: 21600000
  # [1 to 10000] How many backups of this cell to keep. Older ones are deleted after a new one is complete. Backups with another
  # cell id, such as those from before a restore, are neither counted nor deleted.
  keep: 14

# Limits on the requests that a replica has in progress.
calls:
  # [1 to 1000000] Largest number of client requests that a replica handles at the same time, including those that wait for a
  # lock. Further requests are refused as overloaded. Keep-alives of sessions are counted separately, with the same limit.
  # Further keep-alives are answered without a wait. A session can have four waiting keep-alives. A fifth makes the leader answer
  # the oldest.
  maxOpen: 10000
  # [128 to 20000] Largest number of parts in a multi of a ZooKeeper client. A replica does nothing else while it applies one, and
  # 10,000 creations can take a second. So raise paxos.leaseMs together with this. A multi can also have at most 1 MiB of ACLs of
  # updated znodes, and 1 MiB of the client's logins, which count once for each part.
  maxParts: 2000
  # [65536 to 1073741824] Size of the large writes that a replica keeps in flight at a time. A write is large if it has more
  # than 1/256 of this. A larger window moves more data over long round trips, but small writes wait longer behind it. Once the
  # window is full, further large writes wait at the replica, and get 503 if they are still queued at their timeout. Reads and
  # keep-alives bypass the queue. So do lock requests and small writes, unless a write of their channel is queued.
  windowBytes: 262144
  # [100 to 1000000000] Pairs of keep-alives that the leader can always answer in a second, so 2000 stands for 4,000 keep-alives. It
  # counts four per lease for each session, as the Java client sends them, and at least one every 20 s.
  #
  # Beyond this rate, new sessions may add a quarter of this load each second, while the leader is late for less than a quarter of its
  # time. A reserve of another eighth admits operators, and authenticated principals with less than an eighth of all sessions. A
  # replica also refuses a new session on a channel if the request has waited half a second in the queue that it shares with
  # keep-alives.
  sureKeepAlives: 2000

# The connections between replicas.
bus:
  # [1048576 to 1073741824, at least paxos.pipelineSlots times paxos.batchBytes] Largest size of the messages that wait for the
  # connection to one other replica. Further calls and answers wait in twice as much memory, where the readers of one file share its
  # bytes. Everything beyond that is dropped, and sent again later.
  windowBytes: 4194304
  # [0 to 67108864] Size of the socket's buffer on the connection to another replica. Heartbeats cannot pass what is in it, so give 16384
  # if a link has less than 4 Mbit/s. A connection then carries at most twice this size in a round trip. With 0, Linux fits the buffer to
  # the link, and other systems use 256 KiB.
  sendBufferBytes: 0

# Quotas protect the cell from a program that uses too much. The defaults are far above what programs need; the heap and the
# disks have limits of their own. A refusal has the status 429 and names the key. Deleting and releasing always works.
# One principal gets at most eight ninths of a limit that all share, such as `nodes`, `watches`, calls.maxOpen or
# http.maxConnections, and operators have an eighth more. See docs/reference/limits.md.
#
# Writes in flight count, but two races can exceed a quota. Requests that reach a free lock together can exceed `lockWaiters`. A
# transaction and a concurrent write can both reuse the bytes that were freed in one file. Earlier versions of files are dropped
# in rounds, with a pause of one second between them, and one more for every 10,000 versions.
quotas:
  # [1 to 2147483647] Number of files and directories in the cell.
  nodes: 10000000
  # [1 to 1099511627776] Length of the contents of all files.
  contentBytes: 68719476736
  # [1 to 2147483647] Number of files and directories in each directory of the root, such as /ls/local/app with everything below it.
  # With an ACL for each, every team can have a directory and a share of its own. In the directory `services`, it applies to each service.
  directoryNodes: 10000000
  # [1 to 1099511627776] Length of the contents of all files in each directory to which directoryNodes applies.
  directoryContentBytes: 68719476736
  # [1 to 2147483647] Number of files and directories that one principal has created. What anonymous callers have created does not
  # count. It does not apply to operators or anonymous callers.
  principalNodes: 10000000
  # [1 to 1099511627776] Length of the contents of the files that one principal has created, no matter who writes to them. It has the
  # same exceptions as principalNodes.
  principalContentBytes: 68719476736
  # [1 to 2147483647] Number of sessions of one principal. All anonymous callers together are one principal.
  principalSessions: 1000000
  # [1 to 2147483647] Requests that one principal may make to one replica in a second. Anonymous callers share one rate.
  # Keep-alives, releases, deletions and the requests of operators do not count. Each operation of a transaction's longer branch
  # counts, and a malformed transaction counts as one request. If a transaction exceeds the rate, the cell runs it and refuses the
  # next requests instead. That can last longer than Retry-After.
  principalRequests: 100000
  # [1 to 2147483647] Number of locks that one session holds or waits for.
  sessionLocks: 100000
  # [1 to 2147483647] Number of handles that one session has open.
  sessionHandles: 100000
  # [1 to 2147483647] Number of sessions that wait for one lock.
  lockWaiters: 100000
  # [1 to 1000000] Event streams and long polls that are open at one replica.
  watches: 10000

# Each replica writes one line of JSON for each change of members, leadership, ACLs or other callers' resources, for each
# backup that a client downloads, and for refused callers: to `<data directory>/audit/audit.0.log`. Refusals, and floods of changes by
# callers other than operators, have a series of files each beside it. The limits apply to each of the three series.
#
# Callers other than operators may fill the first half of a file of changes, and each of them a sixteenth.
# Up to ten refusals a second get a line,
# and `refusalsLeftOut` in the next line counts the others.
#
# In a line, `proof` is the kind of credentials, and `node` the refused node, if known. A refused path is cut after 256 characters.
# ACLs are in `read`, `write`, `change` and `recursive`, and the rule of a history in `versions` and `keepMs`. If an ACL file is
# deleted with an expiring session, every replica logs the principal `the cell`.
audit:
  # [1024 to 1073741824] When the file has this size, it becomes audit.1.log, and a new one begins.
  fileBytes: 16777216
  # [1 to 1000] How many files of each series to keep.
  files: 10

# The log goes to standard error, one line for each event, with times in UTC and control characters escaped. To send it elsewhere,
# pass -Djava.util.logging.config.file=FILE. The formatter for JSON is io.lockservice.server.logging.JsonLines.
log:
  # text, or json with an object on each line: time, level, logger, message, and error if there is a stack trace.
  format: text
