package io.nexus.server.simulation;

import io.nexus.server.simulation.Violation.Category;

/**
 * A reason why a wrong result is no {@link Violation}. An exemption may excuse results of its own category and of the less
 * severe ones. Each one for safety or recovery is a limit that the manual states; see {@link GuaranteesPageTest}.
 */
enum Exemption {
    /** The second line of a user name sends what the first would send to redial; see {@link Lookalikes}. */
    LOOKALIKE_LINE(Category.SAFETY, Population.AMBIGUOUS),
    /** No report of a connection has been committed for 1.5 intervals after a false Accounting-On; see {@link ForcedGrants}. */
    SILENT_AFTER_RESTART(Category.SAFETY),
    /** A Stop of another session of the line has arrived since the connection's last report; see {@link ForcedGrants}. */
    STOP_OF_OTHER_SESSION(Category.SAFETY),
    /** A BNG on the API has kept a session past its deadline, and the pools have no spare address. */
    KEPT_PAST_DEADLINE(Category.SAFETY),
    /** A release without a token or a gateway id has hit a newer session of the subscriber, and the pools have no spare address. */
    LATE_RELEASE(Category.SAFETY),
    /** A failed BNG has released a session without a deadline that its standby has, and the pools have no spare address. */
    RELEASED_WITHOUT_DEADLINE(Category.SAFETY),
    /** A connection has lost any number of reports in a row, while other reports of its BNG arrived. */
    LOST_REPORTS(Category.SAFETY),
    /** The BNG has sent Accounting-On since the login. */
    FALSE_RESTART(Category.SAFETY),
    /** None of the connection's running sessions has committed a report with the line's current remote id. */
    UNREPORTED_SESSION(Category.SAFETY),
    /** A node has answered a session's first report while a segment had no leader. The address must become suspect. */
    MISSED_START(Category.SAFETY, Population.ORDINARY),
    /** Outages recur so regularly that they look like a longer interval; see {@link ApparentIntervals}. */
    REGULAR_OUTAGES(Category.SAFETY),
    /** The command that ends the lease begins one for a session that has reported the address. The address thus stays leased. */
    LEASE_PASSED_ON(Category.SAFETY),
    /** A fault has kept the request from a leader, and the node's replica cannot answer it. */
    NO_QUORUM(Category.SAFETY),
    /** Only lost writes show the use, and no report has named the address; see {@link DisasterLimits}. */
    FORGOTTEN_ADDRESS(Category.SAFETY),
    /** The Stop of one link, family or service ends a restored lease whose other sessions may be forgotten. */
    FORGOTTEN_SIBLING(Category.SAFETY),
    /** A replayed packet seems newer than a restored session, because it omits its delay or the nodes' clocks were wrong. */
    MISDATED_REPLAY(Category.SAFETY),
    /** A session's reports wait in a buffer that replays older ones without their delay, so its lease expires for want of a Start. */
    UNDATED_BACKLOG(Category.SAFETY),
    /** A BNG has given the id of a restored session to a new login that looks the same. */
    RESTORED_SESSION_ID(Category.SAFETY, Population.ORDINARY),
    /** A learning pool cannot find a session that authenticates again by its user name, session id and BNG. */
    UNKNOWN_WHILE_LEARNING(Category.SAFETY),
    /** A pool has learnt a session under the other user name of its reports, so a re-authentication does not find the lease, and reports without Class do not find one that they omit. */
    RELEARNT_NAME(Category.SAFETY),
    /** Another line of the user name was granted the static address before the session's first report. */
    DISPLACED_LINE(Category.SAFETY, Population.AMBIGUOUS),
    /** A report that looks like a second line's has named the address, so a login may evade the apparent conflict. */
    APPARENT_CONFLICT(Category.SAFETY),
    /** A re-authentication has only a MAC address, and its lease has seen packets from a second BNG or proxy. */
    APPARENT_MOVE(Category.SAFETY, Population.ORDINARY),
    /** The one-line policy refuses the re-authentication of a session that lacks an address family and shows nothing of its line. */
    ONE_LINE_POLICY(Category.SAFETY, Population.AMBIGUOUS),
    /** The history has the user name of the reports, or for an unreported static address the MAC address of the name's previous login. */
    REPORTED_IDENTITY(Category.SAFETY),
    /** A request that its BNG has given up was under way for so long that it seems newer than the session at another BNG. */
    LATE_REQUEST(Category.SAFETY),
    /** Lost writes had the generation that tells two sessions of one subscriber apart. */
    FORGOTTEN_MOVE(Category.SAFETY),
    /** A standby BNG has not named itself for a session, so Nexus cannot tell its calls from the failed BNG's. */
    UNNAMED_STANDBY(Category.SAFETY),
    /** An operator has released the lease of a BNG that synchronizes, or all its leases, or has resumed a learning pool. */
    OPERATOR_ORDER(Category.SAFETY),
    /** No call of a BNG that synchronizes has covered the pool for the {@code leases.silent_bng_max} that an operator has set. */
    LONG_SILENCE(Category.SAFETY),
    /** A BNG that synchronizes began to use the pool in lost writes, and none of its calls covered the pool while that learned. */
    UNKNOWN_CUT_OFF_BNG(Category.SAFETY),
    /** A failed BNG that synchronizes has restarted before its standby, which has its own id, has sent a complete table. */
    RESTART_BEFORE_STANDBY_TABLE(Category.SAFETY),
    /** A BNG that synchronizes did not reach the pool after lost writes, so the tables of another BNG with its id passed for its own. */
    CUT_OFF_NAMESAKE(Category.SAFETY),

    /** A BNG of the pool has not yet sent two tables that were begun two minutes after its opt-in, so the pool has no promise. */
    BEFORE_TWO_TABLES(Category.SAFETY),
    /** Before the pool had the promise, it leased an address in use to another subscriber. Tables without user names agree with that lease. */
    LEASED_BEFORE_TWO_TABLES(Category.SAFETY),
    /** The waits tell subscribers apart by their user names, so they do not protect two lines of one name from each other. */
    SHARED_USER_NAME(Category.SAFETY, Population.AMBIGUOUS),
    /** Leases whose end Nexus cannot prove fill the pools, for up to {@code leases.silent_bng_max}. */
    POOL_AWAITS_EVIDENCE(Category.RECOVERY),
    /** Such a lease blocks a static address or the one-line policy, and the packets do not prove that it is this line's. */
    LINE_AWAITS_EVIDENCE(Category.RECOVERY),
    /** A static address is withheld, because the lease of another user name has ended without proof less than a day ago. */
    STATIC_ADDRESS_WITHHELD(Category.RECOVERY),
    /** A forced recovery has found two subscribers on an address, which stays quarantined until the operator dismisses that. */
    COLLISION_AWAITS_OPERATOR(Category.RECOVERY),
    /** A learning pool waits for a BNG that no longer reports to it, until the operator ends the wait. */
    LEARNING_AWAITS_SILENT_BNG(Category.RECOVERY),
    /** A learning pool that RADIUS shares with the API gives unknown RADIUS sessions up to 2.5 assumed intervals to report. */
    LEARNING_AWAITS_RADIUS_REPORTS(Category.RECOVERY),
    /** A BNG that renews has taken over a RADIUS lease of a pool without a lease time, so the pool learns for up to 18 hours. */
    LEARNING_AWAITS_TAKEN_OVER_LEASE(Category.RECOVERY),
    /** A BNG that Nexus cannot ask has the subscriber's lease, so only a claim protects the session at a BNG that synchronizes. */
    LEASE_AT_UNASKED_BNG(Category.RECOVERY),

    /** A packet of the line or one of its commands was lost, repeated, buffered or sent through the second proxy. */
    FAULT(Category.QUALITY),
    /** A report of an earlier connection, or of a further physical line of the bundle, has named the address. */
    FOREIGN_REPORT(Category.QUALITY),
    /** The pool holds or quarantines a static address after another subscriber's dynamic lease. */
    HELD_FOR_ANOTHER(Category.QUALITY),
    /** The BNG keeps its own interval, so the requested one has no effect. */
    OWN_INTERVAL(Category.QUALITY),
    /** The pool has moved a line whose held address lies outside its BNG's blocks. */
    BLOCK_AFFINITY(Category.QUALITY),
    /** A pool group has returned the line to an earlier address, which was still held for it. */
    EARLIER_HOLD(Category.QUALITY),
    /** A login of the line had no Start, or a connection no Stop. */
    MISSING_START_OR_STOP(Category.QUALITY),
    /** A Stop was sent while an earlier report of its connection was under way. */
    STOP_OVERTOOK_REPORT(Category.QUALITY),
    /** A further link or a re-authentication may have got addresses that the connection does not use. */
    UNUSED_GRANT(Category.QUALITY),
    /** A bundle has had more links than a lease lists. */
    TOO_MANY_LINKS(Category.QUALITY),
    /** The clock of the BNG or of the nodes has been wrong. */
    WRONG_CLOCK(Category.QUALITY),
    /** The node's replica may lack a change that the answer depends on. */
    REPLICA_LAG(Category.QUALITY),
    /** The cluster has lost writes. */
    LOST_WRITES(Category.QUALITY),
    /** A session has not shown its interval, or an outage or a replay may have stretched it. */
    UNKNOWN_INTERVAL(Category.QUALITY);

    final Category category;

    /** The exemption does not apply to the populations before this one. */
    final Population firstPopulation;

    Exemption(Category category) {
        this(category, Population.IDENTIFIED);
    }

    Exemption(Category category, Population firstPopulation) {
        this.category = category;
        this.firstPopulation = firstPopulation;
    }
}
